import type { SessionFacts } from '@etcd-ops/http-api';
import { withCommandPrefix, withoutSavedFlags } from '@etcd-ops/texts';
import { useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { ask, ROOT_PATH } from '../base/api.ts';
import { forgetUnsaved, mayLeave } from '../base/unsaved.ts';

const KEY = 'session';
/** The sessionStorage key that holds the current route while the browser is at the sign-in provider. */
const ROUTE_KEY = 'etcd-ops-place';
export const SIGNED_OUT = '#/signed-out';

/**
 * Fetches the signed-in user and the user's permissions for `cluster`. Without `cluster`, the result lists each permission that the user
 * has for at least one cluster.
 */
export function useSession(cluster?: string): UseQueryResult<SessionFacts> {
  return useQuery({
    queryKey: [KEY, cluster],
    queryFn: async () => await ask<SessionFacts>(KEY, { cluster }),
    staleTime: Infinity,
  });
}

export const SESSION_QUERIES = { queryKey: [KEY] };
/** The key of the cached session without a cluster. */
export const SESSION_KEY = [KEY, undefined];

/** Notifies the other tabs of this console when the user signs out. */
export const signOuts = new BroadcastChannel(`etcd-ops-sign-out ${ROOT_PATH}`);

/** Returns the cached session without sending a request. */
export function useKnownSession(): SessionFacts | undefined {
  return useQueryClient().getQueryData<SessionFacts>(SESSION_KEY);
}

/** Rewrites the commands in a text for a shell in this deployment: with its command prefix, and without the flags that are saved there. */
export function usePrefixedCommands(text: string): string {
  const { commandPrefix = '', savedFlags } = useKnownSession() ?? {};
  return withCommandPrefix(savedFlags === undefined ? text : withoutSavedFlags(text, savedFlags), commandPrefix);
}

export async function signIn(user: string, password: string): Promise<SessionFacts> {
  return await ask<SessionFacts>(KEY, {}, { user, password });
}

/** Ends the session and reloads all tabs, so that none of their data stays in memory. */
export async function signOut(isEverywhere: boolean): Promise<void> {
  if (!mayLeave()) return;
  await ask(KEY, { everywhere: String(isEverywhere) }, undefined, 'DELETE');
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- A BroadcastChannel has no target origin.
  signOuts.postMessage('signed out');
  leaveSignedOut();
}

export function leaveSignedOut(): void {
  forgetUnsaved();
  location.hash = SIGNED_OUT;
  location.reload();
}

export function saveRoute(): void {
  sessionStorage.setItem(ROUTE_KEY, location.hash);
}

export function returnToRoute(): void {
  const hash = sessionStorage.getItem(ROUTE_KEY);
  sessionStorage.removeItem(ROUTE_KEY);
  if (hash !== null && hash !== SIGNED_OUT && location.hash === '') location.replace(hash);
}
