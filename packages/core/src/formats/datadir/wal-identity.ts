import { crc32c } from '../../base/crc32c.ts';
import { memorySource } from './byte-source.ts';
import { ProtoError, ProtoMessage } from './proto-reader.ts';
import { readFrame } from './scan-wal.ts';
import { WAL_RECORD_TYPES } from './wal-format.ts';

/** Reads the cluster and member ids from the second record of a WAL segment. Returns undefined if the bytes are damaged. */
export function identityOfWal(head: Buffer): { clusterId: bigint; memberId: bigint } | undefined {
  const source = memorySource(head);
  try {
    const first = readFrame(source, 0);
    const second = first && readFrame(source, first.bytes);
    if (first === undefined || second === undefined) return undefined;
    // A record has the protobuf fields {1: type, 2: crc, 3: data}. The first record of a segment carries the CRC of the earlier segments.
    const seed = new ProtoMessage(first.record, [1, 2, 3]).number(2) >>> 0;
    const record = new ProtoMessage(second.record, [1, 2, 3]);
    const data = record.optionalBytes(3);
    if (record.number(1) !== WAL_RECORD_TYPES.metadata || data === undefined) return undefined;
    if (crc32c(data, seed) >>> 0 !== record.number(2)) return undefined;
    const metadata = new ProtoMessage(data, [1, 2]);
    return { memberId: metadata.varint(1), clusterId: metadata.varint(2) };
  } catch (error) {
    if (error instanceof ProtoError) return undefined;
    throw error;
  }
}
