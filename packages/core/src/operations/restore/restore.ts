import { join } from 'node:path';
import { usersOf } from '../../repository/auth-state.ts';
import { mkdir, rm } from 'node:fs/promises';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { encodeRaftFiles, writeRaftFiles } from '../../formats/datadir/raft-files.ts';
import type { Provenance } from '../../formats/datadir/receipt.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import { withReadCache } from '../../repository/read-cache.ts';
import { checkDatabase, writeLastKeys, writeStoreBuckets } from './build-database.ts';
import { cloneOrCopy, syncFile } from '../../file-io/clone-file.ts';
import { blaming } from '../../base/damaged-object.ts';
import { appendToFull } from './append-to-full.ts';
import { describeDatabase, outcomeWarnings } from './history/database-outcome.ts';
import { forecastDatabase } from './history/forecast-database.ts';
import type { DatabaseOutcome } from './history/keep-history.ts';
import { planHistory } from './history/plan-history.ts';
import type { LeasePlan } from './lease-plan.ts';
import { MemberStages } from './member-stages.ts';
import { Phases } from './phases.ts';
import { restoreError } from './restore-error.ts';
import {
  settleOptions,
  type BuiltReport,
  type RestoreOptions,
  type RestoreReport,
  type RestoreSettings,
} from './restore-options.ts';
import { keyText } from '../../base/key-text.ts';
import { Warning } from '../../base/warnings.ts';
import { rewriteRows } from './rewrite-rows.ts';
import { bytesOfDeltas, type WrittenRows } from './written-rows.ts';

/**
 * Runs a restore plan, and writes data directories that etcd can start from. No etcd is needed, because the backed-up changes are appended
 * directly to the database file. Each directory appears only when it is complete and synced to disk, and a target that contains data is
 * refused. A restore needs about 100 MB of memory. If it drops history, it needs additional memory for each live key: the key's length plus
 * 60 bytes.
 *
 * @throws EtcdOpsError USAGE, TARGET_OCCUPIED, DISK_FAILED, CANCELLED, and the errors of the store. Throws DamagedObjectError if a backup
 * object is damaged. The caller should then plan again without that object, as `restorePlanned` does.
 */
export async function restore(given: RestoreOptions): Promise<RestoreReport> {
  const options = { ...given, store: withReadCache(given.store) };
  const settings = settleOptions(options);
  const phases = new Phases(options);
  let stages: MemberStages | undefined;
  try {
    stages = await MemberStages.prepare(settings.members, { request: options.receipt?.id, signal: options.signal });
    const { report, provenance } = await buildMembers(stages, options, settings, phases);
    // The receipt is written before the rename, so that a later process can finish the restore if this one is killed.
    const request = options.receipt && { id: options.receipt.id, result: options.receipt.resultOf(report) };
    await stages.sign({ ...request, provenance });
    await phases.run('publish', 0, () => stages!.publish());
    report.warnings.push(...(await stages.close()));
    return { ...report, phaseMs: phases.elapsedMs };
  } catch (error) {
    await stages?.discard();
    const roughForecast = { bytes: options.plan.expectedDbBytes };
    throw await restoreError(error, {
      dataDirs: options.dataDirs.map(({ dataDir }) => dataDir),
      signal: options.signal,
      forecast: () => forecastDatabase(options).catch(() => roughForecast),
    });
  }
}

/** Builds the database in the first member's staging directory, copies it to the other members, and assembles the report. */
async function buildMembers(
  stages: MemberStages,
  options: RestoreOptions,
  settings: RestoreSettings,
  phases: Phases,
): Promise<{ report: BuiltReport; provenance: Provenance }> {
  const { plan, signal } = options;
  const { full, deltas } = plan;
  const firstStage = stages.members[0]!;
  const built = await buildDatabase(firstStage, options, settings, phases);
  const { fetched, appended, leases, warnings, database, sourceMemberIds } = built;
  const databaseBytes = database.bytes;
  const { lower } = fetched;
  // Every member gets the same database. Only the WAL identifies the member.
  await phases.run('members', databaseBytes * (stages.members.length - 1), (onBytes) =>
    writeMembers(stages, settings, { signal, onBytes, databaseBytes }),
  );
  const hash = options.hashKv === true ? await hashOf(firstStage.databasePath, signal) : undefined;
  const report: BuiltReport = {
    cluster: plan.cluster,
    timeline: plan.timeline,
    revision: plan.revision,
    ...(plan.latestObservedMs === undefined ? {} : { latestObservedMs: plan.latestObservedMs }),
    compactRevision: settings.bumpedRevision ?? database.compactRevision,
    target: settings.target,
    clusterId: settings.membership.clusterId,
    members: stages.members.map(({ member, data, wal }) => ({
      name: member.name,
      id: member.id,
      dataDir: data.target,
      walDir: wal?.target ?? join(data.target, 'member', 'wal'),
    })),
    full: { key: full.key, method: fetched.method, cut: plan.cutFull },
    ...(lower === undefined ? {} : { lower }),
    deltas: deltas.length,
    rowsAppended: appended.rows,
    rowBytesAppended: appended.rowBytes,
    bytesFetched: full.manifest.storedBytes + bytesOfDeltas(options),
    databaseBytes,
    database,
    leases: { kept: leases.kept, fromDeltas: leases.fromDeltas, unknown: leases.unknown },
    users: usersOf(full.manifest),
    ...(hash === undefined ? {} : { hashKv: hash }),
    ...bumpOf(options, settings),
    warnings: [...plan.warnings, ...warnings],
  };
  const ids = { clusterId: report.clusterId.toString(16), sourceClusterId: full.manifest.clusterId, sourceMemberIds };
  const { timeline, revision } = plan;
  return { report, provenance: { ...ids, timeline, revision, startRevision: settings.bumpedRevision ?? revision } };
}

