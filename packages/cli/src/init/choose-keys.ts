import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  canOpenNewest,
  checkRecipients,
  clusterRecordKey,
  encodeClusterName,
  EtcdOpsError,
  fingerprintOf,
  Identities,
  isEtcdOpsError,
  orError,
  type ObjectStore,
} from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { identitiesOf } from '../options/packing-options.ts';
import { say } from '../output/say.ts';
import { readTypedKey } from '../recover/recovery-key.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer } from './questions.ts';
import { confirmRecipients } from '../store/confirm-recipients.ts';
import { deriveDaemonKey, type HostSecrets } from '../store/host-secrets.ts';
import { chooseRecipients, readOwnRecipients } from './choose-recipients.ts';
import { adoptExistingKey, updateKeyFile } from './key-file.ts';

const WHICH_KEY = {
  en: 'The backups are encrypted. Paste the recovery key (AGE-SECRET-KEY-1...) that init created on the first host, or the path of its file.',
  zh: '备份已加密。请粘贴第一台主机生成的恢复密钥（AGE-SECRET-KEY-1...），或其文件的路径。',
};

const KEY_IS_KEPT = {
  en: "The bucket has no usable copy of the daemon's encryption key, so the key that you provided is saved on this machine.",
  zh: 'bucket 中没有能解密备份的守护进程密钥，因此本机会保存你给出的密钥。',
};

/** The recovery key, which the user has to move off this host. */
export interface RecoveryKey {
  path: string;
  /** The content of the key file. It is undefined if an earlier run has written that file. */
  text?: string;
}

/**
 * Chooses the age keys of a new cluster during `init`. Backups are encrypted to two recipients: the daemon's encryption key, which stays on
 * the hosts for test restores, and a recovery key, which the user keeps elsewhere. If the user provides a key, it becomes the recovery key.
 * @throws EtcdOpsError CONFIG_INVALID if the provided key is invalid.
 */
export async function createKeys({ given, draft }: InitContext, cluster: string): Promise<RecoveryKey | undefined> {
  if (!given.encrypt) return undefined;
  const path = resolve(given.recoveryKeyFile ?? `${encodeClusterName(cluster)}-recovery-key.txt`);
  const userKey = await identitiesOf({ identityFile: given.identityFile ?? [] });
  const userRecipients = [...(given.encryptionRecipients ?? []), ...(userKey?.confirmed ?? [])];
  // The settings already have recipients, so no key is created. Return the recovery key file only if it is still in use.
  if (userRecipients.length === 0 && draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    // After a key rotation, the recovery key file still contains the old key, which `init` must not present as the recovery key.
    const found = existsSync(path) ? await orError(() => Identities.fromFiles([path])) : undefined;
    if (found === undefined || isEtcdOpsError(found)) return undefined;
    const used = await readOwnRecipients(draft);
    return found.recipients.some((one) => used?.includes(one)) ? { path } : undefined;
  }

  // Keep the daemon's key if this host has one, and generate it otherwise.
  adoptExistingKey(draft);
  const hostKeys = await identitiesOf(await draft.options());
  const existingRecipients = hostKeys?.only((await readOwnRecipients(draft)) ?? hostKeys.confirmed).recipients ?? [];
  const newKey = existingRecipients.length > 0 ? undefined : await Identities.generate({ beside: userRecipients });
  const daemonRecipients = newKey?.recipients ?? existingRecipients;
  const encryptTo = async (others: readonly string[], recoveryKey: Identities | undefined): Promise<void> => {
    const confirmed = (await checkRecipients([...daemonRecipients, ...others])).texts;
    draft.set('encryptionRecipients', confirmed);
    await updateKeyFile(draft, { cluster, added: [newKey], confirmed, recoveryKey });
  };
  if (userRecipients.length > 0) {
    await encryptTo(userRecipients, userKey);
    return undefined;
  }
  // Without a key from the user, generate the recovery key, or reuse the file that an earlier run has written.
  const fileExists = existsSync(path);
  const recovery = await (fileExists
    ? Identities.fromFiles([path])
    : Identities.generate({ beside: daemonRecipients }));
  await encryptTo(recovery.confirmed, recovery);
  return fileExists ? { path } : { path, text: recovery.keyFileText() };
}

