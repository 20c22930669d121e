import type { SessionFacts } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { useRoute } from '../base/route.ts';
import { forgetUnsaved } from '../base/unsaved.ts';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { RemovablePages } from './removable-pages.tsx';
import { returnToRoute, SESSION_KEY, SIGNED_OUT, signOut, useSession } from './session.ts';
import { SignInForm } from './sign-in-form.tsx';
import { useAccessTexts } from './texts.ts';
import { useSessionCheck } from './use-session-check.ts';

/** Shows the pages to signed-in users. If the session ends later, a sign-in dialog replaces the pages, which keep their state. */
export function SignedIn({ children }: { children: ReactNode }): ReactNode {
  const { data: session, error, refetch } = useSession();
  const queries = useQueryClient();
  /** The session for which the pages were loaded. */
  const [loaded, setLoaded] = useState<SessionFacts>();
  // The pages may have data that the current user must not see.
  const isOutdated =
    loaded !== undefined &&
    session?.isSignedIn === true &&
    (session.user !== loaded.user || session.rolesDigest !== loaded.rolesDigest);
  useSessionCheck(loaded?.user !== undefined);
  useEffect(() => {
    if (session?.isSignedIn !== true) return;
    if (loaded === undefined) {
      // After a sign-in at the OpenID Connect provider, go back to the page that the user had opened.
      if (session.ways.includes('oidc')) returnToRoute();
      setLoaded(session);
    }
    if (isOutdated) {
      forgetUnsaved();
      location.reload();
    }
  }, [session, loaded, isOutdated]);

  if (session === undefined) {
    return error === null ? null : <PendingPage title="etcd-ops" error={error} onRetry={() => void refetch()} />;
  }
  const onSignedIn = (next: SessionFacts): void => {
    queries.setQueryData(SESSION_KEY, { ...session, ...next });
    // Repeat the requests that were refused while the user was signed out.
    void queries.invalidateQueries();
  };
  if (loaded === undefined && !session.isSignedIn) return <SignInPage session={session} onDone={onSignedIn} />;
  if (session.isSignedIn && session.rights.length === 0) return <NoRole user={session.user ?? ''} />;
  return (
    <>
      <RemovablePages isRemoved={!session.isSignedIn || isOutdated}>{children}</RemovablePages>
      {!session.isSignedIn && <SessionOver session={session} user={loaded?.user ?? ''} onDone={onSignedIn} />}
    </>
  );
}

interface SignInProps {
  session: SessionFacts;
  onDone: (session: SessionFacts) => void;
}

function SignInPage({ session, onDone }: SignInProps): ReactNode {
  const texts = useAccessTexts();
  // Subscribe to the URL, so that this component renders again when the URL changes.
  useRoute();
  const isSignedOut = location.hash === SIGNED_OUT;
  // A user who came with a one-time link gets no sign-in form, because a new link can be obtained only from the terminal.
  const usesOneTimeLink = session.ways.includes('link');
  return (
    <main className="page entrance">
      <h1>{usesOneTimeLink ? texts.linkOver : isSignedOut ? texts.signedOut : texts.signIn}</h1>
      <p className="soft">
        <Prose text={usesOneTimeLink ? texts.linkOverWhy : isSignedOut ? texts.signedOutWhy : texts.signInWhy} />
      </p>
      <SignInForm session={session} onDone={onDone} />
    </main>
  );
}

function SessionOver({ session, user, onDone }: SignInProps & { user: string }): ReactNode {
  const texts = useAccessTexts();
  const dialog = useRef<HTMLDialogElement>(null);
  const title = useRef<HTMLHeadingElement>(null);
  const usesOneTimeLink = session.ways.includes('link');
  /** Opens the dialog. It may have to be reopened, because browsers always close a dialog when Escape is pressed twice. */
  const open = (): void => {
    dialog.current?.showModal();
    // Focus the title instead of a field. The dialog may open while the user is typing, and must not receive text meant for the page.
    title.current?.focus();
  };
  useEffect(() => {
    const { current } = dialog;
    open();
    return () => current?.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      className="entrance"
      aria-labelledby="session-over"
      onCancel={(event) => event.preventDefault()}
      onClose={open}
    >
      <h2 id="session-over" ref={title} tabIndex={-1}>
        {usesOneTimeLink ? texts.linkOver : texts.sessionOver}
      </h2>
      <p className="soft">
        <Prose text={usesOneTimeLink ? texts.linkOverWhy : texts.sessionOverWhy} />
      </p>
      <SignInForm session={session} user={user} isOverPage onDone={onDone} />
    </dialog>
  );
}

function NoRole({ user }: { user: string }): ReactNode {
  const texts = useAccessTexts();
  const [error, setError] = useState<Error>();
  return (
    <main className="page entrance">
      <h1>{texts.noRole}</h1>
      <p className="soft">{texts.noRoleWhy(user)}</p>
      <p className="soft">{texts.noRoleRemedy}</p>
      {error !== undefined && <Failure error={error} />}
      <button type="button" className="button" onClick={() => void signOut(false).catch(setError)}>
        {texts.signOut}
      </button>
    </main>
  );
}
