/** Why a resource cannot be put into force. `reason` is that of its condition. */
export class ConditionError extends Error {
  override readonly name = 'ConditionError';
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}