interface BuiltDatabase extends Pick<WrittenRows, 'fetched' | 'appended'> {
  leases: LeasePlan;
  warnings: Warning[];
  database: DatabaseOutcome;
  sourceMemberIds: string[];
}

async function buildDatabase(
  firstStage: MemberStages['members'][number],
  options: RestoreOptions,
  settings: RestoreSettings,
  phases: Phases,
): Promise<BuiltDatabase> {
  const path = firstStage.databasePath;
  const spoolDir = join(firstStage.data.content, 'spool');
  await mkdir(spoolDir, { mode: 0o700 });
  await using opened = new AsyncDisposableStack();

  // 1. Write the keys as of the planned revision, with as much revision history as the size limits allow.
  const history = await planHistory(options);
  const job = { options, settings, history, phases, path, spoolDir, opened };
  const written = await (history.isAppended ? appendToFull(job) : rewriteRows(job));
  const { writer, syncing, fetched, facts, appended, compaction } = written;

  // 2. Write the leases and the membership of the new cluster. Leases need a separate step, because they are not among the watched key
  //    changes.
  const { leases, warnings } = await phases.run('leases', 0, () =>
    blaming(options.plan.full.key, () => writeStoreBuckets(writer, facts, appended, options, settings)),
  );
  writeLastKeys(writer, options, settings, leases);

  // 3. Commit the database, read the file back to verify it, and sync it.
  const bytes = await phases.run('finish', 0, async () => {
    await writer.commitAsync({ sync: false });
    // Delete the temporary files before the sync, so that the unpacked full snapshot among them is never flushed to disk.
    await rm(spoolDir, { recursive: true });
    const compactRevision = compaction?.revision ?? facts.info.compactRevision;
    const fileBytes = checkDatabase({ path, lower: fetched.lower }, compactRevision, options, settings);
    await syncing?.finish();
    if (options.isDurable !== false) await syncFile(path);
    return fileBytes;
  });
  const database = describeDatabase(bytes, compaction, history.limits, options);
  const prefixes = options.onlyPrefix?.map(keyText);
  if (prefixes !== undefined) {
    // A restore of prefixes always rewrites the rows, so there is a compaction.
    warnings.push(new Warning('onlyPrefixes', { prefixes, count: compaction!.survivors.length }));
    const users = written.lockedUsers!.filter((user) => !Object.hasOwn(options.passwordHashes ?? {}, user));
    if (users.length > 0) warnings.push(new Warning('passwordsWithheld', { users }));
  }
  return {
    fetched,
    appended,
    leases,
    warnings: [...warnings, ...outcomeWarnings(database)],
    database,
    sourceMemberIds: facts.memberIds,
  };
}

/** Writes each member's raft files, and copies the first member's database to the others. */
async function writeMembers(
  stages: MemberStages,
  settings: RestoreSettings,
  options: { signal: AbortSignal | undefined; onBytes: (bytes: number) => void; databaseBytes: number },
): Promise<void> {
  const { membership, target, raftTerm: term } = settings;
  const source = stages.members[0]!.databasePath;
  for (const [position, { member, databasePath, snapDir, walDir }] of stages.members.entries()) {
    if (databasePath !== source) {
      await cloneOrCopy(source, databasePath, options.signal);
      await syncFile(databasePath);
    }
    await writeRaftFiles(encodeRaftFiles(membership, member.id, { confStateInWal: target !== '3.4', term }), {
      snapDir,
      walDir,
    });
    options.onBytes(position * options.databaseBytes);
    options.signal?.throwIfAborted();
  }
}

function bumpOf({ plan }: RestoreOptions, { bumpedRevision }: RestoreSettings): Pick<RestoreReport, 'bumped'> {
  if (bumpedRevision === undefined) return {};
  return { bumped: { by: bumpedRevision - plan.revision, revision: bumpedRevision } };
}

async function hashOf(path: string, signal: AbortSignal | undefined): Promise<NonNullable<RestoreReport['hashKv']>> {
  using file = BoltFile.open(path);
  return await hashKV(file, { signal });
}
