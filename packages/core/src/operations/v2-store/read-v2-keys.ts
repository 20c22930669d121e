import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { ProtoError, ProtoMessage } from '../../formats/datadir/proto-reader.ts';
import { scanWal } from '../../formats/datadir/scan-wal.ts';
import { listWalSegments, segmentsFrom } from '../../formats/datadir/wal-segments.ts';
import { listSnapFiles } from '../ensure/snap-files.ts';
import { readWholeTail } from '../replay/log-tail.ts';
import { mirroredWrites, readV2Request } from './v2-request.ts';
import { V2Tree, type V2Key } from './v2-tree.ts';

export interface ReadV2Options {
  dataDir: string;
  walDir?: string | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * The number of writes that removing a member causes in the v2 store. Other membership changes cause one write, but a removal also adds the
 * member to the list of removed members.
 */
const WRITES_OF_REMOVAL = 2;
/** The `ConfChangeType` that removes a member, and the `EntryType` of an ordinary raft entry (raftpb). */
const REMOVE_NODE = 1;
const ENTRY_NORMAL = 0;

/**
 * Reads the keys that users wrote through the v2 API, from a data directory of etcd 3.5 or older. It reads the newest raft snapshot, and
 * then the later writes in the raft log. The directory is not changed.
 * @throws EtcdOpsError USAGE if the path is not a data directory; RAFT_SNAPSHOT_DAMAGED, WAL_DAMAGED, LIMIT_EXCEEDED, CANCELLED.
 */
export async function readV2Keys({ dataDir, walDir, signal }: ReadV2Options): Promise<V2Key[]> {
  // Accept a `member` directory in place of a data directory. A recovery keeps the old `member` directory under another name, and the user
  // may specify that directory.
  const isMember = existsSync(join(dataDir, 'snap')) && !existsSync(join(dataDir, 'member'));
  const member = resolve(dataDir, isMember ? '.' : 'member');
  const logDir = walDir === undefined ? join(member, 'wal') : resolve(walDir);
  if (!existsSync(join(member, 'snap')) || !existsSync(logDir)) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${resolve(dataDir)} is not an etcd data directory: member/snap or the write-ahead log is missing`,
        zh: `${resolve(dataDir)} 不是 etcd 的数据目录：缺少 member/snap 或预写日志`,
      },
      remedy: {
        en: 'Specify the directory that etcd uses as --data-dir. If the write-ahead log is in a separate directory, add --wal-dir.',
        zh: '请指定 etcd 的 --data-dir；若日志在单独的目录中，请用 --wal-dir 指定。',
      },
    });
  }
  const snapshot = listSnapFiles(join(member, 'snap')).usable[0];
  const tree = snapshot === undefined ? new V2Tree() : readSnapshotTree(snapshot.path);
  const { entries } = await readWholeTail(listWalSegments(logDir), snapshot?.index ?? 0, signal);
  // etcd's own writes, such as membership changes, advance the v2 index too. `skip` counts them.
  for (const { type, data } of entries) {
    if (type !== ENTRY_NORMAL) {
      const kind = confChangeTypeOf(data);
      tree.skip(kind === REMOVE_NODE ? WRITES_OF_REMOVAL : 1);
      continue;
    }
    const request = readV2Request(data);
    if (request === undefined) tree.skip(mirroredWrites(data));
    else tree.apply(request);
  }
  return tree.keys();
}

/**
 * Reads the last raft term and the keys of the v2 API from the raft log in a `member` directory. The database contains neither. Unlike
 * `readV2Keys`, it keeps no entries in memory, and returns whatever it found before any damage. The keys are therefore good enough for a
 * warning, but not for an export.
 */
export async function skimLog(
  member: string,
  walDir = join(member, 'wal'),
  signal?: AbortSignal,
): Promise<{ term: number | undefined; v2Keys: V2Key[] }> {
  let tree = new V2Tree();
  let term: number | undefined;
  try {
    const snapshot = listSnapFiles(join(member, 'snap')).usable[0];
    if (snapshot !== undefined) [tree, term] = [readSnapshotTree(snapshot.path), snapshot.term];
    const from = (snapshot?.index ?? 0) + 1;
    const { hardState } = await scanWal(
      segmentsFrom(listWalSegments(walDir), from),
      signal,
      ({ type, index, data }) => {
        const request = type === ENTRY_NORMAL && index >= from ? readV2Request(data) : undefined;
        if (request !== undefined) tree.apply(request);
      },
    );
    term = hardState?.term;
  } catch (error) {
    // Read errors are ignored, because missing or damaged files are the usual reason for replacing a member.
    if (signal?.aborted === true) throw error;
  }
  return { term, v2Keys: tree.keys() };
}

function readSnapshotTree(path: string): V2Tree {
  try {
    // Field 2 of the file (snappb.Snapshot) is a raftpb.Snapshot, whose field 1 is the v2 store as JSON. The lists name the known fields.
    const body = new ProtoMessage(readFileSync(path), [1, 2]).bytes(2);
    return V2Tree.fromJson(new ProtoMessage(body, [1, 2]).optionalBytes(1) ?? Buffer.alloc(0));
  } catch (error) {
    if (!(error instanceof ProtoError || error instanceof SyntaxError)) throw error;
    throw new EtcdOpsError('RAFT_SNAPSHOT_DAMAGED', { message: `${path}: ${error.message}`, cause: error });
  }
}

/** Returns the type of a raftpb.ConfChange, which is field 2 of its four fields. */
function confChangeTypeOf(data: Buffer): number {
  return new ProtoMessage(data, [1, 2, 3, 4]).number(2);
}
