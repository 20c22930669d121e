import { applyCutoff, resolveCutoff } from '@etcd-ops/actions/compact';
import { listBackups } from '@etcd-ops/actions/moment';
import type { DestinationSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  openLosses,
  orError,
  planCutoff,
  readInventory,
  readRecipients,
  replicate,
  restorableRanges,
  retentionPolicyOf,
  type Cutoff,
  type CutoffCollection,
  type Inventory,
  type ObjectStore,
  type Recipients,
  type RestoreTarget,
} from '@etcd-ops/core';
import { localDaemon } from '@etcd-ops/daemon';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import {
  formatReached,
  fullsAndDeltas,
  inEachLanguage,
  ownText,
  revisionOfTimeline,
  type LocalizedText,
} from '@etcd-ops/texts';
import { chooseEncryption, type EncryptionOptions } from '../store/choose-encryption.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { canAsk, confirm } from '../output/confirm.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { withProgress } from '../output/progress-line.ts';
import { openChosenStore } from '../store/chosen-store.ts';
import { growingBackups } from '../store/flush-captured.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { CapturedBy } from '../store/request-flush.ts';
import { fixedMoment, planElsewhere, resolveElsewhere, type Removal } from './cutoff-elsewhere.ts';
import { findOldDataLocations, oldDataLines, type OldDataLocation } from './old-data-locations.ts';
import { countObjects, describeRemoval, emitApplied, emitPlan } from './report-gc.ts';
import { ORPHAN_GRACE_MS } from './run-gc.ts';
import { resolvePoint } from './run-pin.ts';
import type { GcOptions } from './gc-flags.ts';

type BeforeOptions = GcOptions & EncryptionOptions & { capturedBy?: CapturedBy; offsite?: DestinationSpec };
type Removing = Removal & { store: ObjectStore; options: BeforeOptions; recipients: Recipients | undefined };
type Offsite = { spec: DestinationSpec; store: ObjectStore; planned: CutoffCollection };

/** A policy that removes nothing by itself, so that only the cutoff decides. It has no grace period. */
const CUTOFF_POLICY = { policy: 'KeepAlways', maxBackups: 1, graceMs: 0 } as const;

/**
 * Runs `etcd-ops gc plan|apply --before`: deletes all data from before a point in time, and then reports where such data remains.
 * @throws EtcdOpsError REMOVAL_INCOMPLETE after the report, if any backup still has such data; the errors of `resolveCutoff` and
 * `applyCutoff`.
 */
