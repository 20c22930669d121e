/** Maximum bytes that one read of a socket returns. */
const READ_BYTES_MAX = 64 * 1024;

/**
 * Frees the memory of a message's payload immediately. Every view of the payload is empty afterwards. Only messages longer than one socket
 * read are freed, because the NATS client gives each of them a separate buffer, of up to twice the message's size. Shorter messages may
 * share a buffer with other messages.
 */
export function freeReceived({ buffer, length }: Buffer): void {
  if (length > READ_BYTES_MAX && buffer instanceof ArrayBuffer) buffer.transfer(0);
}
