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
/** The pause that ends a deletion. */
const BURST_GAP_MS = 2_500;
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
  const spans = inventory.timelines.flatMap(({ deltas }) => spansOf(deltas, fromMs, toMs));
  const timeline = inventory.timelines.findLast(({ deltas }) => spans.some(({ delta }) => deltas.includes(delta)));
  const isEstimated =
    spans.reduce((sum, span) => sum + span.delta.bytes * shareIn(span, fromMs, toMs), 0) > READ_BYTES_MAX;
  for (const span of spans) {
    if (!isEstimated) await countDelta(span, { stepAt, fromMs, toMs }, source);
    else {
      const stepMs = (toMs - fromMs) / count;
      const first = Math.max(0, Math.floor((span.beginsMs - fromMs) / stepMs));
      for (let at = first; at < count && fromMs + at * stepMs <= span.delta.lastObservedMs; at++) {
        steps[at]!.writes +=
          (span.delta.last - span.after) * shareIn(span, fromMs + at * stepMs, fromMs + (at + 1) * stepMs);
      }
    }
  }
  return {
    from,
    to,
    isEstimated,
    writes: steps.map(({ writes }) => Math.ceil(writes)),
    deletes: steps.map(({ deletes }) => deletes),
    bursts: burstsOf(steps, timeline?.timeline ?? 0),
  };
}

/** The revisions of a delta above `after`. None of them was seen before `beginsMs`. */
interface Span {
  delta: DeltaEntry;
  after: number;
  beginsMs: number;
}

/** Returns the revisions around a time span, each once: a merged delta stays beside its parts until these are removed. */
function spansOf(deltas: readonly DeltaEntry[], fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  let before: DeltaEntry | undefined;
  const widestFirst = (left: DeltaEntry, right: DeltaEntry): number =>
    left.first - right.first || right.last - left.last || right.lastObservedMs - left.lastObservedMs;
  for (const delta of deltas.toSorted(widestFirst)) {
    if (before !== undefined && delta.last <= before.last) continue;
    if (before !== undefined && before.lastObservedMs > toMs) break;
    const beginsMs = Math.min(before?.lastObservedMs ?? Infinity, delta.lastObservedMs);
    if (delta.lastObservedMs >= fromMs) {
      spans.push({ delta, after: Math.max(delta.first - 1, before?.last ?? 0), beginsMs });
    }
    before = delta;
  }
  return spans;
}

/** The part of a span that lies between two times, if its revisions came evenly. */
function shareIn({ beginsMs, delta: { lastObservedMs: endsMs } }: Span, fromMs: number, toMs: number): number {
  if (endsMs === beginsMs) return fromMs <= endsMs && endsMs < toMs ? 1 : 0;
  return Math.max(0, Math.min(endsMs, toMs) - Math.max(beginsMs, fromMs)) / (endsMs - beginsMs);
}

async function countDelta(
  { delta, after }: Span,
  { stepAt, fromMs, toMs }: { stepAt: (timeMs: number) => Step | undefined; fromMs: number; toMs: number },
  { store, identities, namespaceOf }: Source,
): Promise<void> {
  const reader = await openStoredDelta(store, delta, { identities });
  const times = await reader.times();
  const fromRevision = Math.max(after, times.findLast(({ observedMs }) => observedMs < fromMs)?.revision ?? 0) + 1;
  const toRevision = times.find(({ observedMs }) => observedMs > toMs)?.revision ?? delta.last;
  if (fromRevision > toRevision) return;
  let next = 0;
  for await (const block of reader.rowBlocks({ fromRevision, toRevision })) {
    for (let row = block.firstRowAbove(fromRevision - 1); row < block.offsets.length - 1; row++) {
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

/** Finds steps with far more deletions than usual. One that goes on in the next step is one burst. */
function burstsOf(steps: readonly Step[], timeline: number): Activity['bursts'] {
  const usual = steps.map(({ deletes }) => deletes).toSorted((left, right) => left - right)[steps.length >> 1] ?? 0;
  const least = Math.max(BURST_DELETES_MIN, usual * BURST_FACTOR);
  const found: Step[] = [];
  for (const step of steps) {
    if (step.deletes <= usual) continue;
    const last = found.at(-1);
    if (last === undefined || step.first!.timeMs - last.lastMs > BURST_GAP_MS || last.under === undefined) {
      found.push({ ...step, namespaces: new Map(step.namespaces) });
      continue;
    }
    last.deletes += step.deletes;
    last.lastMs = step.lastMs;
    last.under = last.under.subarray(0, commonLength(last.under, step.under ?? last.under));
    for (const [namespace, count] of step.namespaces) addCount(last.namespaces, namespace, count);
  }
  const largest = found
    .filter(({ deletes }) => deletes >= least)
    .toSorted((left, right) => right.deletes - left.deletes)
    .slice(0, BURSTS_MAX);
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
