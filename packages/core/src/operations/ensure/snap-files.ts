import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { crc32c } from '../../base/crc32c.ts';
import { ProtoError, ProtoMessage } from '../../formats/datadir/proto-reader.ts';

const SNAP_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/;
/** The maximum size of a raft snapshot. It contains the v2 store, which is far smaller than this in a normal cluster. */
const SNAP_BYTES_MAX = 256 * 1024 * 1024;

export interface SnapFile {
  path: string;
  index: number;
  term: number;
}

/**
 * Lists the raft snapshots of a directory, newest first. A damaged snapshot is reported but is not an error, because etcd then uses the
 * previous one.
 */
export function listSnapFiles(snapDir: string): { usable: SnapFile[]; damaged: { path: string; rule: string }[] } {
  const usable: SnapFile[] = [];
  const damaged: { path: string; rule: string }[] = [];
  for (const name of readdirSync(snapDir).toSorted().toReversed()) {
    if (!SNAP_NAME.test(name)) continue;
    const path = join(snapDir, name);
    try {
      usable.push({ path, ...readSnapPosition(path) });
    } catch (error) {
      if (!(error instanceof ProtoError)) throw error;
      damaged.push({ path, rule: error.message });
    }
  }
  return { usable, damaged };
}

/** Checks the CRC and reads the log position of the snapshot; does not interpret its content. */
function readSnapPosition(path: string): { index: number; term: number } {
  const { size } = statSync(path);
  if (size > SNAP_BYTES_MAX) throw new ProtoError(`its ${size} bytes exceed the limit of ${SNAP_BYTES_MAX}`);
  const file = new ProtoMessage(readFileSync(path), [1, 2]);
  const body = file.bytes(2);
  if (file.varint(1) !== BigInt(crc32c(body) >>> 0)) throw new ProtoError('its CRC does not match its bytes');
  const metadata = new ProtoMessage(new ProtoMessage(body, [1, 2]).bytes(2), [1, 2, 3]);
  return { index: metadata.number(2), term: metadata.number(3) };
}
