/** Matches the error codes of Node.js for a TLS certificate whose CA is not trusted. */
const UNKNOWN_ISSUER = /SELF_SIGNED|UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)/;

/** Why a notification was not delivered, without secrets. */
export class DeliveryError extends Error {
  override readonly name = 'DeliveryError';
  /** Whether the same call may succeed later. */
  readonly isTransient: boolean;
  /** Set if the receiver's rate limit was exceeded: the delay that the receiver asks for, or 0 if it gives none. */
  readonly limitedMs: number | undefined;

  constructor(message: string, isTransient: boolean, limitedMs?: number) {
    super(message);
    this.isTransient = isTransient;
    this.limitedMs = limitedMs;
  }
}

/** Returns only the code or name of an error, because the error's message would reveal the secret webhook URL. */
export function reasonOf(error: unknown): string {
  // `fetch` wraps the network error, which has the code, in `cause`.
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  if (cause instanceof Error && 'code' in cause && typeof cause.code === 'string') {
    return UNKNOWN_ISSUER.test(cause.code) ? `${cause.code} (the CA is not in the system's trust store)` : cause.code;
  }
  return cause instanceof Error ? cause.name : 'unknown';
}
