import type { SessionFacts } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import { ask } from '../base/api.ts';
import { leaveSignedOut, SESSION_KEY, signOuts } from './session.ts';

const CHECK_MS = 3_000;

/**
 * Keeps the cached session current, so that a tab that sends no other requests also notices when its session ends. The checks do not
 * restart the idle timeout.
 * @param hasUser False for the session of a one-time link, which cannot expire. It is checked only when the tab gets the focus.
 */
export function useSessionCheck(hasUser: boolean): void {
  const queries = useQueryClient();
  useEffect(() => {
    let confirmedMs = Date.now();
    const check = async (): Promise<void> => {
      const known = queries.getQueryData<SessionFacts>(SESSION_KEY);
      if (known === undefined) return;
      const current = await ask<SessionFacts>('session', { renew: 'false' }).catch(() => undefined);
      // The user has signed in or out since the request began.
      if (queries.getQueryData(SESSION_KEY) !== known) return;
      if (current === undefined) {
        // A session also ends while the server is unreachable.
        const { endsAt = '', idleSeconds = Infinity } = known;
        // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- A monotonic clock stops while the computer sleeps.
        const isOver = Date.now() > Date.parse(endsAt) || Date.now() - confirmedMs > idleSeconds * 1_000;
        if (isOver) queries.setQueryData(SESSION_KEY, { ...known, isSignedIn: false });
        return;
      }
      confirmedMs = Date.now();
      queries.setQueryData(SESSION_KEY, current);
      // The user has signed in again in another tab, so repeat the requests that were refused.
      if (current.isSignedIn && !known.isSignedIn) void queries.invalidateQueries();
    };
    const checkNow = (): void => void check();
    const ended = new AbortController();
    const { signal } = ended;
    addEventListener('focus', checkNow, { signal });
    if (!hasUser) return () => ended.abort();
    // Browsers slow down the timers of a hidden tab.
    document.addEventListener('visibilitychange', checkNow, { signal });
    signOuts.addEventListener('message', leaveSignedOut, { signal });
    const timer = setInterval(checkNow, CHECK_MS);
    return () => {
      ended.abort();
      clearInterval(timer);
    };
  }, [hasUser, queries]);
}
