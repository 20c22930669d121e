/**
 * Connects `undelete` and `rollback` to etcd, directly or through an SSH host.
 *
 * SSH carries only the connection to etcd. This process still reads the backups, plans, asks and writes, so the confirmed plan is the one
 * that is written, and no key name or value becomes part of a remote command. The host is chosen once, before planning.
 */
import { clusterIdsOf, TargetCluster, type UndeleteBackups } from '@etcd-ops/actions/undelete';
import { cancelled, EtcdOpsError, generalRemedy, isEtcdOpsError, orError, readRecordedCluster } from '@etcd-ops/core';
import { askInTurn, type EtcdAccess } from '@etcd-ops/etcd-client';
import { findMissingCredentials } from '@etcd-ops/health';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { writerAccess } from '../daemon/writer-access.ts';
import type { SshOptions, SshUse } from '../options/ssh-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { say } from '../output/say.ts';

type ReachOptions = Parameters<typeof writerAccess>[0] &
  SshOptions & { sshUse?: SshUse; clusterName: string; allowOtherCluster: boolean; output: string };

export interface ReachedEtcd {
  cluster: TargetCluster;
  /** The name of the cluster in the question before writing. */
  target: string;
  isOverSsh?: boolean;
}

interface Search {
  access: EtcdAccess;
  /** The ids that the cluster may have. Any id is accepted if the list is empty. The plan checks the id again, for its own timeline. */
  clusterIds: readonly string[];
  signal: AbortSignal;
}

/** The timeouts for testing a direct connection. They are short, because a firewall drops packets silently, and SSH is tried next. */
const DIRECT_TIMEOUTS = { connectTimeoutMs: 2_000, requestTimeoutMs: 3_000 };
/** How long one endpoint is tested before the next one is tested too. */
const PATIENCE_MS = 200;

/**
 * @param opened Collects the connections to close when the command ends.
 * @throws EtcdOpsError ETCD_UNREACHABLE or ETCD_WRONG_CLUSTER if no SSH host leads to the cluster of the backups; ETCD_AUTH, CANCELLED.
 */
export async function reachEtcd(
  options: ReachOptions,
  backups: UndeleteBackups,
  { opened, signal }: { opened: AsyncDisposableStack; signal: AbortSignal },
): Promise<ReachedEtcd> {
  const access = opened.use(await writerAccess(options)).value;
  const direct = (endpoints: string[]): ReachedEtcd => ({
    cluster: opened.use(new TargetCluster({ ...access, endpoints }, signal)),
    target: endpoints.join(', '),
  });
  if (options.sshUse === undefined) return direct(access.endpoints);

  const repository = await backups.repository(false);
  const known = repository?.inventory.timelines.flatMap(({ timeline }) => clusterIdsOf(repository, timeline)) ?? [];
  const search = { access, clusterIds: options.allowOtherCluster ? [] : known, signal };
  const failures: EtcdOpsError[] = [];
  const note = (text: LocalizedText): void => (isForPrograms(options) ? undefined : say(text));
  if (options.sshUse === 'fallback') {
    const working = await findDirectEndpoint(search);
    if (!isEtcdOpsError(working)) return direct([...new Set([working, ...access.endpoints])]);
    failures.push(findMissingCredentials(working) ?? working);
    note({
      en: 'This machine cannot use etcd directly, so the saved SSH hosts are used.',
      zh: '本机无法直接访问 etcd，因此使用已保存的 SSH 主机。',
    });
  }

  const { combineFailures, parseNamedHost, tunnelToEtcd } = await import('@etcd-ops/actions/hosts');
  const { connect } = (await import('../recover/ssh-connector.ts')).sshConnector(options);
  const recorded = repository && (await readRecordedCluster(repository.store, options.clusterName, { signal }));
  const peerUrls = recorded?.members.flatMap((member) => member.peerUrls) ?? [];
  const destinations = [...new Set(options.ssh!.map((entry) => parseNamedHost(entry).destination))];
  for (const destination of destinations) {
    note({ en: `Connecting to etcd through ${destination} ...`, zh: `正在通过 ${destination} 连接 etcd……` });
    const reached = await orError(async () => {
      await using attempt = new AsyncDisposableStack();
      const shell = attempt.use(await connect(destination, signal, destinations[0]));
      const { endpoint } = attempt.use(await tunnelToEtcd(shell, { peerUrls, signal }));
      const { tls: _, ...logins } = access;
      const cluster = attempt.use(new TargetCluster({ ...logins, endpoints: [endpoint] }, signal));
      await requireOwnCluster(cluster, endpoint, search).catch((error: unknown) => {
        throw isEtcdOpsError(error) && isWorthAnotherTry(error) ? onHost(destination, error) : error;
      });
      opened.use(attempt.move());
      return { cluster, target: `${endpoint} (ssh ${destination})`, isOverSsh: true };
    });
    // Ctrl-C also ends ssh, which looks like a lost connection.
    if (signal.aborted) throw cancelled();
    if (!isEtcdOpsError(reached)) return reached;
    if (!isWorthAnotherTry(reached)) throw reached;
    failures.push(reached);
    if (destination !== destinations.at(-1)) note(failureTexts(reached).message);
  }
  throw allFailed(combineFailures(failures), failures.slice(-destinations.length));
}

