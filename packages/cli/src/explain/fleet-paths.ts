import { isAbsolute } from 'node:path';
import { describeError, EtcdOpsError, isMissing } from '@etcd-ops/core';
import { usesOfCall } from '../options/call.ts';
import { flagName, type Command } from '../options/define-command.ts';
import type { KnownCluster } from '../choose-cluster/known-cluster.ts';
import { askFleet, fleetOfEnvironment, type Host } from '../choose-cluster/list-known.ts';
import { etcdAccessFlags } from '../options/etcd-options.ts';
import { isPathFlag } from '../options/spec-fields.ts';
import type { FailedCall } from './failed-call.ts';

/** Groups of options that are file paths in a fleet's configuration. If one file of a group is missing, the others usually are too. */
const PATH_GROUPS = [
  ['bucket', 'storeCredentialsFile', 'storeCredentialsDir', 'storeCacert'],
  Object.entries(etcdAccessFlags).flatMap(([key, flag]) => (isPathFlag(flag) ? [key] : [])),
];

/**
 * Improves the error of a command that took a file path from a fleet's configuration. For example, the path may name a certificate that
 * exists only in the fleet's containers. Other errors are returned unchanged. This function requests the configuration from the fleet
 * again, because commands do not all obtain it in the same way.
 */
export async function explainByFleet(error: EtcdOpsError, call: FailedCall, host: Host): Promise<EtcdOpsError> {
  const { options, target } = call;
  if (error.code.startsWith('BUS_')) return error;
  // If the fleet's restorer service ran this command, the file is missing on the host of that service. Copying the file to this machine
  // would not help.
  if (usesOfCall(call).fleet === 'runs-command') return error;
  // Find the absolute paths in the message, such as `/etc/ssl/ca.pem` in `cannot open '/etc/ssl/ca.pem'`.
  const pathsInError = describeError(error).match(/(?<=^|[\s'"])\/[^\s'":,;]+/g) ?? [];
  if (!pathsInError.some(isMissing)) return error;
  try {
    const nats = options['nats'] === undefined ? fleetOfEnvironment(host) : options;
    const clusters = nats === undefined ? [] : await askFleet({ options: nats });
    const cluster = clusters.find(({ name }) => name === target.clusterName);
    return cluster === undefined ? error : explainFleetPaths(error, cluster, call);
  } catch {
    // Report the original error, not the error of this lookup.
    return error;
  }
}

/** Replaces the remedy of an error about a configured path that does not exist here. The error code and exit code are unchanged. */
export function explainFleetPaths(
  error: EtcdOpsError,
  { store, etcd }: Pick<KnownCluster, 'store' | 'etcd'>,
  { command, settings }: { command: Command; settings: Pick<ReadonlySet<string>, 'has'> },
): EtcdOpsError {
  const pathOf = (key: string): string => (store[key] ?? etcd[key] ?? '') as string;
  const isAbsent = (key: string): boolean =>
    key in command.flags && !settings.has(key) && isAbsolute(pathOf(key)) && isMissing(pathOf(key));
  // Choose the group of missing paths that the error mentions.
  const absent = PATH_GROUPS.map((group) => group.filter(isAbsent)).find((group) =>
    group.some((key) => describeError(error).includes(pathOf(key))),
  );
  if (absent === undefined) return error;
  const flags = absent.map((key) => `--${flagName(key)}`);
  const paths = absent.map(pathOf);
  return EtcdOpsError.relayed(error.code, {
    // The message must not say that there are no backups, because the directory may exist on the hosts of the fleet's services.
    message: absent.includes('bucket')
      ? { en: 'The backups are not on this machine', zh: '备份不在本机上' }
      : error.message,
    cause: error.cause,
    facts: error.facts,
    remedy: {
      en: `The fleet's configuration refers to ${paths.join(', ')}. These paths are in the services' containers or on their hosts, not on this machine. Specify a local copy or mount with ${flags.join(', ')}. Or run the command where the services run, for example with \`docker compose run --rm cli\`.`,
      zh: `${paths.join('、')} 是多集群服务的容器或主机中的路径，本机没有。请用 ${flags.join('、')} 指定本机上的副本或挂载点；或在服务所在之处执行该命令，如 \`docker compose run --rm cli\`。`,
    },
  });
}
