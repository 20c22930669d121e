import {
  defineSummary,
  EventWriter,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  readSummary,
  type Bus,
} from '@etcd-ops/bus';
import { until } from './process-facts.ts';
import type { S3Process } from './s3.ts';

const DAY_MS = 86_400_000;

/** Gives a cluster that is not registered yet the backups and records of the first one. */
export type CopyFirst = (cluster: string, index: number) => Promise<void>;

/**
 * Waits for the first full snapshot and position of one cluster, and returns a function that copies them to other clusters. Those clusters
 * then start as in a fleet that has run before. Taking a thousand full snapshots would need five minutes, and the simulated clusters differ
 * only in their consecutive ids.
 */
export async function copierOfFirst(bus: Bus, s3: S3Process, first: string): Promise<CopyFirst> {
  const read = async () => ({
    position: (await positions(bus).get(positionKey(first)))?.value,
    full: (await lastDone(bus).get(lastDoneKey('full', first)))?.value,
  });
  await until(async () => !Object.values(await read()).includes(undefined), {
    timeoutMs: 60_000,
    message: () => `${first} got no backup`,
  });
  const { position, full } = await read();
  const { clusterId: firstId = '', key: firstKey = '' } = readSummary('full', full!.summary);
  const done = { version: 1, taskId: 'copied', finishedAt: new Date().toISOString(), ok: true, summary: {} } as const;
  // A merge is due at the end of each window with a new backup. For a cluster that has long been idle, all of those are over.
  const mergedTo = new Date(Date.now() + 2 * DAY_MS).toISOString();
  return async (cluster, index) => {
    const clusterId = BigInt(`0x${firstId}`) + BigInt(index);
    const id = clusterId.toString(16);
    await s3.ask({ copy: { first, cluster, clusterId: id } });
    const { timeline, revision, digest } = position!;
    const { writer } = await EventWriter.open(bus, cluster);
    const start = { timeline, clusterId, revision, digest, observedMs: Date.now(), leasesAskedTo: revision };
    const { sequence } = await writer.publish({ kind: 'start', cause: 'first', ...start });
    await positions(bus).put(positionKey(cluster), { ...position!, clusterId: id, sequence });
    const summary = {
      ...full!.summary,
      ...defineSummary('full', { clusterId: id, key: firstKey.replace(first, cluster) }),
    };
    await lastDone(bus).put(lastDoneKey('full', cluster), { ...full!, summary });
    await lastDone(bus).put(lastDoneKey('gc', cluster), done);
    await lastDone(bus).put(lastDoneKey('merge', cluster), { ...done, tick: mergedTo });
  };
}
