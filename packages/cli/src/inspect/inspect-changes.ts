import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readStreamFiles, STREAMS_FOLDER } from '@etcd-ops/bus';
import { EtcdOpsError, scanKeyValue } from '@etcd-ops/core';
import type { CapturedChange, InspectContext, Inspection, RevisionRange } from './inspection.ts';

/** Further damage is not listed, so that it does not bury the changes. */
const DAMAGES_MAX = 100;

/** Recognises a directory that a daemon has set aside. A copy may have any name, and a damaged directory may have any content. */
export function isSetAside(path: string): boolean {
  return basename(path).startsWith('jetstream.set-aside-') || existsSync(join(path, STREAMS_FOLDER));
}

/** Checks and counts the changes in a set-aside directory. They are read again for printing, because they may not fit in memory. */
export async function inspectChanges(path: string, { signal }: InspectContext): Promise<Inspection> {
  const facts = { puts: 0, deletions: 0, ranges: [] as RevisionRange[] };
  const damages: EtcdOpsError[] = [];
  for await (const found of readUntilAborted(path, signal)) {
    if (found instanceof EtcdOpsError) {
      if (damages.length < DAMAGES_MAX) damages.push(found);
      continue;
    }
    const { cluster, event } = found;
    const { rows, timeline } = event;
    if (rows === undefined || rows.rowCount === 0) continue;
    for (let row = 0; row < rows.rowCount; row++) facts[rows.isTombstone(row) ? 'deletions' : 'puts']++;
    const [firstRevision, lastRevision] = [rows.main(0), rows.main(rows.rowCount - 1)];
    const range = facts.ranges.at(-1);
    // Extend the last range if these rows continue it.
    if (range?.cluster === cluster && range.timeline === timeline && range.lastRevision + 1 === firstRevision) {
      range.lastRevision = lastRevision;
    } else facts.ranges.push({ cluster, timeline, firstRevision, lastRevision });
  }
  return { kind: 'set-aside changes', facts, warnings: [], damages, changes: readChanges(path) };
}

async function* readUntilAborted(path: string, signal: AbortSignal): ReturnType<typeof readStreamFiles> {
  for await (const found of readStreamFiles(path)) {
    if (signal.aborted) throw new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled' });
    yield found;
  }
}

async function* readChanges(path: string): AsyncGenerator<CapturedChange> {
  for await (const found of readStreamFiles(path)) {
    if (found instanceof EtcdOpsError) continue;
    const { rows, timeline, observedMs } = found.event;
    if (rows === undefined) continue;
    for (let row = 0; row < rows.rowCount; row++) {
      const pair = scanKeyValue(rows.value(row));
      const put = rows.isTombstone(row) ? undefined : pair;
      yield { cluster: found.cluster, timeline, revision: rows.main(row), observedMs, key: pair.key, put };
    }
  }
}
