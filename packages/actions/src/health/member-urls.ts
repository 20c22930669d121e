import type { MemberInfo } from '@etcd-ops/etcd-client';

/**
 * Returns the advertised URLs that may be used from here. Leaves out loopback URLs, which would lead to another host, and plain-text URLs of
 * a cluster with TLS, which would reveal the password, unless a given endpoint is of the same kind.
 */
export function usableUrls(advertised: readonly string[], given: readonly string[]): string[] {
  const mayBePlain = given.some((endpoint) => !endpoint.startsWith('https://'));
  return urlsFromHere(advertised, given).filter((url) => mayBePlain || url.startsWith('https://'));
}

/** Returns the URLs that mean the same host here as on the member's. */
export function urlsFromHere(advertised: readonly string[], given: readonly string[]): string[] {
  const mayBeLocal = given.some(isLoopback);
  return advertised.map(plainEndpoint).filter((url) => /^https?:\/\//.test(url) && (mayBeLocal || !isLoopback(url)));
}

/** Returns the client URLs that no other member advertises. One that several do is that of a load balancer, or etcd's default. */
export function ownClientUrls(member: MemberInfo, all: readonly MemberInfo[]): string[] {
  const others = all.filter(({ id }) => id !== member.id).flatMap(({ clientUrls }) => clientUrls.map(plainEndpoint));
  return member.clientUrls.map(plainEndpoint).filter((url) => !others.includes(url));
}

/** An endpoint may be given without its scheme. */
export function isAmong(endpoint: string, urls: readonly string[]): boolean {
  const plain = plainEndpoint(endpoint);
  return urls.map(plainEndpoint).some((url) => url === plain || url.endsWith(`://${plain}`));
}

/** Removes a trailing slash, so that two spellings of an endpoint compare equal. */
export function plainEndpoint(url: string): string {
  return url.replace(/\/+$/, '').toLowerCase();
}

function isLoopback(endpoint: string): boolean {
  return /^(?:https?:\/\/)?(?:localhost|127\.|\[::1\]|0\.0\.0\.0|\[::\])/i.test(endpoint);
}
