import { join } from 'node:path';
import { isForbidden } from '@etcd-ops/core';
import { registeredDaemons } from '@etcd-ops/daemon';
import { UsageError } from '@etcd-ops/texts';
import { usesOfCall, type Call } from '../options/call.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { defaultConfigPaths, isReadable } from '../settings/service-folders.ts';
import { containsRepository } from '../store/locations.ts';
import { storedClusters } from '../store/stored-clusters.ts';
import { etcdctlEndpoints } from './known-cluster.ts';
import { fleetOfEnvironment, type Host } from './list-known.ts';

/** With one of these settings, the user has said where the backups are. */
const BACKUP_SOURCE_KEYS = ['config', 'bucket', 'storageProvider', 'stateDir', 'nats', 'fromFile', 'fromDataDir'];

/**
 * Stops a command that needs the settings of the installed service, if this user may not read them. With the defaults instead, the command
 * would report that there are no backups, or that etcd is down.
 */
export async function requireServiceSettings(call: Call, host: Host): Promise<void> {
  if (call.saved !== undefined || BACKUP_SOURCE_KEYS.some((key) => call.settings.has(key))) return;
  const { user, system } = defaultConfigPaths(host);
  const forbiddenPath = [system, join(host.service.settings, 'clusters.yaml'), host.service.state].find(isForbidden);
  if (forbiddenPath === undefined || isReadable(user) || !(await needsSettings(call, host))) return;
  throw new UsageError([
    {
      message: {
        en: `You have no permission to read ${forbiddenPath}, so run this command with sudo`,
        zh: `你无权读取 ${forbiddenPath}，请用 sudo 运行此命令`,
      },
      remedy: {
        en: "For backups other than those of this host's service, pass --bucket or --config instead.",
        zh: '若要访问的不是本机服务的备份，请改用 --bucket 或 --config 指定。',
      },
    },
  ]);
}

/** Returns whether the command would give a misleading result without the settings of the service. */
async function needsSettings(call: Call, host: Host): Promise<boolean> {
  const { repository, etcd, backsUpFirst, checksCluster, needsSavedReceivers, writes } = usesOfCall(call);
  if (needsSavedReceivers === true) return true;
  // --data-dir names the data to read, unless the command creates that directory.
  if (call.settings.has('dataDir') && typeof writes !== 'object') return false;
  // The command needs neither the backups nor the service's etcd, or the user has backups of their own.
  if ((repository !== 'finds' && etcd !== 'alone') || (await hasOwnBackups(call, host))) return false;
  // Undelete and rollback cannot work without backups. The other commands that connect to etcd can.
  if (etcd === undefined || checksCluster === true) return true;
  // The remaining commands can work on etcd alone, if the user has named it.
  if ((call.options.endpoints ?? etcdctlEndpoints(host.environment)) !== undefined) return false;
  if (etcd !== 'alone' && backsUpFirst === undefined) return true;
  // The settings are needed only if no etcd answers at the default address.
  const { liveClusterId } = await import('../daemon/live-cluster-id.ts');
  return (await liveClusterId(call.options)) === undefined;
}

/** Returns whether the user has a daemon, a fleet, or backups in the default directory. */
async function hasOwnBackups({ options }: Call, host: Host): Promise<boolean> {
  if (registeredDaemons(host.environment).length > 0 || fleetOfEnvironment(host) !== undefined) return true;
  if (options.bucket === undefined) return false;
  return (
    containsRepository(options.bucket, options.clusterName ?? DEFAULT_CLUSTER) ||
    (await storedClusters(options, host)).length > 0
  );
}
