import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  computeMembership,
  isEtcdOpsError,
  newWarnings,
  orError,
  RECEIPT_NAME,
  targetOfVersion,
  RESTORED_TERM,
} from '@etcd-ops/core';
import { warningTexts, type LocalizedText } from '@etcd-ops/texts';
import { AdvisedError } from '@etcd-ops/health/members';
import { previousClusterId } from '@etcd-ops/health/recovery';
import { chooseNewestState } from '../recover/choose-state.ts';
import { applyClusterRestore } from '../restore/apply-restore.ts';
import { describeRestore } from '../restore/describe-restore.ts';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import { planBump } from '../restore/revision-bump.ts';
import type { BuiltData } from './copy-data.ts';
import { localShell, runScript } from './host-shell.ts';
import type { HostsContext } from './hosts-request.ts';
import type { MemberHost } from './member-host.ts';
import type { RebuildPlan } from './plan-rebuild.ts';

/** Returns the local folder that holds the copy of a host's old data directory. */
export function copyOf(host: MemberHost, { hosts }: RebuildPlan, scratch: string): string {
  return join(scratch, `${hosts.indexOf(host)}.disk`);
}

/**
 * Builds the database that all members receive in a recovery, in the local directory `scratch`. The database is normally built from the
 * backups. To recover a lost quorum or to revert an earlier recovery, it can instead be built from a member's data directory (a "disk").
 * The newest usable directory is then chosen. The revision is bumped to `raisedTo`, which is higher than any revision that clients may have
 * seen.
 */
export async function buildData(
  plan: RebuildPlan,
  scratch: string,
  context: HostsContext,
): Promise<BuiltData & { state: { timeline: number; revision: number }; raisedTo: number }> {
  const {
    record: { members, token, action, undoes },
    hosts,
    known: { inventory },
    site,
    liveRevision = 0,
  } = plan;
  const { signal, onRestoreProgress: onProgress } = context;
  await using opened = new AsyncDisposableStack();
  const mayUseDisks = action === 'quorum' || undoes !== undefined;
  const restore = (mayUseDisks ? await planNewestDisk(plan, scratch, opened, context) : undefined) ?? plan.restore!;
  const { timeline, revision } = restore.plan;
  // Clients may have seen the restored revision, the running cluster's revision, or the bumped revision of an earlier recovery.
  const highestSeen = Math.max(liveRevision, site.record?.raisedTo ?? 0);
  const safe = planBump({ ...restore, changes: { safeBump: true }, captured: inventory, highestSeen }, Date.now());
  const raisedTo = Math.max(safe.bumped!.revision, restore.bumped?.revision ?? 0);
  // During an etcd upgrade, the cluster version is the lowest version among the members.
  const [target] = hosts.flatMap(({ disk }) => targetOfVersion(disk.version ?? '') ?? []).toSorted();
  const dataDir = join(scratch, 'new');
  const report = await applyClusterRestore(
    {
      ...restore,
      wanted: { ...restore.wanted, target },
      changes: { ...restore.changes, safeBump: false, bumpRevision: raisedTo - revision },
    },
    {
      dataDirs: [{ member: members[0]!.name, dataDir }],
      initialCluster: members,
      token,
      // The token is new, and the progress record on the hosts identifies the cluster by it.
      membership: computeMembership(members, token),
      // The new cluster token gives the cluster a new id, so the raft term can start over.
      raftTerm: RESTORED_TERM,
      // This local file needs no fsync, because each host syncs the copy that it receives.
      isDurable: false,
      receipt: { id: token, resultOf: describeRestore },
    },
    { signal, onProgress },
  );
  for (const warning of newWarnings(report.warnings, plan.warnings)) {
    plan.warnings.push(warning);
    await context.onProgress({ kind: 'note', text: warningTexts(warning) });
  }
  const database = join(dataDir, 'member', 'snap', 'db');
  const checksum = (await runScript(localShell(), 'cksum <"$database"', { values: { database }, signal })).trim();
  const receipt = await readFile(join(dataDir, 'member', RECEIPT_NAME), 'utf8');
  return {
    database,
    bytes: report.databaseBytes,
    checksum,
    receipt,
    target: report.target,
    state: { timeline, revision },
    raisedTo,
  };
}

/** Plans a restore of the newest state among the copied data directories and the backups. Returns undefined if no copy can be used. */
async function planNewestDisk(
  plan: RebuildPlan,
  scratch: string,
  opened: AsyncDisposableStack,
  context: HostsContext,
): Promise<PlannedRestore | undefined> {
  const { request, hosts, known, restore, record } = plan;
  const { fromDataDirs = [] } = request;
  const copies = hosts.map((host) => copyOf(host, plan, scratch)).filter((path) => existsSync(path));
  if (restore !== undefined && copies.length + fromDataDirs.length === 0) return undefined;
  const search = {
    // A `named` directory must be usable, and breaks a tie if neither a majority nor the backups show which directory is right. A `usual`
    // one is optional. If there are no backups, or no --from-data-dir is given, all directories count as named.
    ...(fromDataDirs.length === 0 || restore === undefined
      ? { named: [...copies, ...fromDataDirs], usual: [] }
      : { named: fromDataDirs, usual: copies }),
    // When an earlier recovery is being reverted, the backups are ignored. The newest backups were taken after that recovery, so they would
    // contradict the data directories from before it.
    backups: record.undoes === undefined ? (known.backups as RestoreBackups) : undefined,
    timeline: restore?.plan.timeline,
    ofBackups: restore,
    wanted: request.wanted,
    newest: restore && {
      revision: restore.plan.revision,
      users: restore.plan.full.manifest,
      clusterId: previousClusterId(record),
    },
  };
  // Messages must show the directory on the host, instead of the path of its local copy.
  const onHosts = (text: string): string =>
    hosts.reduce(
      (all, host) => all.replaceAll(copyOf(host, plan, scratch), () => `${host.name}:${host.dataDir}`),
      text,
    );
  const withHostPaths = ({ en, zh }: LocalizedText): LocalizedText => ({ en: onHosts(en), zh: onHosts(zh) });
  const choice = await orError(() => chooseNewestState(search, opened, context));
  if (isEtcdOpsError(choice)) {
    if (!(choice instanceof AdvisedError)) throw choice;
    const message = withHostPaths(choice.details.message);
    // If no directory is usable, fall back to the backups, unless there are none or the user has named a directory.
    if (choice.code !== 'DATA_DIR_BROKEN' || restore === undefined || fromDataDirs.length > 0) {
      throw new AdvisedError(choice.code, { ...choice.details, message });
    }
    await context.onProgress({ kind: 'note', text: message });
    return undefined;
  }
  // Show the notes that explain which data directory was chosen. The last note compares that directory with the backups. It is omitted when
  // an earlier recovery is being reverted, because the backups are not used then.
  // `slice(0, undefined)` keeps all notes.
  for (const note of choice.notes.slice(0, record.undoes && -1)) {
    await context.onProgress({ kind: 'note', text: withHostPaths(note) });
  }
  return choice.restore;
}