/**
 * Obtains the keys and recipients that this machine needs for existing backups. Returns the secrets that the other hosts have shared
 * through the bucket. If those secrets include the daemon's encryption key, the user's recovery key is not saved on this machine. The
 * recovery key is then used only to decrypt and authenticate the secrets.
 * @throws EtcdOpsError IDENTITY_MISSING if the key cannot decrypt the newest backup; USAGE if a host cannot determine the recipients.
 */
export async function obtainKey(
  context: InitContext,
  store: ObjectStore,
  { name: cluster, stored, etcd, lacksBackup = false }: ChosenCluster,
): Promise<HostSecrets | undefined> {
  const { given, draft, warnings } = context;
  const { encryptionRecipients, fingerprint } = given;
  const encryption = stored?.spec?.encryption;
  const recorded = encryption?.recipients ?? [];
  const savedRecipients = await readOwnRecipients(draft);
  // Returns an error if the keys cannot decrypt the backups. If there is no backup yet, the keys are compared with the recipients that are
  // recorded in the bucket.
  const checkKey = async (identities: Identities | undefined, accepted?: readonly string[]) => {
    if (!lacksBackup) return await findDecryptionError(store, cluster, identities, accepted);
    const fits = recorded.length === 0 || recorded.some((one) => identities?.recipients.includes(one));
    return fits ? undefined : unfinishedSetUpError(cluster);
  };
  // 1. Unencrypted backups need no key, although a host may turn encryption on with --encryption-recipients.
  if (encryption === undefined && (await checkKey(undefined)) === undefined && !expectsEncryption(context)) {
    if (etcd !== undefined && encryptionRecipients !== undefined) {
      await chooseRecipients(context, store, { cluster, recorded, confirmed: encryptionRecipients, decryptable: [] });
    }
    return undefined;
  }
  // 2. A host needs the recipients. If the bucket does not list them, the user must give them.
  if (etcd !== undefined && (savedRecipients ?? encryptionRecipients) === undefined) {
    if (encryption?.recipientsFile !== undefined) throw unknownRecipients(encryption.recipientsFile);
    if (stored?.spec === undefined && given.encrypt) throw unrecordedRecipients(cluster);
  }

  // 3. Find a key that decrypts the backups: this host's own, or else one from the user.
  adoptExistingKey(draft);
  const hostKeys = await identitiesOf(await draft.options());
  // Another host may have been unable to verify this host's public key, and so did not encrypt the newest backup to it. Accept that backup
  // anyway if it is encrypted to the recovery key that this host uses.
  const hostKeysError =
    hostKeys &&
    (await checkKey(
      hostKeys,
      savedRecipients?.filter((one) => !hostKeys.recipients.includes(one)),
    ));
  const areHostKeysEnough = hostKeys !== undefined && hostKeysError === undefined && given.identityFile === undefined;
  const userKey = areHostKeysEnough ? undefined : await obtainFromUser(context, checkKey);
  if (userKey === undefined && hostKeysError !== undefined) throw hostKeysError;
  const key = userKey ?? (savedRecipients === undefined ? hostKeys : hostKeys?.confirming(savedRecipients));
  // If `init` failed on the first host, the user may never have seen the recovery key.
  if (key === undefined && lacksBackup) throw unfinishedSetUpError(cluster);
  if (key === undefined) warnOfMissingKey(context);

  // 4. Confirm the recipients that the bucket records, and read the secrets that the other hosts share.
  const commandKeys = given.identityCommand && (await identitiesOf({ identityCommand: given.identityCommand }));
  const namedRecipients = [
    ...(encryptionRecipients ?? []),
    ...(commandKeys ? commandKeys.only(recorded).recipients : []),
  ];
  const evidence = { cluster, recorded, key, named: namedRecipients, fingerprint };
  const { recipients: confirmed, secrets } = await confirmRecipients(store, evidence);
  // 5. Decide which private keys to save on this machine.
  const keysToSave = userKey === undefined ? [] : [secrets?.keys];
  // The user's key is saved only if it is not a confirmed recipient, or if no daemon key can decrypt the backups.
  if (userKey?.recipients.some((one) => confirmed.includes(one)) === false) keysToSave.push(userKey);
  else if (userKey !== undefined) {
    const isSharedKeyConfirmed = secrets?.keys.recipients.some((one) => confirmed.includes(one)) === true;
    // A daemon key can be derived from the recovery key, so that the recovery key itself need not be saved.
    const derived = await deriveDaemonKey(userKey.only(confirmed), cluster);
    const canDecrypt = async (keys: Identities | undefined) =>
      keys !== undefined && (await checkKey(keys)) === undefined;
    if (!(await canDecrypt(secrets?.keys)) && !(await canDecrypt(hostKeys)) && !(await canDecrypt(derived))) {
      keysToSave.push(userKey);
      warnings.push(KEY_IS_KEPT);
    } else if (
      !isSharedKeyConfirmed &&
      !confirmed.includes(derived.recipients[0]!) &&
      (savedRecipients === undefined || given.overwrite)
    ) {
      // No confirmed daemon key exists yet, so the derived key becomes a recipient.
      confirmed.unshift(...derived.recipients);
    }
    keysToSave.push(derived.only(confirmed));
  }
  // 6. A host also sets the recipients of its own backups.
  if (etcd !== undefined) {
    const ownedRecipients = [hostKeys, ...keysToSave].flatMap((keys) => keys?.recipients ?? []);
    await chooseRecipients(context, store, {
      ...evidence,
      confirmed,
      decryptable: ownedRecipients,
      isAuthentic: secrets?.isAuthentic === true,
    });
  }
  const used = (await readOwnRecipients(draft)) ?? confirmed;
  await updateKeyFile(draft, { cluster, added: keysToSave, confirmed: used, recoveryKey: userKey, secrets });
  return secrets;
}

