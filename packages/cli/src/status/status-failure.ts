import { EtcdOpsError } from '@etcd-ops/core';
import { ShownFailure } from '../failure/failure.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { criticalFailure } from '../output/render-problems.ts';
import type { StatusReading } from './read-status.ts';
import { problemsByUrgency } from './render-status.ts';
import { hasBackups } from './repository-status.ts';

/**
 * Returns the error with which `status` ends, if the verdict is critical or the backups cannot be seen. If the user has named a cluster,
 * the other clusters do not count.
 * @param isPrinted Whether the problems were printed as text. An error that is among them is not repeated.
 */
export function statusFailure(reading: StatusReading, { isPrinted }: { isPrinted: boolean }): Error | undefined {
  const { options, status, readings, unanswered, isFleet, isEmpty } = reading;
  // A `ShownFailure` sets the exit code without printing the error again.
  const withoutRepeating = (failure: EtcdOpsError): Error => (isPrinted ? new ShownFailure(failure) : failure);
  const named = reading.clusters.filter((one) => one.status.cluster === options.clusterName);
  const clusters = named.length > 0 && options.clusterName !== DEFAULT_CLUSTER ? named : reading.clusters;
  const problems = problemsByUrgency([...status.problems, ...clusters.flatMap((one) => one.status.problems)]);
  const storeError = clusters.map(({ facts }) => facts.backups).find((backups) => backups instanceof EtcdOpsError);
  // A store shows only some of the clusters of a fleet. A failure of NATS is among the printed problems.
  if (unanswered !== undefined && isFleet && !isEmpty) {
    return 'failure' in unanswered.services ? withoutRepeating(unanswered.error) : unanswered.error;
  }
  if (unanswered !== undefined && !isEmpty && !readings.some(hasBackups)) {
    if (storeError !== undefined) return withoutRepeating(storeError);
    // The error advises starting a daemon, which is wrong while one runs here.
    if (unanswered.services.state === 'standby' || 'pid' in unanswered.services) {
      return withoutRepeating(unanswered.error);
    }
    const isAsked = options.stateDir !== undefined || unanswered.services.state !== 'none';
    return isAsked ? unanswered.error : nothingFound();
  }
  // This machine does not read the store of such a cluster, so it sees the backups only through the services.
  const unread = clusters
    .flatMap((one) => (one.facts.backups === undefined ? one.status.problems : []))
    .find(({ id }) => id === 'store-unreadable');
  const failure =
    criticalFailure(clusters.length === 1 ? clusters[0]!.status.cluster : 'etcd-ops', problems) ??
    storeError ??
    (unread && new EtcdOpsError('STORE_FAILED', { message: unread.message.slice(0, -1) }));
  return failure && withoutRepeating(failure);
}

function nothingFound(): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: 'No daemon runs here, and no backups were found', zh: '此处没有守护进程在运行，也没有找到备份' },
    cause: new Error('No daemon is registered for this user, and no repository has a record of an active daemon.'),
    facts: { whyZh: '当前用户没有登记的守护进程，仓库中也没有其记录。' },
    remedy: {
      en: 'Specify the backups with --bucket, a daemon with --state-dir, or a fleet with --nats. `etcd-ops snapshot` starts a daemon.',
      zh: '请用 --bucket 指定备份，用 --state-dir 指定守护进程，或用 --nats 指定多集群服务。`etcd-ops snapshot` 可启动守护进程。',
    },
  });
}
