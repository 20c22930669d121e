import type { SessionFacts } from '@etcd-ops/http-api';
import { useMutation } from '@tanstack/react-query';
import type { FormEvent, ReactNode } from 'react';
import { ROOT_PATH } from '../base/api.ts';
import { Failure } from '../parts/failure.tsx';
import { saveRoute, signIn } from './session.ts';
import { useAccessTexts } from './texts.ts';

const PROVIDER_PATH = `${ROOT_PATH}sign-in/oidc`;

interface SignInFormProps {
  session: SessionFacts;
  /** Whether the form covers an open page, whose state must survive the sign-in. */
  isOverPage?: boolean;
  /** The user name, if it is already known. */
  user?: string | undefined;
  onDone: (session: SessionFacts) => void;
}

export function SignInForm({ session, isOverPage = false, user, onDone }: SignInFormProps): ReactNode {
  const texts = useAccessTexts();
  const { ways, provider = '' } = session;
  const attempt = useMutation({
    mutationFn: async ({ name, password }: { name: string; password: string }) => await signIn(name, password),
    onSuccess: onDone,
  });
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const typed = (name: string): string => {
      const value = fields.get(name);
      return typeof value === 'string' ? value : '';
    };
    attempt.mutate({ name: typed('user'), password: typed('password') });
  };
  return (
    <>
      {ways.includes('password') && (
        <form className="sign-in" onSubmit={submit}>
          <label>
            {texts.user}
            <input name="user" autoComplete="username" required defaultValue={user} autoFocus={user === undefined} />
          </label>
          <label>
            {texts.password}
            <input name="password" type="password" autoComplete="current-password" required />
          </label>
          {attempt.error !== null && <Failure error={attempt.error} />}
          <button type="submit" className="button main" disabled={attempt.isPending}>
            {texts.signIn}
          </button>
        </form>
      )}
      {ways.includes('oidc') && (
        <p className="sign-in">
          <a
            className={ways.includes('password') ? 'button' : 'button main'}
            href={PROVIDER_PATH}
            {...(isOverPage ? { target: '_blank', rel: 'noopener' } : { onClick: saveRoute })}
          >
            {texts.signInWith(provider)}
          </a>
          {isOverPage && <span className="soft small">{texts.newTabWhy}</span>}
        </p>
      )}
    </>
  );
}