/**
 * Warns and returns true if this host's key cannot decrypt the newest backup. That happens if the host that wrote the backup could not
 * verify this host's public key, and therefore left that key out of the recipients.
 */
export async function warnIfLockedOut(
  { draft, warnings }: InitContext,
  store: ObjectStore,
  cluster: string,
): Promise<boolean> {
  const hostKeys = await identitiesOf(await draft.options());
  if (hostKeys === undefined || (await findDecryptionError(store, cluster, hostKeys)) === undefined) return false;
  warnings.push({
    en: "Another host does not encrypt backups with this host's key, so this host cannot run test restores. On every host, run init with --overwrite, and pass the recovery key with --identity-file. Begin with the host that you set up first.",
    zh: '另一台主机没有为本机的密钥加密，因此本机无法进行恢复测试。请先在第一台主机、再在其他主机上运行 init，带上 --overwrite，并用 --identity-file 给出恢复密钥。',
  });
  return true;
}

/** Returns whether the user expects encryption. Passing a key or a fingerprint shows that, even if the bucket records no encryption. */
function expectsEncryption({ given, draft }: InitContext): boolean {
  const hasKey = draft.has('identityFile', 'identityCommand') || existsSync(given.recoveryKeyFile ?? '');
  const isExpected = hasKey || (given.identityFile ?? given.fingerprint) !== undefined;
  return isExpected && given.encrypt && !draft.earlier.has('standby');
}

