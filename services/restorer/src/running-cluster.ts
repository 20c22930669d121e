import { currentEtcd } from '@etcd-ops/health';
import { clusterKey, owners, readSummary, type CaptureFacts, type JobAnswer, type TaskSummary } from '@etcd-ops/bus';
import { Warning } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { readable } from './readable.ts';

/**
 * Determines from the watcher's report whether a cluster is running. The cluster is `down` only if every member refuses connections, which
 * shows that the hosts are reachable and run no etcd. After a timeout or a routing error, the cluster may still be serving other clients.
 */
export function clusterLiveness(capture: CaptureFacts | undefined, nowMs: number): 'running' | 'down' | 'unknown' {
  if (capture === undefined) return 'unknown';
  const { watching, failure, etcd } = capture;
  if (watching) return currentEtcd(capture, nowMs)?.verdict?.quorum === 'no' ? 'unknown' : 'running';
  if (etcd?.silentSince === undefined || failure === undefined) return 'unknown';
  // The message has the error of each endpoint (packages/etcd-client/src/ask-members.ts).
  // The connection must have been refused for every member.
  const errors = failure.message.split('; ');
  const isRefused = errors.length >= etcd.members.length && errors.every((error) => error.includes('ECONNREFUSED'));
  return isRefused ? 'down' : 'unknown';
}

/**
 * Adds a warning to a finished restore that is meant to replace a cluster, unless that cluster is down. The warning goes at the start of
 * `next` and `warnings`. The cluster's state is checked again for each reply, because a job can be read for a week, and the state may
 * change in that time.
 * @returns The job, and the text of the warning if there is one.
 */
export async function warnOfRunningCluster<Job extends Pick<JobAnswer, 'state' | 'summary'>>(
  job: Job,
  cluster: string,
  { bus, clock }: Pick<ServiceContext, 'bus' | 'clock'>,
): Promise<{ job: Job; warning?: string }> {
  const { revision, next, warnings, warningFacts = [], steps, startFiles } = readSummary('restore', job.summary);
  // Only a restore with a recovery command or start files is meant to replace a cluster.
  if (job.state !== 'done' || (steps ?? startFiles) === undefined) return { job };
  // A summary from another version may not have these fields.
  if (revision === undefined || next === undefined || warnings === undefined) return { job };
  const owner = await readable(owners(bus).get(clusterKey(cluster)));
  const liveness = clusterLiveness(owner?.value.capture, clock.now());
  if (liveness === 'down') return { job };
  const { id, facts, text } = new Warning(liveness === 'running' ? 'clusterRunning' : 'clusterStateUnknown', {
    cluster,
    revision,
  });
  const warned: TaskSummary<'restore'> = {
    next: `${text} ${next}`,
    warnings: [text, ...warnings],
    warningFacts: [{ id, facts }, ...warningFacts],
  };
  return { job: { ...job, summary: { ...job.summary, ...warned } }, warning: text };
}
