import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  callApi,
  connectBus,
  connectToDaemon,
  jobAnswerSchema,
  notificationSchema,
  restoreAnswerSchema,
  snapshotAnswerSchema,
  type Bus,
} from '@etcd-ops/bus';
import { readInventory, restorableRanges } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { ETCD_FAULTS, isAmong, NATS_FAULTS, STORE_FAULTS, type Fault, type Round } from './draw-round.ts';
import type { Site, SiteCluster } from './site.ts';

/** A change is stored within two default periods of deltas, and a requested job begins within ten seconds. */
const BUDGET_MS = { delta: 20_000, full: 10_000, restore: 10_000 };
/** The time for NATS to elect leaders, and for clients to reconnect, when one of three nodes leaves or returns. Budgets exclude it. */
const ELECTION_MS = 20_000;
/** A node that hangs loses requests for `forMs`, and a task among them begins `lateMs` late (deploy/nats/README.md). */
const HANG = { forMs: 40_000, lateMs: 30_000 };
const GIVE_UP_MS = 60_000;
const POLL_MS = 1_000;
/** The pause between tasks of each kind. Full snapshots are rare, because one would also back up the change that is waiting for a delta. */
const PAUSE_MS = { delta: 1_000, full: 45_000, restore: 20_000 };
/** An alert must have been raised when a store has rejected requests, or an etcd has been down, for this long. */
const ALERTED_SECONDS = 120;

type Work = keyof typeof BUDGET_MS;

export interface Sample {
  cluster: string;
  work: Work;
  fromSeconds: number;
  ms: number;
  /** Why it was given up. */
  error?: string;
}

/** A fault of a service, a disk or the only NATS touches every cluster. */
function untouchedClusters({ faults, layout }: Round, { clusters }: Site): SiteCluster[] {
  const touches = (fault: Fault, { store, etcd }: SiteCluster): boolean => {
    if (isAmong(fault, STORE_FAULTS)) return store.isStruck;
    if (isAmong(fault, ETCD_FAULTS)) return etcd.isStruck;
    return layout !== 'three-nodes' || !isAmong(fault, NATS_FAULTS);
  };
  return clusters.filter((cluster) => !faults.some((fault) => touches(fault, cluster)));
}

/** Times the work of up to two untouched clusters, from the begin of the round until the signal is aborted. */
export async function sampleUntouched(round: Round, site: Site, signal: AbortSignal): Promise<Sample[]> {
  const clusters = untouchedClusters(round, site).slice(-2);
  if (clusters.length === 0) return [];
  const beginMs = Date.now();
  const url = site.natsUrls;
  await using bus = await (url.length === 0
    ? connectToDaemon(site.stateDir, 'drill')
    : connectBus({ url, name: 'drill' }));
  const samples: Sample[] = [];
  const repeat = async (cluster: SiteCluster, work: Work): Promise<void> => {
    while (await delay(PAUSE_MS[work], true, { signal }).catch(() => false)) {
      const fromMs = Date.now() - beginMs;
      const done = work === 'delta' ? storeChange(cluster) : beginJob(bus, work, cluster, site);
      const outcome = await done.then(
        () => ({}),
        (error: unknown) => ({ error: String(error) }),
      );
      const ms = withoutElections(round, fromMs, Date.now() - beginMs);
      samples.push({ cluster: cluster.name, work, fromSeconds: Math.round(fromMs / 1_000), ms, ...outcome });
    }
  };
  await Promise.all(clusters.flatMap((one) => (Object.keys(BUDGET_MS) as Work[]).map((work) => repeat(one, work))));
  return samples;
}

async function storeChange({ name, etcd, store }: SiteCluster): Promise<void> {
  const revision = await etcd.keys.put('probe', name);
  await until(async () => restorableRanges(await readInventory(store.objects, name)).some(({ to }) => to >= revision));
}