function warnOfMissingKey({ warnings }: InitContext): void {
  warnings.push({
    en: 'This machine has no private key, so it can neither restore nor test the backups. Run init again, and pass the recovery key with --identity-file.',
    zh: '本机没有密钥，既不能恢复也不能验证备份。请带上 --identity-file 与恢复密钥再次运行 init。',
  });
}

function unfinishedSetUpError(cluster: string): EtcdOpsError {
  return new EtcdOpsError('IDENTITY_MISSING', {
    message: {
      en: `Another run of init has created the keys for ${cluster}, but has not uploaded a backup yet`,
      zh: `另一次 init 已为 ${cluster} 选定密钥，但尚未上传任何备份`,
    },
    remedy: {
      en: `Finish init on the host where it was started, or pass its recovery key with --identity-file. If that host and the recovery key are both lost, delete ${clusterRecordKey(cluster)} from the bucket.`,
      zh: `请在那台主机上完成 init，或用 --identity-file 给出它的恢复密钥。若两者均已丢失，请从 bucket 中删除 ${clusterRecordKey(cluster)}。`,
    },
  });
}

/** Returns a key that decrypts the backups. After a wrong key it prompts again, so that the user's earlier answers are not lost. */
async function obtainFromUser(
  { given, ask }: InitContext,
  checkKey: (key: Identities) => Promise<EtcdOpsError | undefined>,
): Promise<Identities | undefined> {
  const requireWorkingKey = async (key: Identities): Promise<Identities> => {
    const decryptionError = await checkKey(key);
    if (decryptionError !== undefined) throw decryptionError;
    return key;
  };
  if (given.identityFile !== undefined) return await requireWorkingKey(await Identities.fromFiles(given.identityFile));
  // An Ansible playbook may pass the same --recovery-key-file to all hosts, regardless of which host creates the key.
  const files = [given.recoveryKeyFile ?? []].flat().filter((path) => existsSync(path));
  if (files.length > 0) return await requireWorkingKey(await Identities.fromFiles(files));
  for (;;) {
    const text = await ask.key(WHICH_KEY);
    if (text === undefined) return undefined;
    const key = await orError(async () => await requireWorkingKey(await readTypedKey(text)));
    if (!isEtcdOpsError(key)) return key;
    say(failureLine(key));
  }
}

/**
 * Checks that the keys can decrypt the newest backup, and returns an error if they cannot. There is no error if no backup exists, or if the
 * backup is encrypted to all `accepted` recipients.
 */
async function findDecryptionError(
  store: ObjectStore,
  cluster: string,
  identities: Identities | undefined,
  accepted: readonly string[] = [],
): Promise<EtcdOpsError | undefined> {
  try {
    const { opens, recipients } = await canOpenNewest(store, cluster, identities);
    if (opens || (accepted.length > 0 && accepted.every((one) => recipients.includes(fingerprintOf(one))))) {
      return undefined;
    }
    return new EtcdOpsError('IDENTITY_MISSING', {
      message: {
        en: `The key cannot decrypt the newest backup of ${cluster}, which is encrypted to ${recipients.join(' or ')}`,
        zh: `该密钥无法解密 ${cluster} 最新的备份；它加密给了 ${recipients.join(' 或 ')}`,
      },
    });
  } catch (error) {
    if (isEtcdOpsError(error, 'NO_BACKUP')) return undefined;
    throw error;
  }
}

function unrecordedRecipients(cluster: string): EtcdOpsError {
  const message = {
    en: `The backups of ${cluster} are encrypted, but the bucket does not record their public keys`,
    zh: `${cluster} 的备份已加密，但无法从 bucket 得知其接收者`,
  };
  return missingAnswer(message, '--encryption-recipients');
}

function unknownRecipients(file: string): EtcdOpsError {
  const message = {
    en: `The other hosts read their public keys (recipients) from the file ${file}, which is not in the bucket`,
    zh: `其他主机从 ${file} 读取接收者，而 bucket 中没有该文件`,
  };
  return missingAnswer(message, '--encryption-recipients');
}
