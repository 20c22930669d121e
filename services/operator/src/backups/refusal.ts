/** An error that keeps a resource from taking effect. `reason` becomes the reason of its status condition. */
export class ConditionError extends Error {
  override readonly name = 'ConditionError';
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}
