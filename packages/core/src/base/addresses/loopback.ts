const LOOPBACK = /^(?:https?:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$)/i;
const UNSPECIFIED = /^(?:https?:\/\/)?(?:0\.0\.0\.0|\[::\])(?:[:/]|$)/i;

/** Returns whether an endpoint, with or without its scheme, names `localhost` or a loopback address. */
export function isLoopback(endpoint: string): boolean {
  return LOOPBACK.test(endpoint);
}

/**
 * Returns whether a connection to an endpoint stays on the host that makes it. That also holds for `0.0.0.0` and `[::]`, which members
 * sometimes advertise. As addresses to listen on, those two mean all interfaces, so they are not loopback.
 */
export function dialsOwnHost(endpoint: string): boolean {
  return isLoopback(endpoint) || UNSPECIFIED.test(endpoint);
}
