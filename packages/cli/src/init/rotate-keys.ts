import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import {
  checkRecipients,
  clusterRecordKey,
  encodeClusterRecord,
  EtcdOpsError,
  Identities,
  readClusterRecord,
  type ObjectStore,
} from '@etcd-ops/core';
import type { Language } from '@etcd-ops/texts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { deriveDaemonKey, openHostSecrets } from '../store/host-secrets.ts';
import { updateKeyFile } from './key-file.ts';
import type { SettingsDraft } from './settings-draft.ts';

/** A rotation replaces the recovery key and the daemon's key. */
const KEYS_REPLACED = 2;

/**
 * Plans `init --rotate-key`. Backups are encrypted to two age keys: the user's recovery key, and the daemon's encryption key. Both are
 * replaced, because the bucket holds a copy of the old daemon key that the old recovery key can decrypt. Each host derives the new daemon
 * key from the new recovery key, so all hosts get an identical key. The hosts can therefore rotate their keys in any order, and need not
 * trust the bucket. The later steps of `init` re-encrypt the shared secrets in the bucket, and the Kubernetes certificates and keys.
 */
export async function rotateKeys(
  { given, draft, warnings }: InitContext,
  store: ObjectStore,
  { name, etcd }: ChosenCluster,
): Promise<void> {
  const path = given.rotateKey!;
  const oldRecipients = draft.earlier.get('encryptionRecipients');
  if (etcd === undefined || oldRecipients === undefined || draft.has('encryptionRecipientsFile', 'identityCommand')) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--rotate-key only works on a host whose keys were set up by init, and only while etcd is running',
        zh: '--rotate-key 需要在由 init 设置了密钥的主机上运行，且 etcd 须在运行',
      },
      remedy: {
        en: 'On a workstation or a new host, pass the new key with --identity-file. Otherwise follow docs/operations/encryption.md#rotate-a-key.',
        zh: '在工作站或新主机上，请用 --identity-file 给出新密钥；其他情况请按 docs/operations/encryption.md#rotate-a-key 操作。',
      },
    });
  }
  if (!existsSync(path)) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: `The new key ${path} does not exist`, zh: `新密钥 ${path} 不存在` },
      remedy: {
        en: 'Create the key once with `age-keygen -o FILE`, from the package age, and use the same file on every host.',
        zh: '请用 `age-keygen -o FILE`（来自软件包 age）生成一次，并在每台主机上使用同一个文件。',
      },
    });
  }
  const recoveryKey = await Identities.fromFiles([path]);
  const daemonKey = await deriveDaemonKey(recoveryKey, name);
  // The same rotation has already run on this host if the derived key is a recipient.
  const isRepeated = oldRecipients.includes(daemonKey.recipients[0]!);
  if (recoveryKey.recipients.length > 1 || (!isRepeated && oldRecipients.includes(recoveryKey.recipients[0]!))) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${path} must contain exactly one key, and it must be a new key that is not in use yet`,
        zh: `${path} 必须只含一把尚未使用的密钥`,
      },
      remedy: {
        en: 'Create a new key with `age-keygen -o new-key.txt`.',
        zh: '请用 `age-keygen -o new-key.txt` 生成。',
      },
    });
  }
  const recipients = [...daemonKey.recipients, ...recoveryKey.recipients, ...(given.encryptionRecipients ?? [])];
  const confirmed = (await checkRecipients(recipients)).texts;
  draft.set('encryptionRecipients', confirmed);
  const dropped = oldRecipients.filter((one) => !confirmed.includes(one));
  // Warn if a further recipient is dropped, beyond the keys that the rotation replaces.
  if (dropped.length > (isRepeated ? 0 : KEYS_REPLACED)) {
    warnings.push({
      en: `New backups cannot be decrypted with ${dropped.join(', ')}. To keep encrypting backups for one of these keys, such as an escrow key, repeat the command and pass that public key with --encryption-recipients.`,
      zh: `新的备份不再能用 ${dropped.join('、')} 打开。若要继续为其中某把密钥（如托管密钥）加密备份，请重新运行本命令，并用 --encryption-recipients 给出其公钥。`,
    });
  }
  // If this host had no private key, read the old keys that another host has shared through the bucket. The old keys must be kept to
  // decrypt existing backups.
  const secrets = draft.has('identityFile')
    ? undefined
    : await openHostSecrets(await readClusterRecord(store, name), { cluster: name, key: recoveryKey });
  await updateKeyFile(draft, { cluster: name, added: [secrets?.keys, daemonKey], confirmed, recoveryKey });
}

/** Records that the user requested the new recipients, so that no daemon warns that the old recipients were removed. */
export async function recordRotation(store: ObjectStore, cluster: string, draft: SettingsDraft): Promise<void> {
  const record = await readClusterRecord(store, cluster);
  if (record === undefined) return;
  const rotation = { at: new Date().toISOString(), recipients: [...draft.values.get('encryptionRecipients')!] };
  await store.put(clusterRecordKey(cluster), encodeClusterRecord({ ...record, rotation }));
}

/** Returns the notification that is sent after a key rotation, instead of the test message. */
export function rotationNotice(cluster: string, language: Language = 'en'): string {
  return {
    en: `${cluster}: The keys of the backups were rotated on ${hostname()} with init --rotate-key. New backups need the new recovery key.`,
    zh: `${cluster}：已在 ${hostname()} 上用 init --rotate-key 轮换加密密钥。新的备份需要新的恢复密钥。`,
  }[language];
}
