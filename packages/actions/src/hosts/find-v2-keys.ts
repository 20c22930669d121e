import { isEtcdOpsError, makeDirectories, makeScratch, orError, readV2Keys, type Warning } from '@etcd-ops/core';
import { fetchV2Names } from '../recover/v2-keys.ts';
import { v2NamesOf, v2Warning } from '../restore/applications/v2-warning.ts';
import { currentFolders, fetchData, keptFolders } from './copy-data.ts';
import type { HostSite } from './host-site.ts';
import type { HostsContext } from './hosts-request.ts';
import type { MemberHost } from './member-host.ts';

export interface V2Finding {
  host: MemberHost;
  /** The first few top-level v2 keys. Empty if the v2 API is enabled, but its keys could not be read. */
  names: string[];
  /** Set if the v2 keys are in the directory `member.lost-<keptAs>`. That directory holds the old data that `recover undo` puts back. */
  keptAs: string | undefined;
}

/**
 * Looks for keys of etcd's v2 API, which a recovery would lose because snapshots do not contain them. It queries the members that serve the
 * v2 API, and reads the raft log of members that do not respond. If `keptAs` is given, it identifies an earlier recovery. The search then
 * covers the old data that the earlier recovery moved aside, instead of the current data.
 */
export async function findV2Keys(
  site: HostSite,
  context: HostsContext,
  keptAs?: string,
): Promise<V2Finding | undefined> {
  const folder = keptAs === undefined ? 'member' : `member.lost-${keptAs}`;
  // A host whose keys cannot be read is reported only if no other host shows keys.
  let unreadable: V2Finding | undefined;
  for (const host of site.hosts) {
    // etcd accepts `1`, `t` and `true` as true.
    const isV2Enabled = /^[1t]/i.test(host.etcd.flags.get('enable-v2') ?? '');
    if (!isV2Enabled || !host.disk.entries.includes(folder)) continue;
    const served =
      host.running && keptAs === undefined ? await fetchV2Names(site.accessTo([host]).endpoints[0]!) : undefined;
    const names = served ?? (await orError(() => readFromDisk(host, keptAs, context)));
    if (isEtcdOpsError(names, 'CANCELLED')) throw names;
    if (!Array.isArray(names)) unreadable = { host, names: [], keptAs };
    else if (names.length > 0) return { host, names, keptAs };
  }
  return unreadable;
}

async function readFromDisk(
  host: MemberHost,
  keptAs: string | undefined,
  { signal, tempDir }: HostsContext,
): Promise<string[]> {
  await using scratch = await makeScratch(tempDir);
  // Create the `snap` directory. Copying the member's files does not create it if the member is new and has no raft snapshot yet.
  await makeDirectories(`${scratch.path}/member/snap`, 0o700);
  const folders = keptAs === undefined ? currentFolders(host) : keptFolders(host, keptAs);
  await fetchData(host, scratch.path, { signal, onBytes() {} }, { ...folders, isLogOnly: true });
  return v2NamesOf(await readV2Keys({ dataDir: scratch.path, signal }));
}

/**
 * Returns a warning that explains how to save the v2 keys. The warning refers to the data directory or, if `keptAs` is given, to the
 * directory to which a recovery has moved the old data.
 */
export function warningOfFinding({ host, names }: V2Finding, keptAs: string | undefined): Warning {
  // The WAL directory is named in the warning only if it is separate (`logDir`).
  const { member, wal } = keptAs === undefined ? { member: host.dataDir, wal: host.logDir } : keptFolders(host, keptAs);
  return v2Warning(names, { host: host.shell.label, dataDir: member, walDir: host.logDir && wal });
}
