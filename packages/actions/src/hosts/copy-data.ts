import { createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { join, posix } from 'node:path';
import {
  computeMembership,
  encodeRaftFiles,
  EtcdOpsError,
  FIRST_WAL_NAME,
  isEtcdOpsError,
  makeDirectories,
  orError,
  RECEIPT_NAME,
  type EtcdTarget,
} from '@etcd-ops/core';
import type { HostRecord } from '@etcd-ops/health/recovery';
import { runScript } from './host-shell.ts';
import type { MemberHost } from './member-host.ts';

/** The restored database on this machine. All members get the same database, and only their raft logs differ. */
export interface BuiltData {
  database: string;
  bytes: number;
  /** The checksum has the format of `cksum`. */
  checksum: string;
  /** The content of a marker file in the `member` directory, by which a resumed recovery recognises data that is already installed. */
  receipt: string;
  target: EtcdTarget;
}

export interface Copying {
  signal: AbortSignal;
  onBytes: (bytes: number) => void;
}

const CHUNK_BYTES = 1024 * 1024;
const SEND_BYTES = 256 * 1024;

/**
 * This script receives a member's new database on its standard input, writes the raft files beside it, and prints the database's checksum.
 *
 * The script takes no lock, so that a hanging transfer cannot block the next run. This is safe, because each run has its own directory.
 *
 * The database is synced to disk repeatedly during the transfer. One large sync at the end would stall an etcd that is still running on
 * that disk. `sync` needs `-d`, because the Rust version of coreutils otherwise flushes all disks.
 */
const RECEIVE = `umask 022; mkdir -p -m 700 "$data"; umask 077
mkdir -p "$data/$token/member/snap" "$data/$token/member/wal"; cd "$data/$token/member"
: >snap/db; exec 3<&0; cat <&3 >snap/db & copy=$! pause=0.1
while sleep $pause; kill -0 $copy 2>/dev/null; do pause=0.3; sync -d snap/db || { kill $copy; rm snap/db; exit 1; }; done
wait $copy || { rm snap/db; exit 1; }
printf %s "$snap" | base64 -d >"snap/$snapName"
printf %s "$wal" | base64 -d >wal/${FIRST_WAL_NAME}; truncate -s "$walFileBytes" wal/${FIRST_WAL_NAME}
printf %s "$receipt" >${RECEIPT_NAME}
sync snap/* wal/* ./* . .. "$data"
cksum <snap/db`;

/**
 * Copies the restored database to `<data dir>/<token>` on a host, so that a rename can later replace the old data with it.
 * @throws EtcdOpsError PROOF_FAILED if the checksum on the host differs; HOST_*.
 */
export async function sendData(
  host: MemberHost,
  { database, checksum, receipt, target }: BuiltData,
  { members, token }: HostRecord,
  { signal, onBytes }: Copying,
): Promise<void> {
  const membership = computeMembership(members, token);
  const { id } = membership.members.find(({ name }) => name === host.name)!;
  // etcd 3.4 does not know the membership (ConfState) in a WAL's snapshot record.
  const files = encodeRaftFiles(membership, id, { confStateInWal: target !== '3.4' });
  const [wal, snap] = [files.wal.toString('base64'), files.snap.toString('base64')];
  async function* chunks(): AsyncGenerator<Buffer> {
    await using file = await open(database);
    // Use only one buffer for each host, because the data is sent to all hosts in parallel. ssh has its own buffer, and keeps sending while
    // this buffer is refilled.
    const buffer = Buffer.allocUnsafeSlow(SEND_BYTES);
    // `onBytes` runs after a chunk has been sent.
    for (let bytes; (bytes = (await file.read(buffer)).bytesRead) > 0; onBytes(bytes)) yield buffer.subarray(0, bytes);
  }
  const values = { ...files, wal, snap, data: host.dataDir, token, receipt };
  const hostChecksum = await runScript(host.shell, RECEIVE, { values, input: chunks(), signal });
  if (hostChecksum.trim() === checksum) return;
  const { label } = host.shell;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `${label}: the copied database differs from the restored database that was sent to this host`,
      zh: `${label}：复制的数据库与恢复出的不一致`,
    },
    remedy: {
      en: 'Check the disk of that host. The old etcd data on the host is still in place.',
      zh: '请检查该主机的磁盘。其旧数据仍在原处。',
    },
  });
}

/** This script prints the paths of a member's database, raft snapshots and WAL files, each followed by a NUL. */
const LIST = String.raw`for file in "$member/snap/db" "$member"/snap/*.snap "$member"/snap/*.snap.db "$wal"/*.wal; do
  [ ! -f "$file" ] || printf '%s\0' "$file"
done`;

interface MemberFolders {
  member: string;
  wal: string;
}

export function currentFolders({ dataDir, logDir }: MemberHost): MemberFolders {
  return { member: `${dataDir}/member`, wal: logDir ?? `${dataDir}/member/wal` };
}

/** Returns the folders to which a recovery has moved the member's old data. `token` identifies the recovery. */
export function keptFolders({ dataDir, logDir }: MemberHost, token: string): MemberFolders {
  const member = `${dataDir}/member.lost-${token}`;
  return { member, wal: logDir === undefined ? `${member}/wal` : `${logDir}.lost-${token}` };
}

/** Copies a stopped member's database and WAL into one data directory on this machine. Returns an error for each unreadable file. */
export async function fetchData(
  host: MemberHost,
  to: string,
  { signal, onBytes }: Copying,
  { member, wal, isLogOnly }: MemberFolders & { isLogOnly?: boolean } = currentFolders(host),
): Promise<EtcdOpsError[]> {
  const listed = await runScript(host.shell, LIST, { values: { member, wal }, signal });
  const failures: EtcdOpsError[] = [];
  for (const file of listed.split('\0').slice(0, -1)) {
    // `isLogOnly` skips `db` and `*.snap.db`, which are the large files.
    if (isLogOnly === true && file.endsWith('db')) continue;
    const folder = join(to, 'member', file.endsWith('.wal') ? 'wal' : 'snap');
    await makeDirectories(folder, 0o700);
    const output = createWriteStream(join(folder, posix.basename(file)), { highWaterMark: CHUNK_BYTES });
    // Count the bytes for the progress display.
    output.once('pipe', (source) => source.on('data', (chunk: Buffer) => onBytes(chunk.length)));
    const failure = await orError(() => runScript(host.shell, 'cat "$file"', { values: { file }, output, signal }));
    if (!isEtcdOpsError(failure)) continue;
    // HOST_FAILED means that `cat` failed on this file. Any other error, such as a lost connection, ends the copy.
    if (failure.code !== 'HOST_FAILED') throw failure;
    failures.push(failure);
  }
  return failures;
}
