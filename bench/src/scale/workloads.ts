import { randomUUID } from 'node:crypto';
import { addAbortListener } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  callApi,
  doneSubject,
  eventsStream,
  eventsSubject,
  readSummary,
  restoreAnswerSchema,
  snapshotAnswerSchema,
  taskResultSchema,
  type Bus,
  type TaskResult,
} from '@etcd-ops/bus';
import { VALUE_BYTES } from './object-writer.ts';
import { sum, until } from './process-facts.ts';
import type { RealCluster, RealFleet } from './real-fleet.ts';
import type { ServiceName } from './service-group.ts';

/** Work that keeps the instances of one service busy. */
export interface Workload {
  service: ServiceName;
  unit: string;
  /** Runs before each round, without quotas. */
  prepare?: (fleet: RealFleet, round: number) => Promise<void>;
  /** Starts work for about this long, and returns its amount when all of it is done. */
  run: (fleet: RealFleet, seconds: number) => Promise<number>;
}

const OBJECTS_A_REVISION = 10;
/** The writers stay within this many revisions of the capture, so the figure is a rate that the watchers can sustain. */
const LEAD_REVISIONS = 160;
const BACKLOG_REVISIONS = 600;
const DATABASE_REVISIONS = 150;
const WAIT_MS_MAX = 180_000;

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  capture: {
    service: 'watcher',
    unit: 'changes',
    async prepare({ services, signal }) {
      const isEven = async (): Promise<boolean> =>
        new Set((await services.owned()).map(({ clusters }) => clusters.length)).size === 1;
      await until(isEven, { timeoutMs: WAIT_MS_MAX, pollMs: 1_000, message: () => 'The shares stay uneven', signal });
    },
    async run(fleet, seconds) {
      const endMs = performance.now() + seconds * 1_000;
      return await writeWhile(fleet, () => performance.now() < endMs);
    },
  },
  deltas: {
    service: 'uploader',
    unit: 'MB',
    prepare: async (fleet) => void (await writeWhile(fleet, (revisions) => revisions < BACKLOG_REVISIONS)),
    async run(fleet) {
      const results = await Promise.all(fleet.clusters.map(({ name }) => runJob(fleet, 'delta', name)));
      const bytes = sum(results.map(({ summary }) => readSummary('full', summary).plainBytes!));
      const written = fleet.clusters.length * BACKLOG_REVISIONS * OBJECTS_A_REVISION * VALUE_BYTES;
      if (bytes < written) throw new Error(`The deltas have ${bytes} of ${written} bytes`);
      return bytes / 1e6;
    },
  },
  fulls: {
    service: 'uploader',
    unit: 'fulls',
    prepare: fillOnce,
    run: (fleet, seconds) =>
      repeatForEach(fleet, seconds, async ({ name, writer }) => {
        await writer.write();
        await runJob(fleet, 'full', name);
      }),
  },
  restores: {
    service: 'restorer',
    unit: 'restores',
    prepare: fillOnce,
    run: (fleet, seconds) =>
      repeatForEach(fleet, seconds, async ({ name, writer }) => {
        const dataDir = join(fleet.restoreRoot, randomUUID());
        await runJob(fleet, 'restore', name, { dataDir, revision: writer.revision });
        await rm(dataDir, { recursive: true });
      }),
  },
};

/** Gives each cluster a full snapshot, and then a delta with the same number of changes. */
async function fillOnce(fleet: RealFleet, round: number): Promise<void> {
  if (round > 0) return;
  for (const kind of ['full', 'delta'] as const) {
    await writeWhile(fleet, (revisions) => revisions < DATABASE_REVISIONS);
    await Promise.all(fleet.clusters.map(({ name }) => runJob(fleet, kind, name)));
  }
}

/** Writes as fast as the slowest watcher follows, and returns the number of changes that NATS has got. */
async function writeWhile(fleet: RealFleet, isWanted: (revisions: number) => boolean): Promise<number> {
  const { writers, clusters, bus, signal } = fleet;
  const counts = writers.map(async (writer) => {
    const own = clusters.filter((cluster) => cluster.writer === writer);
    const awaitCapture = async (revision: number): Promise<void> => {
      for (const { name } of own) {
        const isCaptured = async (): Promise<boolean> => (await readCaptured(bus, name)) >= revision;
        await until(isCaptured, { timeoutMs: WAIT_MS_MAX, message: () => `${name} is not captured`, signal });
      }
    };
    let revisions = 0;
    while (isWanted(revisions)) {
      await writer.write(OBJECTS_A_REVISION);
      if (++revisions % (LEAD_REVISIONS / 2) === 0) await awaitCapture(writer.revision - LEAD_REVISIONS / 2);
    }
    await awaitCapture(writer.revision);
    return revisions * OBJECTS_A_REVISION * own.length;
  });
  return sum(await Promise.all(counts));
}

/** Reads only the newest message, while `lastEvent` would scan a thousand. */
async function readCaptured(bus: Bus, cluster: string): Promise<number> {
  const jsm = await bus.jsm();
  const { header } = await jsm.streams.getMessage(eventsStream(cluster), { last_by_subj: eventsSubject(cluster) });
  return Number(header.get('Etcdops-Last'));
}

/** Keeps one job open for each cluster, and returns how many were done. */
async function repeatForEach(
  { clusters }: RealFleet,
  seconds: number,
  job: (cluster: RealCluster) => Promise<void>,
): Promise<number> {
  const endMs = performance.now() + seconds * 1_000;
  let done = 0;
  await Promise.all(
    clusters.map(async (cluster) => {
      for (; performance.now() < endMs; done++) await job(cluster);
    }),
  );
  return done;
}

/** Requests a job as a user does. It listens for the result, because a poll would add to the work of the restorers. */
async function runJob(
  { bus, signal }: RealFleet,
  kind: 'full' | 'delta' | 'restore',
  cluster: string,
  fields: object = { kind },
): Promise<TaskResult> {
  const results = bus.nc.subscribe(doneSubject(kind, cluster), { timeout: WAIT_MS_MAX });
  using _ = addAbortListener(signal, () => results.unsubscribe());
  const request = { cluster, ...fields };
  const submit = async (): Promise<string> => {
    if (kind === 'restore') return (await callApi(bus, kind, request, { answer: restoreAnswerSchema })).id;
    for (; ; await delay(50, undefined, { signal })) {
      const { id, outcome } = await callApi(bus, 'snapshot', request, { answer: snapshotAnswerSchema });
      if (outcome !== 'busy') return id;
    }
  };
  const id = await submit();
  for await (const message of results) {
    const result = taskResultSchema.parse(message.json());
    if (result.taskId !== id) continue;
    if (!result.ok) throw new Error(`The ${kind} of ${cluster} failed: ${result.failure?.message}`);
    return result;
  }
  throw new Error(`The ${kind} of ${cluster} was interrupted`);
}
