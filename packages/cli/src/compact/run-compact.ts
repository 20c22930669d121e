import { tmpdir } from 'node:os';
import { planCompaction, storeCompacted, type HistoryOptions } from '@etcd-ops/actions/compact';
import {
  completeHostFiles,
  EtcdOpsError,
  type FullManifest,
  makeScratch,
  readInventory,
  type RestorePlan,
  type Warning,
} from '@etcd-ops/core';
import { stateDirectory } from '@etcd-ops/daemon';
import { formatBytes, formatDuration, renderTable, terminalLanguage } from '@etcd-ops/texts';
import { identitiesOf, packingOf, type IdentityOptions, type PackingOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';
import { storeSpec } from '../store/store-spec.ts';
import { COMPACT_TEXTS } from './compact-texts.ts';
import { openGivenStore } from '../store/open-given-store.ts';

export interface CompactOptions extends RepositoryOptions, PackingOptions, IdentityOptions, HistoryOptions {
  tempDir?: string;
  output: 'table' | 'json';
  progress?: ProgressMode;
}

interface Compacted {
  key: string;
  manifest: FullManifest;
  base: string;
  deltas: number;
  rowsKept: number;
  rowsDropped: number;
  bytesBefore: number;
  durationMs: number;
  warnings: Warning[];
}

/**
 * Combines the newest full and its deltas into a new full, and prints the report.
 * @throws EtcdOpsError NO_BACKUP, NEWEST_NOT_RESTORABLE; NOTHING_TO_DO when the newest full is already at the head and compacted there;
 * REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE and USAGE for the revision to compact at; PROOF_FAILED when an object that it would be made
 * from is in doubt.
 */
export async function runCompact(options: CompactOptions): Promise<void> {
  const begin = performance.now();
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const store = await openGivenStore(storeSpec(options));
  const found = await readInventory(store, options.clusterName, { signal });
  // Even if nothing else is left to do: an earlier run may have failed after it stored its full.
  const all = (await completeHostFiles(store, found))
    ? await readInventory(store, options.clusterName, { signal })
    : found;
  const packing = await packingOf(options);
  const identities = await identitiesOf(options);
  const context = { store, inventory: all, identities, nowMs: Date.now(), signal };
  const { inventory, plan, compactAt } = await planCompaction(options, context);
  requireWork(plan, compactAt);
  await using directory = await makeScratch(scratchRoot(options));
  const scratch = directory.path;
  const progress = new ProgressLine(process.stderr, options.progress);
  try {
    const onProgress = (phase: string, done: number, total: number): void => progress.update(phase, done, total);
    const work = { store, inventory, plan, compactAt, identities, packing, scratch, signal, onProgress };
    const { plan: used, report, ...stored } = await storeCompacted(work);
    progress.clear();
    emit(
      {
        ...stored,
        base: used.full.key,
        deltas: used.deltas.length,
        rowsKept: report.rowsKept,
        rowsDropped: report.rowsDropped,
        bytesBefore: report.sourceBytes,
        durationMs: Math.round(performance.now() - begin),
        warnings: plan.warnings,
      },
      options.output,
    );
  } finally {
    progress.clear();
  }
}

/** Compacting again at the same revision would give the same rows. */
function requireWork({ full, deltas, revision, cluster }: RestorePlan, compactAt: number): void {
  if (deltas.length > 0 || full.revision !== revision || full.manifest.compactRevision < compactAt) return;
  throw new EtcdOpsError('NOTHING_TO_DO', {
    message: {
      en: `The newest full of ${cluster} is at revision ${revision}, its head, and compacted at ${compactAt} already: ${full.key}`,
      zh: `${cluster} 的最新全量备份已在最新的 revision ${revision}，且已压缩到 ${compactAt}：${full.key}`,
    },
  });
}

/** Next to the repositories, so that the new full can be renamed into place instead of copied. */
function scratchRoot(options: CompactOptions): string {
  const local = options.storageProvider.toLowerCase() === 'local';
  return options.tempDir ?? (local ? stateDirectory(options) : tmpdir());
}

function emit(compacted: Compacted, output: 'table' | 'json'): void {
  const { key, manifest, base, deltas, rowsKept, rowsDropped, bytesBefore, durationMs, warnings } = compacted;
  const { revision, compactRevision, timeline, storedBytes, plainBytes } = manifest;
  if (output === 'json') {
    const facts = { key, timeline, revision, compactRevision, storedBytes, plainBytes };
    return emitJson({ ...facts, base, deltas, rowsKept, rowsDropped, bytesBefore, durationMs, warnings });
  }
  const texts = COMPACT_TEXTS[terminalLanguage()];
  const rows = [
    [texts.rows.full, key],
    [texts.rows.revision, texts.revision(manifest)],
    [texts.rows.base, texts.base(base, deltas)],
    [texts.rows.rows, texts.kept(rowsKept, rowsDropped)],
    [texts.rows.database, texts.database(formatBytes(bytesBefore), formatBytes(plainBytes))],
    [texts.rows.stored, formatBytes(storedBytes)],
    [texts.rows.time, formatDuration(durationMs)],
    ...ownWarnings(warnings).map((warning) => [texts.rows.note, warning]),
  ];
  emitText(renderTable(texts.header, rows));
}
