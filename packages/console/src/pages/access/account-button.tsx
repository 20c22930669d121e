import { useRef, useState, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { Failure } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { signOut, useSession } from './session.ts';
import { useAccessTexts } from './texts.ts';

/**
 * Shows the signed-in user and the sign-out buttons. A session opened with the one-time link that `etcd-ops ui` prints has no user, so
 * nothing is rendered in that case.
 */
export function AccountButton(): ReactNode {
  const texts = useAccessTexts();
  const { close } = useTexts();
  const { language } = usePreferences();
  const { data: session } = useSession();
  const dialog = useRef<HTMLDialogElement>(null);
  const [error, setError] = useState<Error>();
  const { user, endsAt } = session ?? {};
  if (user === undefined) return null;
  const leave = (isEverywhere: boolean): void => void signOut(isEverywhere).catch(setError);
  return (
    <>
      <button type="button" aria-label={texts.account(user)} onClick={() => dialog.current?.showModal()}>
        <Icon sign="person" />
      </button>
      <dialog ref={dialog} className="entrance" aria-labelledby="account">
        <h2 id="account">{user}</h2>
        {endsAt !== undefined && <p className="soft">{texts.until(shortTime(Date.parse(endsAt), language))}</p>}
        {error !== undefined && <Failure error={error} />}
        <div className="sign-in">
          <button type="button" className="button main" onClick={() => leave(false)}>
            {texts.signOut}
          </button>
          <button type="button" className="button" onClick={() => leave(true)}>
            {texts.signOutEverywhere}
          </button>
          <button type="button" className="button bare" onClick={() => dialog.current?.close()}>
            {close}
          </button>
        </div>
      </dialog>
    </>
  );
}