export async function runGcBefore(options: BeforeOptions, moment: string, action: 'plan' | 'apply'): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const { clusterName: cluster, output } = options;
  const target = await resolvePoint(moment, options);
  const store = await openChosenStore(options);
  // Upload all captured changes before deleting. Otherwise changes from before the cutoff could still be in NATS, and be uploaded after the
  // deletion.
  const backups = await listBackups(growingBackups(store, options, signal));
  const { inventory, identities } = backups;
  const isFlushed = backups.unstored === undefined;
  const cutoff = await resolveCutoff(backups, target, signal);
  // If a daemon is running and has uploaded everything, the backups reach the present.
  refuseTimeAfterBackups(inventory, target, isFlushed && (await isCapturing(options)));
  refuseDuringLoss(inventory);
  const spec = (await readStoredSpec(store, cluster))?.spec;
  const context = { store, cluster, cutoff, identities, signal, now: Date.now, options, spec };
  const planned = await planCutoff(cutoff, context);
  const offsite = await planOffsite(context, action);
  const scope = scopeFlags({ ...options, includeOffsite: options.includeOffsite || offsite !== undefined });
  const searchContext = { ...context, isFlushed, scope, includesOffsite: offsite !== undefined };
  const heading = describeCutoff(cutoff, planned, offsite?.planned);
  const reportContext = (locations: readonly OldDataLocation[]) => ({
    settings: CUTOFF_POLICY,
    output,
    before: {
      heading: ownText(heading),
      lines: oldDataLines(locations),
      document: {
        timeline: cutoff.timeline,
        revision: cutoff.revision,
        rewritten: { fulls: planned.rebuild.length, deltas: planned.trim.length },
        heldBy: locations.map(({ text, ...location }) => ({ ...location, message: text.en })),
        uncertainTo: cutoff.uncertainTo,
        includesOffsite: searchContext.includesOffsite,
        warnings: cutoff.warnings,
      },
    },
  });
  if (output !== 'json') sayWarnings(cutoff.warnings);
  if (action === 'plan') {
    return emitPlan(planned, reportContext(await findOldDataLocations(planned, { ...searchContext, isPreview: true })));
  }

  const plans = offsite === undefined ? [planned] : [planned, offsite.planned];
  // A backup that spans the cutoff is rewritten: `rebuild` lists the full snapshots, and `trim` the deltas.
  const isRewriting = plans.some(({ rebuild, trim }) => rebuild.length + trim.length > 0);
  const encryption = isRewriting ? await chooseEncryption(store, spec, options) : undefined;
  const removalContext = { ...context, recipients: encryption && (await readRecipients(encryption)) };
  if (isRewriting || plans.some(({ plan }) => plan.remove.length > 0)) {
    const removal = describeRemoval(planned, CUTOFF_POLICY);
    await confirm({
      what: inEachLanguage((language) => `${removal[language]} ${heading[language]}`.trim()),
      yes: options.yes,
    });
  }
  const { collection, report } = await applyInStore(cutoff, removalContext);
  // A failure in the off-site copy is thrown only after the report. The search plans again, to see what is really left.
  const offsiteFailure = offsite && (await orError(() => removeOffsite(offsite, removalContext)));
  const locations = await findOldDataLocations(await planCutoff(cutoff, context), {
    ...searchContext,
    isPreview: false,
  });
  emitApplied(collection, report, reportContext(locations));
  if (offsiteFailure !== undefined || locations.some(({ isBackup }) => isBackup)) {
    const retryFlags = ['--before', fixedMoment(cutoff), ...scope];
    throw new EtcdOpsError('REMOVAL_INCOMPLETE', {
      message: `Some backups of ${cluster} that are older than --before may still exist`,
      cause: offsiteFailure,
      remedy: (say) => ({
        en: `Resolve the items in the report above, and run ${say.command('gc', 'apply', ...retryFlags)}.`,
        zh: `请处理报告中列出的各项，再执行 ${say.command('gc', 'apply', ...retryFlags)}。`,
      }),
    });
  }
}

function scopeFlags({ destination, keepOffsite, includeOffsite }: GcOptions): string[] {
  if (destination !== undefined) return ['--destination', destination];
  if (keepOffsite) return ['--keep-offsite'];
  return includeOffsite ? ['--include-offsite'] : [];
}

/**
 * Plans the deletion in the off-site copy if the user requests it, with --include-offsite or at a prompt that mentions the copy. `--yes`
 * alone does not include the copy, so that no script deletes the last copy without naming it. An unreadable copy is
 * skipped, and reported afterwards.
 */
async function planOffsite(
  context: Removal & { options: BeforeOptions },
  action: 'plan' | 'apply',
): Promise<Offsite | undefined> {
  const { offsite: spec, destination, keepOffsite, includeOffsite, yes } = context.options;
  if (spec === undefined || destination !== undefined || keepOffsite) return undefined;
  const willAsk = action === 'apply' && canAsk({ yes });
  if (!includeOffsite && !willAsk) return undefined;
  const found = await orError(async () => {
    const store = await openGivenStore(spec.store);
    const planned = await planElsewhere(store, context);
    return planned && { spec, store, planned };
  });
  if (found === undefined || found instanceof EtcdOpsError) return undefined;
  // The prompt mentions the copy only if something would be deleted from it.
  return includeOffsite || found.planned.plan.remove.length > 0 ? found : undefined;
}

/**
 * Deletes the backups from before the cutoff of `gc --before` in the off-site store. The current backups are copied to that store
 * beforehand, for two reasons. First, the off-site store then has the newer backups that must remain after the deletion. Second, if the
 * off-site store holds backups from a different source, the copying fails before anything is deleted.
 */
async function removeOffsite({ spec, store }: Offsite, removalContext: Removing): Promise<void> {
  const { store: source, cluster, signal } = removalContext;
  const policy = retentionPolicyOf(spec.retention);
  await replicate({
    source,
    target: store,
    cluster,
    destination: spec.name,
    policy,
    identities: async () => removalContext.identities,
    signal,
  });
  refuseDuringLoss(await readInventory(store, cluster, { signal }));
  await applyInStore(await resolveElsewhere(store, removalContext), { ...removalContext, store });
}

