import type { OssRequest } from './oss-request.ts';
import type { ServerFault, ServerFaultEffect } from './server-faults.ts';

/** The faults that can be injected into an OSS request. */
export type OssFaultEffect =
  | ServerFaultEffect
  /** One bit of the response body is wrong. */
  | { kind: 'damage-answer' }
  /** One bit of the request body is wrong before it is stored, and the server does not notice. */
  | { kind: 'damage-stored' }
  /** The response states a checksum that differs from that of the stored data. */
  | { kind: 'wrong-checksum' };

export type OssFault = ServerFault<OssRequest, OssFaultEffect>;

/** Returns the body with one bit in the middle changed. */
export function withWrongBit(body: Buffer): Buffer {
  const damaged = Buffer.from(body);
  const middle = damaged.length >>> 1;
  if (damaged.length > 0) damaged[middle] = damaged[middle]! ^ 0x10;
  return damaged;
}
