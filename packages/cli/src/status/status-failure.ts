import { EtcdOpsError } from '@etcd-ops/core';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { ShownFailure } from '../failure/failure.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { StatusReading } from './read-status.ts';
import { hasBackups, type RepositoryReading } from './repository-status.ts';

/**
 * Returns the error with which `status` ends if no daemon or fleet has answered. If the store is unreadable, so that it is unknown
 * whether a daemon is active, this is the store's error. Otherwise it is BUS_UNREACHABLE.
 * @param isPrinted Whether the problems were printed as text. An error that is among them is not repeated.
 */
export function statusFailure(
  { options, status, readings, stateDir, isFleet, isEmpty }: StatusReading,
  { error, services }: NonNullable<StatusReading['unanswered']>,
  { isPrinted }: { isPrinted: boolean },
): Error {
  // A `ShownFailure` sets the exit code without printing the error again.
  const withoutRepeating = (failure: EtcdOpsError): Error => (isPrinted ? new ShownFailure(failure) : failure);
  const problemIds = [status, ...status.clusters].flatMap(({ problems }) => problems.map(({ id }) => id));
  // The cases go from the most specific explanation to the most general. Only a NATS `failure` is among a fleet's printed problems.
  if (isFleet) return 'failure' in services && !isEmpty ? withoutRepeating(error) : error;
  if (services.state === 'forbidden' && problemIds.includes('services-unknown')) return withoutRepeating(error);
  if (services.state === 'silent') return notAnswering(stateDir, error);
  // A lease is `unknown` if its store is unreadable. `backups` is then the store's error.
  const withoutActiveDaemon = readings.filter(({ lease }) => lease.state !== 'held' && lease.state !== 'unknown');
  const storeError = readings.find(({ lease }) => lease.state === 'unknown')?.backups;
  if (storeError instanceof EtcdOpsError && withoutActiveDaemon.length === 0 && services.state !== 'exited') {
    return withoutRepeating(storeError);
  }
  if (services.state === 'changing' || (problemIds.includes('daemon-changing') && !problemIds.includes('no-daemon'))) {
    return notActiveYet();
  }
  if (services.state === 'standby') return notTakenOver();
  // A lease has a `host` if a daemon held it earlier. If this host's daemon has exited, the more specific error below applies.
  const haveLeasesLapsed =
    services.state !== 'exited' &&
    withoutActiveDaemon.length > 0 &&
    withoutActiveDaemon.every(({ lease }) => 'host' in lease);
  if (haveLeasesLapsed) return noActiveDaemon(status.clusters, withoutActiveDaemon);
  // The error has a `path` only if it says that no daemon is running in the state directory.
  if (error.facts['path'] !== undefined && readings.some(hasBackups)) {
    const hostStateDir = options.stateDir ?? options.daemonStateDir;
    if (hostStateDir !== undefined || status.clusters.length === 1) return stoppedDaemon(status.clusters, hostStateDir);
  }
  // The default state directory is relevant only if the selected cluster has backups.
  const isStateDirRelevant =
    options.stateDir !== undefined || status.clusters.some(({ cluster }) => cluster === options.clusterName);
  if (isStateDirRelevant && services.state !== 'forbidden') return error;
  const shownNames = withoutActiveDaemon
    .map(({ cluster }) => cluster)
    .filter((name) => status.clusters.some(({ cluster }) => cluster === name));
  return noDaemon(shownNames);
}

function notActiveYet(): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: 'No daemon is active at the moment', zh: '目前没有活动守护进程' },
    cause: new Error('A daemon is starting or stopping.'),
    facts: { whyZh: '有守护进程正在启动或停止。' },
    remedy: { en: 'Run the command again in a minute.', zh: '请一分钟后重新查询。' },
  });
}

