import { isAlarming, readEvents, streamFacts, type Bus, type LastEvent } from '@etcd-ops/bus';
import { describeError, scanKeyValue, type Revision } from '@etcd-ops/core';
import type { SessionTools } from './session-tools.ts';

/** A longer stream is not read again; all live leases are listed instead. */
const READ_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Requests, in the background, the lease TTLs that the previous watcher may not have published. The stream's `last` event records the
 * revision up to which all TTLs were published. The lease ids of later puts are read from the stream if it still has them. Otherwise all
 * live leases are queried.
 */
export async function askMissedLeases(
  last: LastEvent | undefined,
  resumeRevision: number,
  { context, telemetry, leases, memory }: Pick<SessionTools, 'context' | 'telemetry' | 'leases' | 'memory'>,
  signal: AbortSignal,
): Promise<void> {
  const kept = memory.takeLeases();
  const asked = last === undefined ? undefined : leasesAskedTo(last);
  const after = Math.min(asked ?? 0, resumeRevision);
  if (after === resumeRevision && kept.length === 0) return;
  leases.markIncomplete(after);
  let named: Set<bigint> | undefined;
  let reason: string | undefined;
  try {
    if (last !== undefined && asked !== undefined) {
      named = await readLeasesAbove(context.bus, telemetry.cluster, { after, last, signal });
    }
  } catch (error) {
    reason = describeError(error);
  }
  telemetry.logger.info({ asked, captured: resumeRevision, named: named?.size, reason }, 'Requesting lease TTLs again');
  if (named === undefined) leases.askAll();
  else leases.missed([...kept, ...named]);
}

/** Passes unasked leases on to the next session. If no session follows here, logs that TTLs are not durable. */
export function leaveLeases({
  leases,
  memory,
  telemetry,
  signal,
}: Pick<SessionTools, 'leases' | 'memory' | 'telemetry' | 'signal'>): void {
  const captured = memory.capturedRevision;
  const asked = leases.askedTo(captured);
  const left = leases.stop();
  memory.keepLeases(left);
  if (!signal.aborted || asked >= captured) return;
  const facts = { captured, asked, leases: left.length };
  telemetry.logger.warn(facts, 'Capture ended before the TTLs of all leases were known');
}

/** The revision up to which the leases in rows had been asked about when the last event was written; undefined when unknown. */
function leasesAskedTo({ kind, cause, last, leasesAskedTo: recorded }: LastEvent): Revision | undefined {
  // These causes bring a full, which holds all leases that live by then.
  const bringsFull = kind === 'start' && (cause === 'first' || cause === 'fork' || cause === 'gap');
  return recorded ?? (bringsFull ? last : undefined);
}

/**
 * The leases that rows above `after` name, read from the stream; undefined when it no longer holds all of these rows, or too many bytes.
 * @throws EtcdOpsError BUS_UNREACHABLE or BUS_FAILED
 */
async function readLeasesAbove(
  bus: Bus,
  cluster: string,
  { after, last, signal }: { after: Revision; last: LastEvent; signal: AbortSignal },
): Promise<Set<bigint> | undefined> {
  const { firstSequence, bytes } = await streamFacts(bus, cluster);
  if (bytes > READ_BYTES_MAX) return undefined;
  const named = new Set<bigint>();
  let reached: Revision | undefined;
  let isWhole = true;
  const events = readEvents(bus, cluster, {
    from: firstSequence,
    to: last.sequence,
    onSkipped: (skipped) => (isWhole &&= !isAlarming(skipped)),
    signal,
  });
  for await (const event of events) {
    if (event.kind === 'start' || event.timeline !== last.timeline) continue;
    const { rows, first } = event;
    reached = Math.min(reached ?? Infinity, first);
    for (let row = rows?.firstRowAbove(after) ?? 0; row < (rows?.rowCount ?? 0); row++) {
      if (rows!.isTombstone(row)) continue;
      const { lease } = scanKeyValue(rows!.value(row));
      if (lease !== 0n) named.add(lease);
    }
  }
  return isWhole && reached !== undefined && reached <= after + 1 ? named : undefined;
}
