import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/local-servers';
import { skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { computeMembership } from '../../formats/datadir/membership.ts';
import { ProtoWriter } from '../../formats/datadir/proto-writer.ts';
import { encodeRaftSnapshot, raftSnapshotName } from '../../formats/datadir/raft-snapshot.ts';
import { FIRST_WAL_NAME, WAL_RECORD_TYPES, WalEncoder } from '../../formats/datadir/wal-format.ts';
import { rowsOfHistory, writeModelStore } from '../../formats/mvcc/testing/model-store.ts';
import { inspectDataDir } from './inspect-data-dir.ts';

const membership = computeMembership([{ name: 'm1', peerUrls: ['http://m1.invalid:2380'] }], 'token');
const MEMBER_ID = 0xabn;

/** The indexes of a data directory. Without changes, its log has the entries 1 to 10, which its database has applied. */
interface Shape {
  applied?: number;
  first?: number;
  commit?: number;
  /** The raft snapshot that the log records. */
  snapshot?: number;
  /** A file that is removed, below `member`. */
  without?: string;
  isRemoved?: boolean;
}

function writeDataDir(dataDir: string, { applied = 10, first = 1, commit = 10, snapshot = 0, ...shape }: Shape): void {
  const inMember = (path: string): string => join(dataDir, 'member', path);
  for (const folder of ['snap', 'wal']) mkdirSync(inMember(folder), { recursive: true });
  const pair = (one: number | bigint, other: number | bigint) => new ProtoWriter().varint(1, one).varint(2, other);
  const wal = new WalEncoder();
  wal.append(WAL_RECORD_TYPES.crc);
  wal.append(WAL_RECORD_TYPES.metadata, pair(MEMBER_ID, 7n).finish());
  for (let index = first; index <= 10; index++) {
    wal.append(WAL_RECORD_TYPES.entry, pair(0, 2).varint(3, index).finish());
  }
  wal.append(WAL_RECORD_TYPES.snapshot, pair(snapshot, snapshot && 2).finish());
  wal.append(WAL_RECORD_TYPES.hardState, pair(2, 0).varint(3, commit).finish());
  writeFileSync(inMember(`wal/${'0'.repeat(16)}-${(first - 1).toString(16).padStart(16, '0')}.wal`), wal.finish());
  if (snapshot > 0) {
    writeFileSync(
      inMember(`snap/${raftSnapshotName(2, snapshot)}`),
      encodeRaftSnapshot(membership, { index: snapshot, term: 2 }),
    );
  }
  writeModelStore(inMember('snap/db'), rowsOfHistory([[{ key: 'k' }]]));
  using writer = BoltWriter.open(inMember('snap/db'));
  const index = Buffer.alloc(8);
  index.writeBigUInt64BE(BigInt(applied));
  writer.replaceBucket('meta', [{ key: Buffer.from('consistent_index'), value: index }]);
  writer.replaceBucket('members_removed', [
    { key: Buffer.from(shape.isRemoved ? 'ab' : 'abc'), value: Buffer.from('removed') },
  ]);
  writer.commit({ sync: false });
  if (shape.without !== undefined) rmSync(inMember(shape.without), { recursive: true });
}

test.for<[Shape, string]>([
  [{}, '0 entries ahead'],
  [{ applied: 7 }, '3 entries ahead'],
  [{ isRemoved: true }, 'removed'],
  [{ first: 6, snapshot: 5, applied: 5 }, '5 entries ahead'],
  [{ first: 7, snapshot: 5 }, 'no usable raft snapshot covers earlier entries'],
  [
    { first: 6, snapshot: 5, without: `snap/${raftSnapshotName(2, 5)}` },
    'no usable raft snapshot covers earlier entries',
  ],
  [{ first: 6, snapshot: 5, commit: 4 }, 'no usable raft snapshot covers earlier entries'],
  [{ snapshot: 5, applied: 4 }, 'the raft snapshot begins at 5'],
  [{ applied: 11 }, 'the log ends at 10'],
  [{ commit: 11 }, 'marks entry 11 as committed'],
  [{ without: 'snap/db' }, 'db is missing'],
  [{ without: 'wal' }, 'contains no write-ahead log'],
])('a directory with %j: %s', async ([shape, verdict]) => {
  await using dataDir = tempDir();
  writeDataDir(dataDir.path, shape);
  const state = await inspectDataDir({ dataDir: dataDir.path, etcdVersion: '3.6' });
  if (state.kind === 'healthy') {
    const { isRemoved, entriesAhead } = state.facts;
    expect(isRemoved ? 'removed' : `${entriesAhead} entries ahead`).toBe(verdict);
  } else {
    const clusterId = shape.without === 'wal' ? undefined : 7n;
    expect(state).toMatchObject({ kind: 'broken', reason: expect.stringContaining(verdict), clusterId });
  }
});

test('a check that is cancelled finds no damage', async () => {
  await using dataDir = tempDir();
  writeDataDir(dataDir.path, {});
  await expect(inspectDataDir({ dataDir: dataDir.path, signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'CANCELLED',
  });
});

/** etcd locks its database with flock, and its log with F_OFD_SETLK, for which the kernel names no process. */
const LOCKS = {
  'snap/db': 'flock(F, 6)',
  [`wal/${FIRST_WAL_NAME}`]: 'fcntl(F, 37, my $lock = pack("s x30", 1))',
};
const canLock = process.platform === 'linux' && spawnSync('perl', ['-e', '']).status === 0;

test.for(Object.entries(LOCKS))(
  'a directory whose %s is locked is in use, however damaged it looks',
  skipFor(canLock ? undefined : 'these locks need Linux with perl'),
  async ([path, lock]) => {
    await using dataDir = tempDir();
    writeDataDir(dataDir.path, { applied: 11 });
    const file = openSync(dataDir.file('member', path), 'r+');
    // The lock stays with the open file after the program has ended.
    spawnSync('perl', ['-e', `open(F, "+<&=3"); ${lock}`], { stdio: ['ignore', 'ignore', 'ignore', file] });
    const state = await inspectDataDir({ dataDir: dataDir.path }).finally(() => closeSync(file));
    expect(state.kind).toBe('running');
  },
);
