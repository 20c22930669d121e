import { copyLimitMs, type HealthProblem } from '@etcd-ops/health';
import type { DestinationSpec, StatusAnswer } from '@etcd-ops/bus';
import { describeStoreSpec, orError, readReceipt, type Inventory, type ObjectStore } from '@etcd-ops/core';

type Destinations = NonNullable<StatusAnswer['clusters'][number]['destinations']>;

export interface ReplicaStatus {
  destinations: Destinations;
  problems: HealthProblem[];
}

/**
 * Reads how far each secondary store lags behind. The lag comes from copy receipts, which are records of the most recent copy that are kept
 * in the primary store. Reading them needs neither a daemon nor the secondary stores' credentials.
 */
export async function readReplicas(
  store: ObjectStore,
  { cluster, timelines }: Inventory,
  specs: readonly DestinationSpec[],
): Promise<ReplicaStatus> {
  const status: ReplicaStatus = { destinations: [], problems: [] };
  for (const { name, periodMs, store: location } of specs.filter(({ replica }) => replica)) {
    const receipt = await orError(() => readReceipt(store, { cluster, destination: name }));
    const lastCopyStart = receipt instanceof Error ? undefined : receipt?.startedAt;
    const copiedMs = lastCopyStart === undefined ? 0 : Date.parse(lastCopyStart);
    const uncopiedTimesMs = timelines
      .flatMap(({ fulls, deltas }) => [
        ...fulls.map((full) => full.createdAtMs),
        ...deltas.map((delta) => delta.modifiedAtMs),
      ])
      .filter((storedMs) => storedMs > copiedMs)
      .toSorted((left, right) => left - right);
    status.destinations.push({
      name,
      store: describeStoreSpec(location),
      // The receipt is presented as the result of a copy task, which is how a daemon reports it. A receipt is written only after a success.
      ...(lastCopyStart !== undefined && {
        last: {
          version: 1,
          taskId: `copy-${name}-${lastCopyStart}`,
          ok: true,
          tick: lastCopyStart,
          finishedAt: lastCopyStart,
          summary: {},
        },
        behindMs: Math.round((uncopiedTimesMs.at(-1) ?? copiedMs) - copiedMs),
      }),
    });
    const [oldestMs = Infinity] = uncopiedTimesMs;
    if (Date.now() - oldestMs > copyLimitMs(periodMs)) {
      status.problems.push({
        id: 'copy-late',
        since: new Date(oldestMs).toISOString(),
        facts: { destination: name },
      });
    }
  }
  return status;
}

/**
 * Updates the daemon's report on secondary stores with the copy receipts. Commands also make copies, so a receipt may be newer than the
 * daemon's report.
 */
export function withReceipts(reported: Destinations, stored: ReplicaStatus | undefined): Destinations {
  return reported.map((destination) => {
    const { last, behindMs = 0 } = stored?.destinations.find(({ name }) => name === destination.name) ?? {};
    // Ignore a receipt from before the daemon's last copy was scheduled. ISO times compare as text.
    if (last === undefined || last.finishedAt < (destination.last?.tick ?? '')) return destination;
    return { ...destination, behindMs, ...(last.finishedAt > (destination.last?.finishedAt ?? '') && { last }) };
  });
}