/** Returns the error for leases that have lapsed. This machine may be a workstation, so it does not advise starting a daemon here. */
function noActiveDaemon(
  clusters: readonly ClusterStatus[],
  withoutActiveDaemon: readonly RepositoryReading[],
): EtcdOpsError {
  const names = withoutActiveDaemon.map(({ cluster }) => cluster).join(', ');
  const hosts = [...new Set(withoutActiveDaemon.flatMap(({ lease }) => ('host' in lease ? lease.host : [])))].join(
    ', ',
  );
  const first = firstStep(clusters);
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `No daemon is backing up ${names}`, zh: `没有守护进程在备份 ${names}` },
    cause: new Error(`The daemon that was active last is on ${hosts}. You can restore without it.`),
    facts: { whyZh: `最近的活动守护进程在 ${hosts} 上。恢复并不需要它。` },
    remedy: {
      en: `${first.en}The log of the daemon on ${hosts} shows why the backups have stopped.`,
      zh: `${first.zh}${hosts} 上守护进程的日志会说明备份停止的原因。`,
    },
  });
}

/** Repeats the command that fixes the most urgent problem of a cluster, because the error ends the output. */
function firstStep(clusters: readonly ClusterStatus[]): LocalizedText {
  const urgent = clusters.flatMap(({ problems }) => problems).find(({ severity }) => severity === 'critical');
  if (urgent === undefined) return { en: '', zh: '' };
  const command = `\`${shellLine(urgent.command)}\``;
  return { en: `Begin with the critical problem above: ${command}. `, zh: `请先处理上面的严重问题：${command}。` };
}

function notTakenOver(): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: 'The standby on this host has not become active', zh: '本机的备用守护进程尚未成为活动守护进程' },
    cause: new Error('The standby is waiting until the store accepts writes and etcd responds.'),
    facts: { whyZh: '它在等待存储可以写入且 etcd 有响应。' },
    remedy: (surface) => ({
      en: `Test the store and etcd with ${surface.command('check')}. The daemon's log shows what it is waiting for.`,
      zh: `请用 ${surface.command('check')} 检查两者。守护进程的日志会说明它在等待什么。`,
    }),
  });
}

function notAnswering(stateDir: string, cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError(cause.code, {
    message: { en: `The daemon of ${stateDir} does not respond`, zh: `${stateDir} 的守护进程没有响应` },
    cause: new Error('Its NATS server is running, but the request for the status failed.', { cause }),
    facts: { whyZh: '它的 NATS 服务器在运行，但状态查询失败。' },
    remedy: {
      en: 'Run the command again. If the daemon still does not respond, check its log and restart it.',
      zh: '请重新查询。若仍无响应，请查看其日志并重启它。',
    },
  });
}

function stoppedDaemon(clusters: readonly ClusterStatus[], stateDir: string | undefined): EtcdOpsError {
  const names = clusters.map(({ cluster }) => cluster).join(', ');
  const first = firstStep(clusters);
  const where = stateDir === undefined ? '' : ` (${stateDir})`;
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `No daemon runs for ${names} on this host${where}`, zh: `本机没有守护进程在备份 ${names}${where}` },
    cause: new Error('The daemon has stopped, or was never started on this host. You can restore without it.'),
    facts: { whyZh: '它已停止，或从未在本机启动。恢复并不需要它。' },
    remedy: {
      en: `${first.en}To continue the backups, start \`etcd-ops snapshot\` or its service. If the daemon is already running, pass its --state-dir.`,
      zh: `${first.zh}要继续备份，请启动 \`etcd-ops snapshot\` 或其服务；若它已在运行，请用 --state-dir 指定。`,
    },
  });
}

function noDaemon(clusters: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message:
      clusters.length > 0
        ? { en: `No daemon runs for ${clusters.join(', ')}`, zh: `没有守护进程在备份 ${clusters.join('、')}` }
        : { en: 'No daemon runs here, and no backups were found', zh: '此处没有守护进程在运行，也没有找到备份' },
    cause: new Error('No daemon is registered for this user, and no repository has a record of an active daemon.'),
    facts: { whyZh: '当前用户没有登记的守护进程，仓库中也没有其记录。' },
    remedy: {
      en: 'Specify the backups with --bucket, a daemon with --state-dir, or a fleet with --nats. `etcd-ops snapshot` starts a daemon.',
      zh: '请用 --bucket 指定备份，用 --state-dir 指定守护进程，或用 --nats 指定多集群服务。`etcd-ops snapshot` 可启动守护进程。',
    },
  });
}
