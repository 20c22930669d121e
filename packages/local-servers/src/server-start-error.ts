/** A server did not start, for a reason that cannot lie in restored data. The runner of the tests recognises this error by its code. */
export class ServerStartError extends Error {
  readonly code = 'SERVER_NOT_STARTED';
}
