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
  user?: string | undefined;
  onDone: (session: SessionFacts) => void;
}

export function SignInForm({ session, isOverPage = false, user, onDone }: SignInFormProps): ReactNode {
  const texts = useAccessTexts();
  // `ways` are the sign-in methods that the server offers. `provider` is the name of its OpenID Connect provider.
  const { ways, provider = '' } = session;
  const signInRequest = useMutation({
    mutationFn: async ({ name, password }: { name: string; password: string }) => await signIn(name, password),
    onSuccess: onDone,
  });
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const fieldValue = (name: string): string => {
      const value = fields.get(name);
      return typeof value === 'string' ? value : '';
    };
    signInRequest.mutate({ name: fieldValue('user'), password: fieldValue('password') });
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
          {signInRequest.error !== null && <Failure error={signInRequest.error} />}
          <button type="submit" className="button main" disabled={signInRequest.isPending}>
            {texts.signIn}
          </button>
        </form>
      )}
      {ways.includes('oidc') && (
        <p className="sign-in">
          <a
            className={ways.includes('password') ? 'button' : 'button main'}
            href={PROVIDER_PATH}
            // The provider opens in a new tab if the page must survive. Otherwise the route is saved, to return to it afterwards.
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
