import { tmpdir } from 'node:os';
import { applyCutoff } from '@etcd-ops/actions/compact';
import {
  EtcdOpsError,
  openLosses,
  planCutoff,
  readInventory,
  readRecipients,
  resolveCutoff,
  restorableRanges,
  retentionPolicyOf,
  type Cutoff,
  type CutoffCollection,
  type Inventory,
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
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { withProgress } from '../output/progress-line.ts';
import { openChosenStore } from '../store/chosen-store.ts';
import { flushCaptured } from '../store/flush-captured.ts';
import type { CapturedBy } from '../store/request-flush.ts';
import { findHolders, holderLines, type Holder } from './data-holders.ts';
import { describeRemoval, emitApplied, emitPlan } from './report-gc.ts';
import { ORPHAN_GRACE_MS } from './run-gc.ts';
import { resolvePoint } from './run-pin.ts';
import type { GcOptions } from './gc-flags.ts';

type BeforeOptions = GcOptions & EncryptionOptions & { capturedBy?: CapturedBy };

const SETTINGS = { policy: 'KeepAlways', maxBackups: 1, graceMs: 0 } as const;

/**
 * Runs `etcd-ops gc plan|apply --before`: removes all data from before a moment, and then looks what still holds it.
 * @throws EtcdOpsError REMOVAL_INCOMPLETE after the report, if any backup still does; as `resolveCutoff` and `applyCutoff`.
 */
export async function runGcBefore(options: BeforeOptions, moment: string, action: 'plan' | 'apply'): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const { clusterName: cluster, output, tempDir: scratchRoot = tmpdir() } = options;
  const target = await resolvePoint(moment, options);
  const [store, identities] = [await openChosenStore(options), await identitiesOf(options)];
  // Older changes that still wait in NATS would be stored after the removal.
  const isFlushed = (await flushCaptured(options, { signal })) === undefined;
  const inventory = await readInventory(store, cluster, { signal });
  const cutoff = await resolveCutoff(store, inventory, target, { identities, signal });
  requireReached(inventory, target, isFlushed && (await isCapturing(options)));
  refuseDuringLoss(inventory);
  const context = { store, cluster, identities, signal, now: Date.now };
  const planned = await planCutoff(cutoff, context);
  const spec = (await readStoredSpec(store, cluster))?.spec;
  const looking = { ...context, cutoff, options, spec, isFlushed };
  const rewritten = { fulls: planned.rebuild.length, deltas: planned.trim.length };
  const heading = describeCutoff(cutoff, planned);
  const reportOf = (holders: readonly Holder[]) => ({
    settings: SETTINGS,
    output,
    before: {
      heading: ownText(heading),
      lines: holderLines(holders),
      document: {
        timeline: cutoff.timeline,
        revision: cutoff.revision,
        rewritten,
        heldBy: holders.map(({ text, ...holder }) => ({ ...holder, message: text.en })),
      },
    },
  });
  if (action === 'plan') {
    return emitPlan(planned, reportOf(await findHolders(planned, { ...looking, isPreview: true })));
  }

  const isRewriting = rewritten.fulls + rewritten.deltas > 0;
  const encryption = isRewriting ? await chooseEncryption(store, spec, options) : undefined;
  const recipients = encryption && (await readRecipients(encryption));
  if (isRewriting || planned.plan.remove.length > 0) {
    const removal = describeRemoval(planned, SETTINGS);
    await confirm({
      what: inEachLanguage((language) => `${heading[language]} ${removal[language]}`),
      yes: options.yes,
    });
  }
  const collecting = { ...context, policy: retentionPolicyOf(SETTINGS), orphanGraceMs: ORPHAN_GRACE_MS };
  const { collection, report } = await withProgress(options.progress, (onProgress) =>
    applyCutoff(cutoff, { ...collecting, recipients, scratchRoot, onProgress }),
  );
  const holders = await findHolders(await planCutoff(cutoff, context), { ...looking, isPreview: false });
  emitApplied(collection, report, reportOf(holders));
  if (holders.some(({ isBackup }) => isBackup)) {
    throw new EtcdOpsError('REMOVAL_INCOMPLETE', {
      message: `Not all backups of ${cluster} from before the moment are known to be gone`,
    });
  }
}

function describeCutoff({ revision, timeline }: Cutoff, { rebuild, trim }: CutoffCollection): LocalizedText {
  const [state, count] = [revisionOfTimeline(revision, timeline), fullsAndDeltas(rebuild.length, trim.length)];
  const isRewriting = rebuild.length + trim.length > 0;
  return {
    en: `The moment is revision ${state.en}. It stays, with all values that it has.${isRewriting ? ` Written again without older data: ${count.en}.` : ''}`,
    zh: `该时刻为 revision ${state.zh}，其状态及其中的所有值都会保留。${isRewriting ? `去除更早的数据后重写：${count.zh}。` : ''}`,
  };
}

async function isCapturing({ capturedBy: { nats, stateDir } = {} }: BeforeOptions): Promise<boolean> {
  return (nats ?? (stateDir && (await localDaemon(stateDir).catch(() => undefined)))) !== undefined;
}

/** The newest backup would stand in for a later time, although it may have the very value that was deleted since. */
function requireReached(inventory: Inventory, target: RestoreTarget, isCurrent: boolean): void {
  const endMs = isCurrent ? Date.now() : (restorableRanges(inventory).at(-1)?.toTimeMs ?? 0);
  if (target.kind !== 'time' || target.timeMs <= endMs) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The backups end at ${formatReached(endMs)}, so none would be left`,
      zh: `备份止于 ${formatReached(endMs)}，删除后将不剩任何备份`,
    },
    remedy: (say) => ({
      en: `Give --before latest to keep only the newest state. If that still has what must go, run ${say.command('backup')} first.`,
      zh: `若只保留最新状态，请给出 --before latest。若其中仍有必须删除的内容，请先执行 ${say.command('backup')}。`,
    }),
  });
}

/** A rewritten full no longer shows that etcd came back empty, so the alarm would end unnoticed. */
function refuseDuringLoss(inventory: Inventory): void {
  const [loss] = openLosses(inventory);
  if (loss === undefined) return;
  throw new EtcdOpsError('REMOVAL_INCOMPLETE', {
    message: {
      en: `etcd has lost the data of timeline ${loss.before.timeline}, so nothing is removed`,
      zh: `etcd 已丢失时间线 ${loss.before.timeline} 的数据，因此不删除任何内容`,
    },
    remedy: (say) => ({
      en: `Restore it or accept the loss first, as ${say.command('status')} shows.`,
      zh: `请先按 ${say.command('status')} 的提示恢复数据或接受该丢失。`,
    }),
  });
}
