import { join } from 'node:path';
import { mkdir, open, rm } from 'node:fs/promises';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { encodeRaftFiles, writeRaftFiles } from '../../formats/datadir/raft-files.ts';
import { hashKV } from '../../formats/mvcc/hash-kv.ts';
import {
  checkDatabase,
  readFullFacts,
  writeLastKeys,
  writeRows,
  writeStoreBuckets,
  type FullFacts,
} from './build-database.ts';
import { cloneOrCopy, syncFile } from '../../base/file-copy/clone-file.ts';
import { SyncBehind } from '../../base/file-copy/sync-behind.ts';
import { blaming } from '../../base/damaged-object.ts';
import type { AppendedDeltas } from './append-deltas.ts';
import { beginFull } from './begin-full.ts';
import type { FetchedFull } from './fetch-full.ts';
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
import type { Warning } from '../../base/warnings.ts';

/**
 * Restores a plan into data directories that etcd can start from. Needs no etcd: appends rows to the database file. Each directory appears
 * complete and durable, or not at all; refuses a target that contains data. Memory is bounded (about 100 MB), whatever the size of the
 * database.
 *
 * @throws EtcdOpsError USAGE, TARGET_OCCUPIED, DISK_FAILED, CANCELLED, what the store throws, and DamagedObjectError naming an object that
 * must not be used: plan again without it (restoreAround does).
 */
export async function restore(options: RestoreOptions): Promise<RestoreReport> {
  const settings = settleOptions(options);
  const phases = new Phases(options);
  let stages: MemberStages | undefined;
  try {
    stages = await MemberStages.prepare(settings.members, { request: options.receipt?.id, signal: options.signal });
    const report = await buildMembers(stages, options, settings, phases);
    if (options.receipt !== undefined) {
      await stages.sign({ id: options.receipt.id, result: options.receipt.resultOf(report) });
    }
    await phases.run('publish', 0, () => stages!.publish());
    report.warnings.push(...(await stages.close()));
    return { ...report, phaseMs: phases.elapsedMs };
  } catch (error) {
    await stages?.discard();
    throw restoreError(error, options);
  }
}

async function buildMembers(
  stages: MemberStages,
  options: RestoreOptions,
  settings: RestoreSettings,
  phases: Phases,
): Promise<BuiltReport> {
  const { plan, signal } = options;
  const { full, deltas } = plan;
  const first = stages.members[0]!;
  const built = await buildDatabase(first, options, settings, phases);
  const { fetched, facts, appended, leases, warnings, databaseBytes } = built;
  const { lower } = fetched;
  // Every member gets the same database; only its raft log identifies it.
  await phases.run('members', databaseBytes * (stages.members.length - 1), (onBytes) =>
    writeMembers(stages, settings, { signal, onBytes, databaseBytes }),
  );
  const hash = options.hashKv === true ? await hashOf(first.databasePath, signal) : undefined;
  return {
    cluster: plan.cluster,
    timeline: plan.timeline,
    revision: plan.revision,
    ...(plan.latestObservedMs === undefined ? {} : { latestObservedMs: plan.latestObservedMs }),
    compactRevision: settings.bumpedRevision ?? facts.info.compactRevision,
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
    leases: { kept: leases.kept, fromDeltas: leases.fromDeltas, unknown: leases.unknown },
    ...(hash === undefined ? {} : { hashKv: hash }),
    ...bumpOf(options, settings),
    warnings: [...plan.warnings, ...warnings],
  };
}

interface BuiltDatabase {
  fetched: FetchedFull;
  facts: FullFacts;
  appended: AppendedDeltas;
  leases: LeasePlan;
  warnings: Warning[];
  databaseBytes: number;
}

async function buildDatabase(
  first: MemberStages['members'][number],
  options: RestoreOptions,
  settings: RestoreSettings,
  phases: Phases,
): Promise<BuiltDatabase> {
  const { plan, store, identities, signal } = options;
  const { full } = plan;
  const { verify, sha256, skipHashCheck } = settings;
  const { isDurable = true, isLayered } = options;
  const path = first.databasePath;
  const spoolDir = join(first.data.content, 'spool');
  await mkdir(spoolDir, { mode: 0o700 });

  // 1. The full becomes the database file: check its checksums, and remove etcd's trailing hash. The copy may go on during step 2.
  const { onBytes: onCopied, end: onWhole } = phases.begin('full', full.manifest.storedBytes);
  await using fetched = await beginFull({
    store,
    full,
    path,
    verify,
    sha256,
    skipHashCheck,
    identities,
    signal,
    isDurable,
    isLayered,
    onBytes: onCopied,
    onWhole,
  });
  await using synced = isDurable ? await open(path, 'r+') : undefined;
  await using syncing = synced && new SyncBehind(synced);
  const { lower, pages } = fetched;
  if (lower !== undefined && !plan.cutFull) options.onLower?.(lower);
  const facts = await readFullFacts(path, options, pages);

  // 2. Remove rows above the requested revision, or append the deltas' rows at the right edge of the bucket `key`.
  using writer = await blaming(full.key, async () => BoltWriter.open(path, { writeBehind: true, lower: pages }));
  const appended = await phases.run('rows', bytesOfDeltas(options), (onBytes) =>
    writeRows(writer, facts, options, { settings, spoolDir, onBytes, syncing }),
  );
  await fetched.finish();

  // 3. Write the leases, which watches do not report, and the membership of the new cluster.
  const { leases, warnings } = await phases.run('leases', 0, () =>
    blaming(full.key, () => writeStoreBuckets(writer, facts, appended, options, settings)),
  );
  writeLastKeys(writer, options, settings, leases);

  // 4. The new root becomes valid. Read the file back and sync it.
  const databaseBytes = await phases.run('finish', 0, async () => {
    await writer.commitAsync({ sync: false });
    const bytes = checkDatabase({ path, lower }, facts, options, settings);
    await syncing?.finish();
    if (isDurable) await syncFile(path);
    await rm(spoolDir, { recursive: true });
    return bytes;
  });
  return { fetched, facts, appended, leases, warnings, databaseBytes };
}

function bytesOfDeltas({ plan }: RestoreOptions): number {
  return plan.deltas.reduce((sum, { bytes }) => sum + bytes, 0);
}

async function writeMembers(
  stages: MemberStages,
  settings: RestoreSettings,
  options: { signal: AbortSignal | undefined; onBytes: (bytes: number) => void; databaseBytes: number },
): Promise<void> {
  const { membership, target } = settings;
  const source = stages.members[0]!.databasePath;
  for (const [position, { member, databasePath, snapDir, walDir }] of stages.members.entries()) {
    if (databasePath !== source) {
      await cloneOrCopy(source, databasePath, options.signal);
      await syncFile(databasePath);
    }
    await writeRaftFiles(encodeRaftFiles(membership, member.id, { confStateInWal: target !== '3.4' }), {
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
