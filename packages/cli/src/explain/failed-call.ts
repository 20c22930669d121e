import type { Call, CallOptions } from '../options/call.ts';

/** A call whose command has failed. */
export interface FailedCall extends Call {
  /** The options with which the command ran. They include those of the cluster that was found for it. */
  readonly target: CallOptions;
}
