// A running etcd shows its disks in /proc/locks, which every user may read (proc_locks(5)). It has a flock on its database
// (bolt_unix.go of bbolt), and a lock of the open file on each WAL file in use (client/pkg/fileutil/lock_linux.go). The
// second kind has no process id, so it also shows in a container, and in a unit that hides processes.
import { readlinkSync } from 'node:fs';
import { hostPath, readHostFile } from './mounts.ts';

/** The names of the processes that have an etcd in them. */
export const ETCD_PROGRAM = /^(?:etcd(?!ctl|utl|-ops)|k3s|microshift)/;
/** The name of the etcd that a test restore or `at` starts. It needs no protection. */
export const SCRATCH_MEMBER = 'rehearsal';
/** Outside all containers, the namespace of process ids has this number (`PROC_PID_INIT_INO` in Linux). */
const HOST_PIDS = 'pid:[4026531836]';
/** etcd locks the WAL file that it writes, and the next one. */
const WAL_LOCKS_MIN = 2;

export interface EtcdLocks {
  /** The databases of the etcds whose processes can be seen. */
  databases: { pid: string; device: string }[];
  /** No other device has the database of a running etcd. It is undefined in a container, which does not see all locks. */
  possibleDatabases: string[] | undefined;
  /** No other device has the WAL of a running etcd. */
  possibleWals: string[];
  /** These have as many locks as a WAL, but another program may hold them. */
  likelyWals: string[];
}

/** Returns undefined on a system without a list of locks. */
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
    likelyWals: [...wals].filter(([, held]) => held.length >= WAL_LOCKS_MIN).map(([device]) => device),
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
