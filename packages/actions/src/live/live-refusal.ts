/** Says by a code why a running cluster was not changed. The caller has the text for it. */
export class LiveChangeError extends Error {
  readonly code: 'WRITES_OFF' | 'KEY_OWNED' | 'LEASE_CHANGED';

  constructor(code: LiveChangeError['code']) {
    super(`The change was refused: ${code}`);
    this.code = code;
  }
}
