import type { FormEvent, ReactNode } from 'react';

/** A form that the page handles itself, so that submitting it loads no other page. */
export function Form(props: { className?: string; onSubmit: () => void; children: ReactNode }): ReactNode {
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    props.onSubmit();
  };
  return <form {...props} onSubmit={submit} />;
}