async function beginJob(bus: Bus, work: Work, { name: cluster }: SiteCluster, { restoreRoot }: Site): Promise<void> {
  const id = await until(async () => {
    if (work === 'restore') {
      const request = { cluster, dataDir: join(restoreRoot, randomUUID()) };
      return (await callApi(bus, 'restore', request, { answer: restoreAnswerSchema })).id;
    }
    const answer = await callApi(bus, 'snapshot', { cluster }, { answer: snapshotAnswerSchema });
    return answer.outcome === 'accepted' && answer.id;
  });
  await until(async () => {
    const job = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema });
    if (job.state !== 'running' && job.state !== 'done') throw new Error(JSON.stringify(job));
    return true;
  });
}

async function until<T>(isMet: Parameters<typeof eventually<T>>[0]): Promise<Exclude<T, false>> {
  return await eventually<T>(isMet, { timeoutMs: GIVE_UP_MS, intervalMs: POLL_MS });
}

function withoutElections({ faults }: Round, fromMs: number, toMs: number): number {
  const windows = faults
    .filter((fault) => isAmong(fault, NATS_FAULTS))
    .flatMap(({ fromSeconds, toSeconds }) => [fromSeconds * 1_000, toSeconds * 1_000])
    .toSorted((left, right) => left - right);
  let countedMs = 0;
  let reachedMs = fromMs;
  // Election windows may overlap, and the overlapping time is subtracted only once.
  for (const atMs of windows) {
    countedMs += Math.max(0, Math.min(atMs, toMs) - reachedMs);
    reachedMs = Math.max(reachedMs, atMs + ELECTION_MS);
  }
  return countedMs + Math.max(0, toMs - reachedMs);
}

export function judgeSamples(samples: readonly Sample[], { faults }: Round): string[] {
  const freezes = faults.filter(({ kind }) => kind === 'NATS frozen').map(({ fromSeconds }) => fromSeconds * 1_000);
  return samples
    .filter(({ work, ms, error }) => error !== undefined || ms > BUDGET_MS[work])
    .map(({ cluster, work, fromSeconds, ms, error = 'over its budget' }) => {
      const fromMs = fromSeconds * 1_000;
      const meetsHang = freezes.some((atMs) => atMs - BUDGET_MS[work] <= fromMs && fromMs <= atMs + HANG.forMs);
      const note = meetsHang && ms <= BUDGET_MS[work] + HANG.lateMs ? ', by one redelivery after a node froze' : '';
      return `the ${work} of ${cluster} at ${fromSeconds} s waited ${ms} ms: ${error}${note}`;
    });
}

/** Returns the longest wait of each kind of work. */
export function describeSamples(samples: readonly Sample[]): string {
  return [...Map.groupBy(samples, ({ work }) => work)]
    .map(
      ([work, all]) => `${all.length} ${work}s within ${(Math.max(...all.map(({ ms }) => ms)) / 1_000).toFixed(1)} s`,
    )
    .join(', ');
}

/** Where some clusters are untouched, neither they nor the services have an alert, and a fault of the store is one cause. */
export function judgeAlerts(round: Round, site: Site): string[] {
  const untouched = untouchedClusters(round, site).map(({ name }) => name);
  if (untouched.length === 0) return [];
  const alerts = site.webhook.calls
    .filter(({ path }) => path === '/notify')
    .flatMap(({ body }) => notificationSchema.parse(JSON.parse(body)).happenings)
    .filter(({ problem }) => problem?.state !== 'ended');
  const findings = alerts
    .filter(({ cluster }) => cluster === undefined || untouched.includes(cluster))
    .map(({ text }) => `a false alert: ${text}`);
  const groups = new Set(alerts.map(({ problem }) => problem?.group));
  if (groups.size > 1 && !round.faults.some((fault) => isAmong(fault, ETCD_FAULTS))) {
    findings.push(`one store made the alerts ${[...groups].join(', ')}`);
  }
  const isDue = round.faults.some(
    (fault) => isAmong(fault, ['store refuses', 'etcd down']) && fault.toSeconds - fault.fromSeconds >= ALERTED_SECONDS,
  );
  return isDue && alerts.length === 0 ? ['the outage raised no alert'] : findings;
}
