import { ErrorCode, NatsError } from 'nats';

/** Returns the error that the NATS client throws for a request to a subject that has no subscriber. */
export function noResponders(): Error {
  return NatsError.errorForCode(ErrorCode.NoResponders);
}
