import { chmod, open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { makeDirectories } from '../../base/make-directories.ts';
import { memberJson, type Membership } from './membership.ts';
import { ProtoWriter } from './proto-writer.ts';
import { encodeConfState, encodeRaftSnapshot, raftSnapshotName } from './raft-snapshot.ts';
import { ENTRY_CONFIG_CHANGE, FIRST_WAL_NAME, WAL_RECORD_TYPES, WalEncoder } from './wal-format.ts';
import { WAL_FILE_BYTES } from '../../disk/wal-size.ts';

/** The raft term of the entries and the snapshot that a restore writes. */
export const RESTORED_TERM = 1;

/**
 * Returns a raft term above any term that clients of the old cluster have seen. This is needed because Patroni rejects a lower term unless
 * the cluster id changes (StaleEtcdNodeGuard in patroni/dcs/etcd.py). Backups do not record the old cluster's term, so the current time in
 * milliseconds is used as the term. No real term can be that high, because no cluster holds an election every millisecond.
 */
export function raisedTerm(nowMs: number, knownTerm = RESTORED_TERM): number {
  return Math.max(Math.floor(nowMs), knownTerm);
}

export interface RaftFiles {
  /** The records at the start of the first WAL segment. The segment is padded with zeros to `walFileBytes`. */
  wal: Buffer;
  walFileBytes: number;
  /** The raft snapshot. Its index is that of the log entry that adds the last of the cluster's members. */
  snap: Buffer;
  snapName: string;
}

/**
 * Encodes the raft log and snapshot of a member of a new cluster, byte for byte as etcd's `snapshot restore` writes them. The raft history
 * contains one committed configuration change per member, followed by a snapshot. The option `term` changes only the term in raft's
 * HardState, as a series of failed elections would. It does not change the term of the log entries.
 */
export function encodeRaftFiles(
  membership: Membership,
  memberId: bigint,
  { confStateInWal, term = RESTORED_TERM }: { confStateInWal: boolean; term?: number | undefined },
): RaftFiles {
  const commit = membership.members.length;
  const types = WAL_RECORD_TYPES;
  const wal = beginWal(memberId, membership.clusterId);
  membership.members.forEach((member, index) => {
    // raftpb.ConfChange {1: id, 2: type (0 adds a node), 3: node id, 4: context}, inside an Entry {1: type, 2: term, 3: index, 4: data}.
    const change = new ProtoWriter()
      .varint(1, 0)
      .varint(2, 0)
      .varint(3, member.id)
      .bytes(4, Buffer.from(memberJson(member)))
      .finish();
    const entry = new ProtoWriter()
      .varint(1, ENTRY_CONFIG_CHANGE)
      .varint(2, RESTORED_TERM)
      .varint(3, index + 1)
      .bytes(4, change);
    wal.append(types.entry, entry.finish());
  });
  const vote = membership.members[0]!.id;
  wal.append(types.hardState, new ProtoWriter().varint(1, term).varint(2, vote).varint(3, commit).finish());
  const snapshot = new ProtoWriter().varint(1, commit).varint(2, RESTORED_TERM);
  // etcd 3.5 reads the voters from this field; 3.4 does not know it.
  if (confStateInWal) snapshot.bytes(3, encodeConfState(membership));
  wal.append(types.snapshot, snapshot.finish());
  return {
    wal: wal.finish(),
    walFileBytes: WAL_FILE_BYTES,
    snap: encodeRaftSnapshot(membership, { index: commit, term: RESTORED_TERM }),
    snapName: raftSnapshotName(RESTORED_TERM, commit),
  };
}

function beginWal(memberId: bigint, clusterId: bigint): WalEncoder {
  const wal = new WalEncoder();
  wal.append(WAL_RECORD_TYPES.crc);
  wal.append(WAL_RECORD_TYPES.metadata, new ProtoWriter().varint(1, memberId).varint(2, clusterId).finish());
  wal.append(WAL_RECORD_TYPES.snapshot, new ProtoWriter().varint(1, 0).varint(2, 0).finish());
  return wal;
}

/**
 * Writes the data directory of a member that was added to a running cluster and has received no data yet. The directory contains a WAL, so
 * etcd ignores its --initial-cluster flags. The member therefore joins the cluster even if --initial-cluster-state is `new`. It learns the
 * leader's address from the leader's requests.
 */
export async function writeJoiningMember(
  { memberId, clusterId }: { memberId: bigint; clusterId: bigint },
  { dataDir, walDir = join(dataDir, 'member', 'wal') }: { dataDir: string; walDir?: string },
): Promise<void> {
  await makePrivateDirectory(join(dataDir, 'member', 'snap'));
  await makePrivateDirectory(walDir);
  await writeNewFile(join(walDir, FIRST_WAL_NAME), beginWal(memberId, clusterId).finish(), WAL_FILE_BYTES);
  await syncDirectory(walDir);
  await syncDirectory(join(dataDir, 'member'));
}

/**
 * Writes the WAL segment to `walDir` and the raft snapshot to `snapDir`; creates missing directories (0700). Files (0600) and both
 * directories are synced when it resolves. The tail of the segment is a hole in a sparse file.
 */
export async function writeRaftFiles(
  files: RaftFiles,
  directories: { snapDir: string; walDir: string },
): Promise<void> {
  await makePrivateDirectory(directories.snapDir);
  await makePrivateDirectory(directories.walDir);
  await writeNewFile(join(directories.walDir, FIRST_WAL_NAME), files.wal, files.walFileBytes);
  await writeNewFile(join(directories.snapDir, files.snapName), files.snap, files.snap.length);
  await syncDirectory(directories.walDir);
  await syncDirectory(directories.snapDir);
}

/** Creates a directory and its missing parents with access for the owner only. */
export async function makePrivateDirectory(path: string): Promise<void> {
  await makeDirectories(path, 0o700);
}

async function writeNewFile(path: string, bytes: Buffer, fileBytes: number): Promise<void> {
  const file: FileHandle = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(bytes);
    await file.truncate(fileBytes);
    await file.sync();
  } finally {
    await file.close();
  }
  // The process's umask may have removed too many permissions.
  await chmod(path, 0o600);
}
