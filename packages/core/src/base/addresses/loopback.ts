const LOOPBACK = /^(?:https?:\/\/)?(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$)/i;
const UNSPECIFIED = /^(?:https?:\/\/)?(?:0\.0\.0\.0|\[::\])(?:[:/]|$)/i;

/** Returns whether an endpoint, with or without its scheme, names `localhost` or a loopback address. */
export function isLoopback(endpoint: string): boolean {
  return LOOPBACK.test(endpoint);
}

/**
 * Returns whether a connection to an endpoint stays on the local host. Unlike `isLoopback`, it also accepts `0.0.0.0` and `[::]`, which
 * members sometimes advertise. Connecting to those addresses reaches the local host, although listening on them means all interfaces.
 */
export function dialsOwnHost(endpoint: string): boolean {
  return isLoopback(endpoint) || UNSPECIFIED.test(endpoint);
}
