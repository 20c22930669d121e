/** Returns the base path at which browsers reach this server, without a trailing slash. Examples are `/etcd`, and '' for the root. */
export function basePathOf(url: string | undefined): string {
  return url === undefined ? '' : new URL(url).pathname.replace(/(?<!\/)\/+$/, '');
}

/**
 * Matches the gateway's own routes, from which the base path must never be stripped. This matters if the base path is a prefix of these
 * routes, such as `/api`.
 */
const OWN_ROUTES = /^\/(?:api\/v1\/|sign-in\/oidc)/;

/** Removes the base path from a request's URL if it is present. Some proxies strip the base path, and others do not. */
export function withoutBase(url: string, base: string): string {
  if (base === '' || !url.startsWith(base) || OWN_ROUTES.test(url)) return url;
  const rest = url.slice(base.length);
  // `/etcd/x` becomes `/x`, and `/etcd?x` becomes `/?x`. A URL such as `/etcd2` is not below the base path.
  return rest.startsWith('/') ? rest : rest === '' || rest.startsWith('?') ? `/${rest}` : url;
}
