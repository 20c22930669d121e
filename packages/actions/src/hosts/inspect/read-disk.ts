import { posix } from 'node:path';
import { identityOfWal } from '@etcd-ops/core';
import {
  newestRecord,
  parseRecord,
  RECORD_FILE,
  RECORD_FOLDER,
  SNAPSHOT_FILE,
  type HostRecord,
} from '@etcd-ops/health/recovery';
import type { HostShell } from '../host-shell.ts';
import type { HostService } from './host-service.ts';
import type { HostEtcd } from './inspect-host.ts';
import { DISABLE_FILE } from './read-units.ts';
import { fetchParts, PARKED } from './survey-host.ts';

export interface HostDisk {
  /** The cluster id and member id in the member's WAL, or undefined if the WAL cannot be read. */
  identity: { clusterId: bigint; memberId: bigint } | undefined;
  /** The names of the entries in the data directory. */
  entries: string[];
  usedBytes: number;
  freeBytes: number;
  /** The size of the restored data that an interrupted recovery has left in the data directory. */
  stagedBytes: number;
  isWritable: boolean;
  hasSnapshot: boolean;
  /** The owner of the data, in the format of chown. */
  owner: string;
  /** What the systemd unit executes. With a wrapper `script`, etcd's real flags are unknown. */
  program: 'binary' | 'script' | 'missing';
  version: string | undefined;
  /** The progress record that the most recent recovery of this etcd has left on the host. */
  record: HostRecord | undefined;
  /**
   * The id (token) of the most recent recovery on this host. It is set only if that recovery was for a different etcd on the same host,
   * such as a separate etcd for Kubernetes events.
   */
  otherToken?: string | undefined;
}

/**
 * This script inspects the data directory. `part KIND NAME` labels the output that follows it, for `fetchParts`. `near` is the data
 * directory or its nearest existing parent.
 */
const READ = String.raw`near=$data; while [ ! -d "$near" ]; do near=$(dirname "$near"); done
for file in "$wal"/*.wal; do if [ -f "$file" ]; then part log "$file"; od -An -v -tx1 -N128 "$file" || :; fi; done
part disk entries; ls "$data" 2>/dev/null || :
# BusyBox does not have this option, and counts the allocated blocks instead.
apparent=--apparent-size; du $apparent /dev/null >/dev/null 2>&1 || apparent=
part disk used; du -skc $apparent "$data/member/snap/" "$wal/" 2>/dev/null | awk 'END { print $1 }'
part disk staged; du -skc "$data"/recovered-* 2>/dev/null | awk 'END { print $1 }'
part disk free; df -Pk "$near" | awk 'NR == 2 { print $4 }'
part disk writable; [ ! -w "$near" ] || echo yes
part disk snapshot; [ ! -e "$root${SNAPSHOT_FILE}" ] || echo yes
part disk owner
case $user in
  '') stat -L -c %u:%g "$near" ;;
  *[!0-9]*) id -u -- "$user" >/dev/null; [ -n "$group" ] || group=$(id -g -- "$user"); echo "$user:$group" ;;
  *) [ -n "$group" ] || group=0; echo "$user:$group" ;;
esac
part disk program
if [ -z "$program" ]; then :
elif ! path=$(command -v "$program") || [ ! -x "$path" ]; then echo missing
elif [ "$(head -c 2 "$path")" = '#!' ]; then echo script
else "$path" --version || :; fi
text record "$root${RECORD_FILE}"
for file in "$root${RECORD_FOLDER}"/recovered-*.json; do text earlier "$file"; done`;

/** Inspects a member's data directory on its host, and also reads the version of etcd and the record of the last recovery. */
export async function readDisk(shell: HostShell, etcd: HostEtcd, signal: AbortSignal): Promise<HostDisk> {
  const { kind, words, user, group, image = '' } = etcd.service;
  const values = { data: etcd.dataDir, wal: etcd.walDir, user, group, program: kind === 'unit' ? words[0] : '' };
  const parts = await fetchParts(shell, READ, { values, signal });
  const fact = (name: string): string => parts('disk').get(name)?.trim() ?? '';
  const recordsOf = (part: string): HostRecord[] =>
    [...parts(part).values()].map((text) => parseRecord(text, shell.label));
  // A host may run several etcds. A record is about this one if it stopped this service, or lists one of this member's peer URLs.
  const isOwn = ({ stopFiles, members }: HostRecord): boolean =>
    stopFiles === undefined ||
    stopFiles.etcd === stopFileOf(shell, etcd.service) ||
    members.some(({ peerUrls }) => peerUrls.some((url) => etcd.peerUrls.includes(url)));
  // The section `record` has the host's last recovery, and `earlier` has the records that were kept for the host's other etcds.
  const [lastRecord] = recordsOf('record');
  const walHeaders = [...parts('log').values()].map((hex) => Buffer.from(hex.replaceAll(/\s/g, ''), 'hex'));
  return {
    identity: walHeaders.map(identityOfWal).find(Boolean),
    entries: fact('entries').split('\n'),
    usedBytes: Number(fact('used')) * 1024,
    freeBytes: Number(fact('free')) * 1024,
    stagedBytes: Number(fact('staged')) * 1024,
    isWritable: fact('writable') === 'yes',
    hasSnapshot: fact('snapshot') === 'yes',
    owner: fact('owner'),
    program: (['script', 'missing'] as const).find((one) => one === fact('program')) ?? 'binary',
    // Matches `etcd Version: 3.5.16` in the program's output, or the tag of an image such as `etcd:v3.5.16`.
    version: /: ?v?(3\.\d+\.\d+)/.exec(fact('program') || image)?.[1],
    ...(lastRecord === undefined || isOwn(lastRecord)
      ? { record: lastRecord }
      : { record: newestRecord(recordsOf('earlier').filter(isOwn)), otherToken: lastRecord.token }),
  };
}

/** Returns the file that exists while a recovery keeps a service stopped. */
export function stopFileOf({ root = '' }: HostShell, { kind, id }: HostService): string {
  return kind === 'pod'
    ? `${posix.dirname(id)}${PARKED}/${posix.basename(id)}`
    : `${root}/etc/systemd/system/${id}.d/${DISABLE_FILE}`;
}
