import { isAlarming, readEvents, streamFacts, type Bus, type LastEvent } from '@etcd-ops/bus';
import { describeError, scanKeyValue, type Revision } from '@etcd-ops/core';
import type { SessionTools } from './session-tools.ts';

/** Maximum size of the event stream to search for lease ids. For a larger stream, all existing leases are listed from etcd instead. */
const READ_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Requests, in the background, the lease TTLs that the previous watcher may not have published. The stream's `last` event records the
 * revision up to which all TTLs were published. If the stream still has the puts after that revision, their lease ids are read from it.
 * Otherwise the TTLs of all existing leases are requested.
 */
export async function askMissedLeases(
  last: LastEvent | undefined,
  resumeRevision: number,
  { context, telemetry, leases, memory }: Pick<SessionTools, 'context' | 'telemetry' | 'leases' | 'memory'>,
  signal: AbortSignal,
): Promise<void> {
  const idsFromLastSession = memory.takeLeases();
  const askedTo = last === undefined ? undefined : ttlsRequestedUpTo(last);
  const after = Math.min(askedTo ?? 0, resumeRevision);
  // Nothing is missing.
  if (after === resumeRevision && idsFromLastSession.length === 0) return;
  leases.markIncomplete(after);
  let leaseIds: Set<bigint> | undefined;
  let reason: string | undefined;
  try {
    if (last !== undefined && askedTo !== undefined) {
      leaseIds = await readLeasesAbove(context.bus, telemetry.cluster, { after, last, signal });
    }
  } catch (error) {
    reason = describeError(error);
  }
  telemetry.logger.info('leases-asked-again', {
    asked: askedTo,
    captured: resumeRevision,
    named: leaseIds?.size,
    reason,
  });
  if (leaseIds === undefined) leases.askAll();
  else leases.missed([...idsFromLastSession, ...leaseIds]);
}

/**
 * Saves the ids of the leases whose TTLs are still unknown, so that the TTLs are requested after the watcher has reconnected to etcd. If
 * this process will not connect again, the function logs that the TTLs are missing.
 */
export function leaveLeases({
  leases,
  memory,
  telemetry,
  signal,
}: Pick<SessionTools, 'leases' | 'memory' | 'telemetry' | 'signal'>): void {
  const captured = memory.capturedRevision;
  const askedTo = leases.askedTo(captured);
  const pendingIds = leases.stop();
  memory.keepLeases(pendingIds);
  // Warn only if the process is stopping while TTLs are outstanding.
  if (!signal.aborted || askedTo >= captured) return;
  const facts = { captured, asked: askedTo, leases: pendingIds.length };
  telemetry.logger.warn('leases-left', facts);
}

/** Returns the revision up to which all lease TTLs had been requested as of the given event, or undefined if that is unknown. */
function ttlsRequestedUpTo({ kind, cause, last, leasesAskedTo: recorded }: LastEvent): Revision | undefined {
  // If capture began for one of these causes, a full snapshot follows, which contains all leases that exist at that time.
  const bringsFull = kind === 'start' && (cause === 'first' || cause === 'fork' || cause === 'gap');
  return recorded ?? (bringsFull ? last : undefined);
}

/**
 * Reads from the event stream the ids of the leases that puts after the revision `after` use. Returns undefined if the stream no longer has
 * all of those revisions, or is too large.
 * @throws EtcdOpsError BUS_UNREACHABLE or BUS_FAILED
 */
async function readLeasesAbove(
  bus: Bus,
  cluster: string,
  { after, last, signal }: { after: Revision; last: LastEvent; signal: AbortSignal },
): Promise<Set<bigint> | undefined> {
  const { firstSequence, bytes } = await streamFacts(bus, cluster);
  if (bytes > READ_BYTES_MAX) return undefined;
  const leaseIds = new Set<bigint>();
  let firstRevision: Revision | undefined;
  let isUnbroken = true;
  const events = readEvents(bus, cluster, {
    from: firstSequence,
    to: last.sequence,
    onSkipped: (skipped) => (isUnbroken &&= !isAlarming(skipped)),
    signal,
  });
  for await (const event of events) {
    if (event.kind === 'start' || event.timeline !== last.timeline) continue;
    const { rows, first } = event;
    firstRevision = Math.min(firstRevision ?? Infinity, first);
    for (let row = rows?.firstRowAbove(after) ?? 0; row < (rows?.rowCount ?? 0); row++) {
      if (rows!.isTombstone(row)) continue;
      const { lease } = scanKeyValue(rows!.value(row));
      if (lease !== 0n) leaseIds.add(lease);
    }
  }
  return isUnbroken && firstRevision !== undefined && firstRevision <= after + 1 ? leaseIds : undefined;
}
