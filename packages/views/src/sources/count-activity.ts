import {
  loadKubernetes,
  openStoredDelta,
  scanKeyValue,
  TOMBSTONE_KEY_BYTES,
  keyText,
  type Identities,
  type Inventory,
  type ObjectStore,
  OPENSHIFT_PREFIXES,
  REGISTRY_PREFIX,
} from '@etcd-ops/core';
import type { Activity, ActivityQuery } from '@etcd-ops/http-api';

type DeltaEntry = Inventory['timelines'][number]['deltas'][number];

/**
 * Above this size, deltas are counted by the revisions in their names and not read, so that a long time span does not fetch a day of
 * changes.
 */
const READ_BYTES_MAX = 32 * 1024 * 1024;
/** Minimum number of deletions in one step that is reported as a burst. */
const BURST_DELETES_MIN = 10;
const BURST_FACTOR = 8;
const BURSTS_MAX = 5;
/** A deleted namespace takes some keys without one along, such as the addresses of its services, and events expire meanwhile. */
const NAMESPACE_SHARE_MIN = 0.75;

interface Step {
  writes: number;
  deletes: number;
  /** First deletion in the step. */
  first: { revision: number; timeMs: number } | undefined;
  lastMs: number;
  /** Common prefix of its deleted keys. */
  under: Buffer | undefined;
  /** Numbers of deleted objects by namespace; '' for other keys. */
  namespaces: Map<string, number>;
}

interface Source {
  store: ObjectStore;
  identities: Identities | undefined;
  namespaceOf: (key: Buffer) => string;
}

/** Counts puts and deletions by time, from the deltas of the newest timeline with deltas in the time span. */
export async function countActivity(
  inventory: Inventory,
  { from, to, steps: count }: ActivityQuery,
  reading: Omit<Source, 'namespaceOf'>,
): Promise<Activity> {
  const { locateIn } = await loadKubernetes();
  const namespaceOf = (key: Buffer): string => {
    const location = locateIn(key.toString('latin1'), [REGISTRY_PREFIX, ...OPENSHIFT_PREFIXES]);
    return (location?.kind === 'Namespace' ? location.name : location?.namespace) ?? '';
  };
  const source = { ...reading, namespaceOf };
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const steps = Array.from({ length: count }, (): Step => ({
    writes: 0,
    deletes: 0,
    lastMs: 0,
    first: undefined,
    under: undefined,
    namespaces: new Map(),
  }));
  const stepAt = (timeMs: number): Step | undefined =>
    timeMs < fromMs ? undefined : steps[Math.floor(((timeMs - fromMs) / (toMs - fromMs)) * count)];
  const timeline = inventory.timelines.findLast(({ deltas }) => spanned(deltas, fromMs, toMs).length > 0);
  const deltas = spanned(timeline?.deltas ?? [], fromMs, toMs);
  const isEstimated = deltas.reduce((sum, { bytes }) => sum + bytes, 0) > READ_BYTES_MAX;
  for (const delta of deltas) {
    if (isEstimated) {
      const step = stepAt(delta.lastObservedMs);
      if (step !== undefined) step.writes += delta.last - delta.first + 1;
    } else await countDelta(delta, stepAt, source);
  }
  return {
    from,
    to,
    isEstimated,
    writes: steps.map(({ writes }) => writes),
    deletes: steps.map(({ deletes }) => deletes),
    bursts: burstsOf(steps, timeline?.timeline ?? 0),
  };
}

/** Returns the deltas of the time span and the next one, which may begin in it. */
function spanned(deltas: readonly DeltaEntry[], fromMs: number, toMs: number): DeltaEntry[] {
  const after = deltas.findIndex(({ lastObservedMs }) => lastObservedMs > toMs);
  return deltas.slice(0, after === -1 ? undefined : after + 1).filter(({ lastObservedMs }) => lastObservedMs >= fromMs);
}

async function countDelta(
  delta: DeltaEntry,
  stepAt: (timeMs: number) => Step | undefined,
  { store, identities, namespaceOf }: Source,
): Promise<void> {
  const reader = await openStoredDelta(store, delta, { identities });
  const times = await reader.times();
  let next = 0;
  for await (const block of reader.rowBlocks({})) {
    for (let row = 0; row < block.offsets.length - 1; row++) {
      const revision = block.main(row);
      while (next < times.length - 1 && times[next]!.revision < revision) next++;
      const timeMs = times[next]?.observedMs ?? delta.lastObservedMs;
      const step = stepAt(timeMs);
      if (step === undefined) continue;
      if (!block.isTombstone(row)) {
        step.writes++;
        continue;
      }
      const start = block.offsets[row]! + TOMBSTONE_KEY_BYTES;
      const key = Buffer.from(scanKeyValue(block.data.subarray(start, block.offsets[row + 1])).key);
      addCount(step.namespaces, namespaceOf(key), 1);
      addDelete(step, { key, revision, timeMs });
    }
  }
}

function addDelete(step: Step, { key, revision, timeMs }: { key: Buffer; revision: number; timeMs: number }): void {
  step.deletes++;
  step.first ??= { revision, timeMs };
  step.lastMs = timeMs;
  step.under = step.under === undefined ? key : step.under.subarray(0, commonLength(step.under, key));
}

function addCount(counts: Map<string, number>, name: string, count: number): void {
  counts.set(name, (counts.get(name) ?? 0) + count);
}

/** Returns the namespace that most of the deleted keys belonged to, if there is one. */
export function mainNamespace(deletes: ReadonlyMap<string, number>): string | undefined {
  const least = [...deletes.values()].reduce((sum, count) => sum + count, 0) * NAMESPACE_SHARE_MIN;
  return [...deletes].find(([namespace, count]) => namespace !== '' && count >= least)?.[0];
}

function commonLength(left: Buffer, right: Buffer): number {
  let length = 0;
  while (length < left.length && length < right.length && left[length] === right[length]) length++;
  return length;
}

/** Finds steps with far more deletions than usual. Adjacent ones are one burst. */
function burstsOf(steps: readonly Step[], timeline: number): Activity['bursts'] {
  const usual = steps.map(({ deletes }) => deletes).toSorted((left, right) => left - right)[steps.length >> 1] ?? 0;
  const least = Math.max(BURST_DELETES_MIN, usual * BURST_FACTOR);
  const found: Step[] = [];
  for (const [index, step] of steps.entries()) {
    if (step.deletes < least) continue;
    const last = found.at(-1);
    if (last === undefined || last.lastMs !== steps[index - 1]?.lastMs || last.under === undefined) {
      found.push({ ...step, namespaces: new Map(step.namespaces) });
      continue;
    }
    last.deletes += step.deletes;
    last.lastMs = step.lastMs;
    last.under = last.under.subarray(0, commonLength(last.under, step.under ?? last.under));
    for (const [namespace, count] of step.namespaces) addCount(last.namespaces, namespace, count);
  }
  const largest = found.toSorted((left, right) => right.deletes - left.deletes).slice(0, BURSTS_MAX);
  return largest.map(({ first, lastMs, deletes, under, namespaces }) => {
    const prefix = under?.subarray(0, under.lastIndexOf(0x2f) + 1) ?? Buffer.alloc(0);
    const namespace = mainNamespace(namespaces);
    return {
      time: new Date(first!.timeMs).toISOString(),
      seconds: (lastMs - first!.timeMs) / 1_000,
      deletes,
      under: keyText(prefix),
      ...(namespace === undefined ? {} : { namespace }),
      before: { timeline, revision: first!.revision - 1 },
    };
  });
}
