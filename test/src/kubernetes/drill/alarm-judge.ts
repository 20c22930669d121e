import type { DeletionAlarm, StandingAlarms } from '@etcd-ops/bus';
import type { ApplicationCluster } from './application-cluster.ts';

const PIPELINE_RUNS = 3;
/** An alarm may begin or end some deltas after its cause. */
const LATE_MS = 20_000;

export async function revisionNow({ call }: Pick<ApplicationCluster, 'call'>): Promise<number> {
  return Number((await call('GET', '/api/v1/namespaces?limit=1')).metadata['resourceVersion']);
}

/** Returns the alarms that `status` shows, and the number of deletions beyond the hourly limit. */
export async function readDeletions(cluster: ApplicationCluster): Promise<StandingAlarms> {
  const { stdout, stderr } = await cluster.etcdOps('status', '-o', 'json');
  if (stdout === '') throw new Error(stderr);
  const { clusters } = JSON.parse(stdout) as { clusters: [{ deletions?: StandingAlarms }] };
  return clusters[0].deletions ?? { alarms: [] };
}

/** Returns the alarms of deletions from a revision on, newest first, as soon as they are as expected or the time is up. */
export async function readAlarms(
  cluster: ApplicationCluster,
  from: number,
  isExpected: (alarms: DeletionAlarm[]) => boolean = () => true,
): Promise<DeletionAlarm[]> {
  for (const endsMs = Date.now() + LATE_MS; ;) {
    await cluster.tasks.store(await revisionNow(cluster));
    const alarms = (await readDeletions(cluster)).alarms.filter(({ revision }) => revision >= from);
    if (isExpected(alarms) || Date.now() >= endsMs) return alarms;
  }
}

/** Runs two pipelines that create and delete namespaces. The daemon is configured to ignore those of `ci`, but not those of `preview`. */
export async function runPipelines({ call }: ApplicationCluster, seed: number): Promise<void> {
  for (let run = 0; run < PIPELINE_RUNS; run++) {
    for (const name of [`ci-${seed}-${run}`, `preview-${seed}-${run}`]) {
      await call('POST', '/api/v1/namespaces', { metadata: { name } });
      await call('POST', `/api/v1/namespaces/${name}/configmaps`, { metadata: { name: 'results' } });
      await call('DELETE', `/api/v1/namespaces/${name}`);
    }
  }
}

/** Checks that ordinary work raises exactly one alarm over all rounds, and that this alarm suggests a pattern of namespaces to ignore. */
export async function faultsOfOrdinaryWork(cluster: ApplicationCluster, from: number): Promise<string[]> {
  const alarms = (await readAlarms(cluster, 0)).filter(
    ({ revision, name }) => revision >= from || name.startsWith('preview-'),
  );
  return alarms.length === 1 && alarms[0]!.series?.ignore === 'preview-*'
    ? []
    : [`ordinary work raised ${JSON.stringify(alarms)}`];
}

/**
 * Checks that an accident raises an alarm, which ends only when the application is back. Every accident here deletes a disk or an
 * application.
 */
export async function faultsOfAlarms(
  cluster: ApplicationCluster,
  { from, isBack }: { from: number; isBack: boolean },
): Promise<string[]> {
  if (!cluster.hasPlainVolumes) return [];
  const isRight = (alarms: DeletionAlarm[]): boolean =>
    alarms.length > 0 && alarms.every(({ backAt }) => backAt !== undefined) === isBack;
  const alarms = await readAlarms(cluster, from, isRight);
  return isRight(alarms)
    ? []
    : [`the application is ${isBack ? 'back' : 'lost'}, and its alarms are ${JSON.stringify(alarms)}`];
}
