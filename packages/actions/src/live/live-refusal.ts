/** A refused change to a running cluster. The caller turns the code into a message. */
export class LiveChangeError extends Error {
  readonly code:
    | 'WRITES_OFF'
    | 'KEY_OWNED'
    | 'LEASE_CHANGED'
    | 'LEASE_ENDED'
    | 'NAME_TAKEN'
    | 'NAME_UNKNOWN'
    | 'ROOT_NEEDED';

  constructor(code: LiveChangeError['code']) {
    super(`The change was refused: ${code}`);
    this.code = code;
  }
}
