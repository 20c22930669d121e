import { ErrorCode, NatsError } from 'nats';

/** Returns the error with which the client library fails a request to a subject without a subscriber. */
export function noResponders(): Error {
  return NatsError.errorForCode(ErrorCode.NoResponders);
}
