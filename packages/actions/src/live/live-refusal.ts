/** Why a running cluster was not changed. Each front door has its own words for it. */
export class LiveRefusal extends Error {
  readonly code: 'WRITES_OFF' | 'KEY_OWNED' | 'LEASE_CHANGED';

  constructor(code: LiveRefusal['code']) {
    super(`The change was refused: ${code}`);
    this.code = code;
  }
}
