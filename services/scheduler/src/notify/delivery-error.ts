const UNKNOWN_ISSUER = /SELF_SIGNED|UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)/;

/** Why a notification was not delivered, without secrets. */
export class DeliveryError extends Error {
  override readonly name = 'DeliveryError';
  /** Whether the same call may succeed later. */
  readonly isTransient: boolean;
  /** Set when the receiver refuses because of its rate limit: how long it asks to wait, 0 if it does not say. */
  readonly limitedMs: number | undefined;

  constructor(message: string, isTransient: boolean, limitedMs?: number) {
    super(message);
    this.isTransient = isTransient;
    this.limitedMs = limitedMs;
  }
}

/** Returns only the code or name of the error, because its message would reveal the URL. */
export function reasonOf(error: unknown): string {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  if (cause instanceof Error && 'code' in cause && typeof cause.code === 'string') {
    return UNKNOWN_ISSUER.test(cause.code) ? `${cause.code} (the system's trust store lacks its CA)` : cause.code;
  }
  return cause instanceof Error ? cause.name : 'unknown';
}
