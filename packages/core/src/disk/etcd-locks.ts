// Finds the disks of a running etcd in /proc/locks, which every user may read (proc_locks(5)). etcd holds a flock on its database
// (bolt_unix.go of bbolt), and an open file description lock on each WAL file in use (client/pkg/fileutil/lock_linux.go). The WAL locks
// have no pid, so they are also visible in a container, and in a systemd unit that hides processes.
import { readlinkSync } from 'node:fs';
import { hostPath, readHostFile } from './mounts.ts';

/** Matches the names of processes that run etcd, including programs that embed it. */
export const ETCD_PROGRAM = /^(?:etcd(?!ctl|utl|-ops)|k3s|microshift)/;
/** The member name of the temporary etcd that a test restore or the `at` command starts. That etcd's disk needs no protection. */
export const SCRATCH_MEMBER = 'rehearsal';
/** The ID of the PID namespace outside all containers (`PROC_PID_INIT_INO` in Linux). */
const HOST_PIDS = 'pid:[4026531836]';
/** etcd holds locks on at least two WAL files: the file that it is writing, and the preallocated next file. */
const WAL_LOCKS_MIN = 2;

export interface EtcdLocks {
  /** The databases of the etcd processes that are visible. */
  databases: { pid: string; device: string }[];
  /** All devices that may contain the database of a running etcd. It is undefined in a container, where not all locks are visible. */
  possibleDatabases: string[] | undefined;
  /** All devices that may contain the WAL of a running etcd. */
  possibleWals: string[];
  /**
   * The devices that probably contain etcd's WAL, because at least `WAL_LOCKS_MIN` files on them are locked. This is not certain, because
   * another program could hold those locks.
   */
  likelyWals: string[];
}

/** Reads etcd's locks. Returns undefined on a system without /proc/locks. */
export function readEtcdLocks(): EtcdLocks | undefined {
  const lines = readHostFile('/proc/locks')?.matchAll(/^\d+: (\w+) +\w+ +WRITE +(\S+) (\w+):(\w+):\d+ 0 EOF$/gm);
  if (lines === undefined) return undefined;
  const locks = [...lines].map(([, kind, pid, major, minor]) => ({
    kind,
    pid: pid!,
    device: `${Number.parseInt(major!, 16)}:${Number.parseInt(minor!, 16)}`,
  }));
  const wals = Map.groupBy(
    locks.filter(({ kind }) => kind === 'OFDLCK'),
    ({ device }) => device,
  );
  const flocks = locks.filter(({ kind }) => kind === 'FLOCK');
  return {
    databases: flocks.filter(({ pid }) => isMember(pid)),
    possibleDatabases: hasPidsOfHost() ? flocks.map(({ device }) => device) : undefined,
    possibleWals: [...wals.keys()],
    likelyWals: [...wals].filter(([, walLocks]) => walLocks.length >= WAL_LOCKS_MIN).map(([device]) => device),
  };
}

function isMember(pid: string): boolean {
  if (!ETCD_PROGRAM.test(readHostFile(`/proc/${pid}/comm`) ?? '')) return false;
  return readHostFile(`/proc/${pid}/cmdline`)?.split('\0')[1] !== `--name=${SCRATCH_MEMBER}`;
}

function hasPidsOfHost(): boolean {
  try {
    return readlinkSync(hostPath('/proc/self/ns/pid')) === HOST_PIDS;
  } catch {
    return false;
  }
}
