/** Returns the path below which browsers reach this server, without a slash at its end: `/etcd`, or '' at the root. */
export function basePathOf(url: string | undefined): string {
  return url === undefined ? '' : new URL(url).pathname.replace(/(?<!\/)\/+$/, '');
}

/** Our own paths, which a base such as `/api` also begins. */
const OWN = /^\/(?:api\/v1\/|sign-in\/oidc)/;

/** Some proxies remove the base from a request, and others pass it on. */
export function withoutBase(url: string, base: string): string {
  if (base === '' || !url.startsWith(base) || OWN.test(url)) return url;
  const rest = url.slice(base.length);
  return rest.startsWith('/') ? rest : rest === '' || rest.startsWith('?') ? `/${rest}` : url;
}
