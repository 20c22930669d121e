/** Returns the base path at which browsers reach this server, without a trailing slash. Examples are `/etcd`, and '' for the root. */
export function basePathOf(url: string | undefined): string {
  return url === undefined ? '' : new URL(url).pathname.replace(/(?<!\/)\/+$/, '');
}

/**
 * Matches the gateway's own paths. The base path must not be removed from them even if they start with it, as they do if the base path is
 * `/api`.
 */
const OWN = /^\/(?:api\/v1\/|sign-in\/oidc)/;

/** Removes the base path from a request's URL. Some proxies remove the base from a request, and others pass it on. */
export function withoutBase(url: string, base: string): string {
  if (base === '' || !url.startsWith(base) || OWN.test(url)) return url;
  const rest = url.slice(base.length);
  return rest.startsWith('/') ? rest : rest === '' || rest.startsWith('?') ? `/${rest}` : url;
}
