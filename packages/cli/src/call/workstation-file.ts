import { EtcdOpsError, openStore, readInventory, readWriters } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import { usesOfCall, type Call } from '../options/call.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { storeSpec } from '../store/store-spec.ts';
import { refuseReplica } from '../store/refuse-replica.ts';

/**
 * Prevents a command on a workstation from adding unencrypted backups to an encrypted repository. The configuration that `init` writes for
 * a workstation has no encryption recipients and no retention policy. Returns true if the command takes one backup and must set the option
 * `likeDaemon`. That option applies the settings that the daemon recorded in the repository.
 * @throws EtcdOpsError USAGE for a daemon, an import, or a write to an off-site copy; any error of the store.
 */
export async function needsRecordedEncryption(call: Call): Promise<boolean> {
  const { options } = call;
  const { writes, isDaemon } = usesOfCall(call);
  const hasRecipients = (options.encryptionRecipients ?? options.encryptionRecipientsFile) !== undefined;
  if (writes === undefined || hasRecipients) return false;
  const repository = options as RepositoryOptions;
  const { isEncrypted, isRecorded, lastHost } = await inspectRepository(repository);
  // `init` saves a private key only for encrypted backups, so a key in the local configuration proves that the backups are encrypted. An
  // attacker with access to the backup store could make the store look unencrypted, but could not change the local configuration.
  const hasKey = (options.identityFile ?? options.identityCommand) !== undefined;
  if (!isEncrypted && !hasKey) return false;
  if (options['once'] === true && (isRecorded || hasKey)) return true;
  const daemonRemedy = {
    en: `Start the daemon on ${lastHost ?? 'an etcd host'}. To take one backup from this machine, add --once. To run the daemon on this machine, first run \`etcd-ops init --role host\`.`,
    zh: `请在 ${lastHost ?? 'etcd 主机'} 上启动守护进程。若只需从本机备份一次，请加上 --once；若要让本机承担备份，请运行 \`etcd-ops init --role host\`。`,
  };
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The backups of ${repository.clusterName} are encrypted, but this workstation's settings have no public keys`,
      zh: `${repository.clusterName} 的备份已加密，而这台工作站的设置中没有公钥`,
    },
    remedy:
      isDaemon === true
        ? daemonRemedy
        : {
            en: 'Specify the public keys with --encryption-recipients.',
            zh: '请用 --encryption-recipients 指定接收者。',
          },
  });
}

async function inspectRepository(
  repository: RepositoryOptions,
): Promise<{ isEncrypted: boolean; isRecorded: boolean; lastHost: string | undefined }> {
  const { clusterName: cluster } = repository;
  await using store = await openStore(storeSpec(repository));
  await refuseReplica(store, cluster);
  const { timelines, writers = [] } = await readInventory(store, cluster);
  // All full snapshots are checked, not only the latest. Another workstation may already have added an unencrypted snapshot by mistake.
  const hasEncrypted = timelines.some(({ fulls }) => fulls.some(({ manifest }) => manifest.encryption !== undefined));
  const isRecorded = (await readStoredSpec(store, cluster))?.spec?.encryption !== undefined;
  const newestWriter = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).slice(-1);
  const [lastWriter] = await readWriters(store, cluster, newestWriter);
  return { isEncrypted: hasEncrypted || isRecorded, isRecorded, lastHost: lastWriter?.record.host };
}
