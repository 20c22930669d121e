import { applyCompaction, planCompaction, type CompactResult } from '@etcd-ops/actions/compact';
import { completeHostFiles, paced, readInventory, type Warning } from '@etcd-ops/core';
import { formatBytes, formatDuration, renderTable, terminalLanguage } from '@etcd-ops/texts';
import { identitiesOf } from '../options/packing-options.ts';
import { choosePacking } from '../store/choose-packing.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { withProgress } from '../output/progress-line.ts';
import { storeSpec } from '../store/store-spec.ts';
import { COMPACT_TEXTS } from './compact-texts.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import type { CompactOptions } from './compact-flags.ts';

/**
 * Combines the newest chain into a new full snapshot, and prints the report.
 * @throws EtcdOpsError NO_BACKUP, NEWEST_NOT_RESTORABLE; NOTHING_TO_DO if the newest full snapshot is already compacted at the newest
 * revision; REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE or USAGE if the revision to compact at is invalid; PROOF_FAILED if one of the
 * input backups has failed a verification.
 */
export async function runCompact(options: CompactOptions): Promise<void> {
  const startedMs = performance.now();
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const store = await openGivenStore(storeSpec(options));
  const initialInventory = await readInventory(store, options.clusterName, { signal });
  // An earlier run may have uploaded its full snapshot, and then failed to copy the host files (such as certificates) next to it. Copy
  // those missing host files first.
  const inventory = (await completeHostFiles(store, initialInventory))
    ? await readInventory(store, options.clusterName, { signal })
    : initialInventory;
  const packing = await choosePacking(store, options);
  const identities = await identitiesOf(options);
  const context = { store, inventory, identities, nowMs: Date.now(), signal };
  const planned = await planCompaction(options, context);
  const result = await withProgress(options.progress, (onProgress) =>
    paced(() => applyCompaction(planned, { ...context, packing, scratchRoot: options.tempDir, startedMs, onProgress })),
  );
  if (options.output === 'json') emitJson(result);
  else emitTable(result, planned.plan.warnings);
}

function emitTable(result: CompactResult, warnings: readonly Warning[]): void {
  const { key, base, deltas, rowsKept, rowsDropped, bytesBefore, durationMs, storedBytes, plainBytes } = result;
  const texts = COMPACT_TEXTS[terminalLanguage()];
  const rows = [
    [texts.rows.full, key],
    [texts.rows.revision, texts.revision(result)],
    [texts.rows.base, texts.base(base, deltas)],
    [texts.rows.rows, texts.kept(rowsKept, rowsDropped)],
    [texts.rows.database, texts.database(formatBytes(bytesBefore), formatBytes(plainBytes))],
    [texts.rows.stored, formatBytes(storedBytes)],
    [texts.rows.time, formatDuration(durationMs)],
    ...ownWarnings(warnings).map((warning) => [texts.rows.note, warning]),
  ];
  emitText(renderTable(texts.header, rows));
}
