const LOOPBACK = /^(?:https?:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$)/i;
const UNSPECIFIED = /^(?:https?:\/\/)?(?:0\.0\.0\.0|\[::\])(?:[:/]|$)/i;

/** Returns whether an endpoint, with or without its scheme, names `localhost` or a loopback address. */
export function isLoopback(endpoint: string): boolean {
  return LOOPBACK.test(endpoint);
}

/**
 * Returns whether a connection to an endpoint stays on the local host. That is also true for `0.0.0.0` and `[::]`, which members sometimes
 * advertise. As listen addresses, those two mean all interfaces, so `isLoopback` is false for them.
 */
export function dialsOwnHost(endpoint: string): boolean {
  return isLoopback(endpoint) || UNSPECIFIED.test(endpoint);
}
