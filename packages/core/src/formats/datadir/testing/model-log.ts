import { ProtoWriter } from '../proto-writer.ts';
import { ENTRY_CONFIG_CHANGE, WAL_RECORD_TYPES, WalEncoder } from '../wal-format.ts';

/** The log of a restored cluster of one member, which has put these keys since. */
export function encodeModelLog(
  identity: { memberId: bigint; clusterId: bigint },
  keys: readonly (string | { v2Path: string })[],
): Buffer {
  const pair = (one: number | bigint, other: number | bigint) => new ProtoWriter().varint(1, one).varint(2, other);
  const wal = new WalEncoder();
  wal.append(WAL_RECORD_TYPES.crc);
  wal.append(WAL_RECORD_TYPES.metadata, pair(identity.memberId, identity.clusterId).finish());
  wal.append(WAL_RECORD_TYPES.snapshot, pair(0, 0).finish());
  wal.append(WAL_RECORD_TYPES.entry, pair(ENTRY_CONFIG_CHANGE, 1).varint(3, 1).finish());
  wal.append(WAL_RECORD_TYPES.hardState, pair(1, 0).varint(3, 1).finish());
  wal.append(WAL_RECORD_TYPES.snapshot, pair(1, 1).finish());
  for (const [position, key] of keys.entries()) {
    // An InternalRaftRequest has its put in the field 4.
    const request =
      typeof key !== 'string'
        ? new ProtoWriter().bytes(2, Buffer.from('PUT')).bytes(3, Buffer.from(key.v2Path))
        : new ProtoWriter().bytes(4, new ProtoWriter().bytes(1, Buffer.from(key)).finish());
    wal.append(
      WAL_RECORD_TYPES.entry,
      pair(0, 2)
        .varint(3, position + 2)
        .bytes(4, request.finish())
        .finish(),
    );
  }
  return wal.finish();
}