function applyInStore(cutoff: Cutoff, { options, ...context }: Removing): ReturnType<typeof applyCutoff> {
  const { progress, tempDir: scratchRoot } = options;
  const collecting = {
    ...context,
    policy: retentionPolicyOf(CUTOFF_POLICY),
    orphanGraceMs: ORPHAN_GRACE_MS,
    scratchRoot,
  };
  return withProgress(progress, (onProgress) => applyCutoff(cutoff, { ...collecting, onProgress }));
}

function describeCutoff(
  { revision, timeline }: Cutoff,
  { rebuild, trim }: CutoffCollection,
  offsite: CutoffCollection | undefined,
): LocalizedText {
  const offsiteRemovals = offsite !== undefined && offsite.plan.remove.length > 0 && countObjects(offsite.plan.remove);
  const [state, count] = [revisionOfTimeline(revision, timeline), fullsAndDeltas(rebuild.length, trim.length)];
  const isRewriting = rebuild.length + trim.length > 0;
  return {
    en: `The oldest state that is kept is revision ${state.en}, with all its values.${isRewriting ? ` These backups are rewritten without older data: ${count.en}.` : ''}${offsiteRemovals ? `\nOlder backups are also deleted from the off-site copy: ${offsiteRemovals.en}.` : ''}`,
    zh: `保留的最早状态为 revision ${state.zh}，其中的所有值都会保留。${isRewriting ? `去除更早的数据后重写：${count.zh}。` : ''}${offsiteRemovals ? `\n异地副本中更早的备份也一并删除：${offsiteRemovals.zh}。` : ''}`,
  };
}

/** Returns whether a fleet is configured, or this host's daemon is running. */
async function isCapturing({ capturedBy: { nats, stateDir } = {} }: BeforeOptions): Promise<boolean> {
  return (nats ?? (stateDir && (await localDaemon(stateDir).catch(() => undefined)))) !== undefined;
}

/**
 * Refuses a --before time that is later than the end of the backups. The newest backup is always kept, so the data that the user wants to
 * erase could remain in that backup.
 */
function refuseTimeAfterBackups(inventory: Inventory, target: RestoreTarget, areBackupsCurrent: boolean): void {
  const endMs = areBackupsCurrent ? Date.now() : (restorableRanges(inventory).at(-1)?.toTimeMs ?? 0);
  if (target.kind !== 'time' || target.timeMs <= endMs) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The backups end at ${formatReached(endMs)}. Nothing is deleted, because the time of --before is later than that, so no backup would be left`,
      zh: `备份止于 ${formatReached(endMs)}。未删除任何内容，因为 --before 的时间晚于此，照此删除将不剩任何备份`,
    },
    remedy: (say) => ({
      en: `To keep only the newest state, pass --before latest. If that state still contains the data to erase, run ${say.command('backup')} first.`,
      zh: `若只保留最新状态，请给出 --before latest。若其中仍有必须删除的内容，请先执行 ${say.command('backup')}。`,
    }),
  });
}

/**
 * Refuses `gc --before` while there is an unresolved alarm that etcd has lost its data. `gc --before` rewrites a full snapshot, and the
 * rewritten snapshot would not show that etcd restarted empty. The alarm would then clear although the data is still lost.
 */
function refuseDuringLoss(inventory: Inventory): void {
  const [loss] = openLosses(inventory);
  if (loss === undefined) return;
  throw new EtcdOpsError('REMOVAL_INCOMPLETE', {
    message: {
      en: `etcd has lost the data of timeline ${loss.before.timeline}, so nothing is removed. The old backups may be the only copy of that data`,
      zh: `etcd 已丢失时间线 ${loss.before.timeline} 的数据，因此不删除任何内容。旧备份可能是这些数据仅存的副本`,
    },
    remedy: (say) => ({
      en: `Restore the data or accept the loss first. ${say.command('status')} shows how.`,
      zh: `请先按 ${say.command('status')} 的提示恢复数据或接受该丢失。`,
    }),
  });
}
