import { readEncryptionConfig } from '@etcd-ops/actions/selection';
import { currentDiskRecord } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import { UsageError, type LocalizedText } from '@etcd-ops/texts';
import type { Call, CallOptions, SavedSettings } from '../options/call.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { namesOtherBackups, ownsEndpoints } from './known-cluster.ts';
import type { Host } from './list-known.ts';
import { isReadable } from '../settings/service-folders.ts';

/**
 * Reads the keys with which this host's Kubernetes API server encrypts objects in etcd. This is done only if the command works on the
 * cluster that `init` set up on this host. The key file is located each time, because a key rotation may move it. The user did not ask for
 * these keys, so a problem with the file causes only a note.
 * @param call A call with complete options, as `resolveTarget` returns them.
 */
export async function readFoundKeys(call: Call, { environment, tell }: Host): Promise<EncryptionConfig | undefined> {
  const { options, saved } = call;
  if (saved?.role !== 'host') return undefined;
  if ((options['encryptionConfig'] ?? options['nats']) !== undefined) return undefined;
  const { findEncryptionConfig } = await import('@etcd-ops/actions/hosts');
  const search = { root: environment['ETCD_OPS_SYSTEM_ROOT'], recorded: currentDiskRecord().encryptionConfig };
  const keyFile = await findEncryptionConfig(search).catch(() => undefined);
  const daemon = keyFile && readDaemonOptions(saved);
  if (keyFile === undefined || daemon === undefined) return undefined;
  // Check that the backups belong to the etcd of Kubernetes, because a control-plane host may also back up the etcd of an application.
  const isKubernetesEtcd = keyFile.endpoints.some((endpoint) => ownsEndpoints({ etcd: daemon }, [endpoint]));
  if (!isKubernetesEtcd && daemon['controlPlaneFiles'] !== true) return undefined;

  const { path } = keyFile;
  const keysOrReason = mayMeanOtherCluster(call, daemon) ? otherClusterReason(path) : await readKeys(path);
  const note = (text: LocalizedText): void => (isForPrograms(options) ? undefined : tell(text));
  // A text, which has the field `en`, is the reason why the keys are not used.
  if ('en' in keysOrReason) {
    note({
      en: `The API server's encryption keys are not used. ${keysOrReason.en}`,
      zh: `未使用 API server 的密钥。${keysOrReason.zh}`,
    });
    return undefined;
  }
  if (!keysOrReason.hasKeys) return undefined;
  note({ en: `Using the API server's encryption keys from ${path}`, zh: `API server 的密钥取自 ${path}` });
  return keysOrReason;
}

/** Returns the daemon's options, or undefined if they are invalid. In that case the command continues without the API server's keys. */
function readDaemonOptions(saved: SavedSettings): CallOptions | undefined {
  try {
    return saved.daemonOptions();
  } catch {
    return undefined;
  }
}

function mayMeanOtherCluster(call: Call, daemon: CallOptions): boolean {
  const { endpoints = [], allowOtherCluster } = call.options;
  return allowOtherCluster === true || namesOtherBackups(call, daemon) || !ownsEndpoints({ etcd: daemon }, endpoints);
}

function otherClusterReason(path: string): LocalizedText {
  return {
    en: `These backups may belong to another cluster than the one on this host. To use the keys anyway, add --encryption-config ${path}`,
    zh: `此命令可能指向另一个集群。若密钥适用，请给出 --encryption-config ${path}`,
  };
}

/** Returns the keys, or the reason why they cannot be read. */
async function readKeys(path: string): Promise<EncryptionConfig | LocalizedText> {
  try {
    return (await readEncryptionConfig([path], { isFound: true }))!;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const { en, zh } = error.problems[0]!.message;
    // Suggest sudo only if missing permissions are the likely cause.
    return isReadable(path) || process.getuid?.() === 0
      ? { en, zh }
      : {
          en: `${en}. To read encrypted objects, use sudo, or pass a copy of the file with --encryption-config.`,
          zh: `${zh}。如需读取加密的对象，请使用 sudo，或用 --encryption-config 提供其副本。`,
        };
  }
}
