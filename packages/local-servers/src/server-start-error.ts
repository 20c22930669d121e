/** A server failed to start for a reason that is unrelated to restored data. The test runner recognises this error by its code. */
export class ServerStartError extends Error {
  readonly code = 'SERVER_NOT_STARTED';
}