/** Returns an endpoint at which this machine reaches the cluster of the backups, or else the first failure. */
async function findDirectEndpoint(search: Search): Promise<string | EtcdOpsError> {
  const { access, signal } = search;
  let firstFailure: EtcdOpsError | undefined;
  const found = await askInTurn(
    access.endpoints,
    async (endpoint, stop) => {
      using cluster = new TargetCluster({ ...access, ...DIRECT_TIMEOUTS, endpoints: [endpoint] }, stop);
      await requireOwnCluster(cluster, endpoint, search);
      return endpoint;
    },
    {
      patienceMs: PATIENCE_MS,
      signal,
      onFailure(error) {
        if (!isEtcdOpsError(error) || !isWorthAnotherTry(error)) throw error;
        firstFailure ??= error;
      },
    },
  );
  return found?.answer ?? firstFailure!;
}

/** Also fails if the member has no leader, so a member that is cut off from the others is not chosen. */
async function requireOwnCluster(cluster: TargetCluster, endpoint: string, { clusterIds }: Search): Promise<void> {
  const { clusterId } = await cluster.head();
  if (clusterIds.length === 0 || clusterIds.includes(clusterId)) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `etcd at ${endpoint} has the cluster ID ${clusterId}, but the backups belong to ${clusterIds.at(-1)}`,
      zh: `${endpoint} 上 etcd 的集群 ID 是 ${clusterId}，而备份属于 ${clusterIds.at(-1)}`,
    },
    remedy: {
      en: 'Check --cluster-name. To write into another cluster on purpose, pass --ssh and --allow-other-cluster.',
      zh: '请检查 --cluster-name。确实要写入另一个集群时，请同时给出 --ssh 和 --allow-other-cluster。',
    },
  });
}

/** A rejected password or a mistake in the settings would be the same on every host. */
function isWorthAnotherTry({ code }: EtcdOpsError): boolean {
  return /^(?:HOST|ETCD)_/.test(code) && code !== 'ETCD_AUTH';
}

function onHost(destination: string, cause: EtcdOpsError): EtcdOpsError {
  const { message, remedy } = failureTexts(cause);
  return new EtcdOpsError(cause.code, {
    message: { en: `${destination}: ${message.en}`, zh: `${destination}：${message.zh}` },
    ...(cause.code === 'ETCD_WRONG_CLUSTER' && { remedy }),
    cause,
  });
}

/** @param attempts All failed attempts, of which `ofHosts` went through a host. */
function allFailed(attempts: EtcdOpsError, ofHosts: readonly EtcdOpsError[]): EtcdOpsError {
  const isOtherCluster = ofHosts.every(({ code }) => code === 'ETCD_WRONG_CLUSTER');
  const tried = failureTexts(attempts).message;
  // If a host with the right cluster may only be down, the remedy does not offer to write into another cluster.
  const advised = isOtherCluster
    ? ofHosts[0]
    : ofHosts.find(({ code, remedy }) => code.startsWith('HOST_') && remedy !== generalRemedy(code));
  return new EtcdOpsError(isOtherCluster ? 'ETCD_WRONG_CLUSTER' : 'ETCD_UNREACHABLE', {
    message: {
      en: `The etcd cluster of the backups was not reached, so nothing was written. These attempts failed: ${tried.en}`,
      zh: `未能连接到备份所属的 etcd 集群，因此未写入任何内容。以下尝试均已失败：${tried.zh}`,
    },
    remedy:
      advised === undefined
        ? {
            en: 'Fix the problem on one of these hosts, or name a host with a running etcd with --ssh user@host.',
            zh: '请解决其中一台主机上的问题，或用 --ssh user@host 指定一台 etcd 正在运行的主机。',
          }
        : failureTexts(advised).remedy,
  });
}
