import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  canOpenNewest,
  checkRecipients,
  clusterRecordKey,
  encodeClusterName,
  EtcdOpsError,
  Identities,
  isEtcdOpsError,
  orError,
  readClusterRecord,
  standingWeakenings,
  type ObjectStore,
} from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import { failureLine } from '@etcd-ops/texts/failures';
import { identitiesOf } from '../options/packing-options.ts';
import { say } from '../output/say.ts';
import { readTypedKey } from '../recover/recovery-key.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer } from './questions.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { adoptReceivers, readSharedSecrets } from './shared-secrets.ts';

const WHICH_KEY = {
  en: 'The backups are encrypted. Paste the recovery key (AGE-SECRET-KEY-1...) that the first host wrote, or the path of its file.',
  zh: '备份已加密。请粘贴第一台主机生成的恢复密钥（AGE-SECRET-KEY-1...），或其文件的路径。',
};

/** A key that the user has to take away from this host. */
export interface RecoveryKey {
  path: string;
  /** The content of the key file. It is undefined if an earlier run has written that file. */
  text?: string;
}

/**
 * Chooses the age keys of a new cluster during `init`. Backups are encrypted to two recipients (public keys): the daemons' key, which stays
 * on the hosts for test restores, and a recovery key, which the user keeps elsewhere. A key that the user gives serves as the recovery key.
 * @throws EtcdOpsError CONFIG_INVALID for a given key that is invalid.
 */
export async function createKeys({ given, draft }: InitContext, cluster: string): Promise<RecoveryKey | undefined> {
  if (!given.encrypt) return undefined;
  const path = resolve(given.recoveryKeyFile ?? `${encodeClusterName(cluster)}-recovery-key.txt`);
  const userRecipients = [
    ...(given.encryptionRecipients ?? []),
    ...((await identitiesOf({ identityFile: given.identityFile ?? [] }))?.recipients ?? []),
  ];
  if (userRecipients.length === 0 && draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    return existsSync(path) ? { path } : undefined;
  }

  adoptExistingKey(draft);
  let daemonKey = await identitiesOf(await draft.options());
  if (daemonKey === undefined) {
    daemonKey = await Identities.generate({ beside: userRecipients });
    appendKey(draft, daemonKey.keyFileText());
  }
  const encryptTo = async (others: readonly string[]): Promise<void> =>
    draft.set('encryptionRecipients', (await checkRecipients([...daemonKey.recipients, ...others])).texts);
  if (userRecipients.length > 0) {
    await encryptTo(userRecipients);
    return undefined;
  }
  const isWritten = existsSync(path);
  const recovery = await (isWritten
    ? Identities.fromFiles([path])
    : Identities.generate({ beside: daemonKey.recipients }));
  await encryptTo(recovery.recipients);
  return isWritten ? { path } : { path, text: recovery.keyFileText() };
}

/**
 * Gives this machine a key for existing backups. If the repository holds the daemons' key in encrypted form, the recovery key only decrypts
 * that key, and is not kept.
 * @throws EtcdOpsError IDENTITY_MISSING for a key that does not open the newest backup; USAGE when a host cannot learn the recipients.
 */
export async function obtainKey(
  context: InitContext,
  store: ObjectStore,
  { name, stored, etcd, lacksBackup = false }: ChosenCluster,
): Promise<void> {
  const { given, draft, warnings } = context;
  const encryption = stored?.spec && (stored.spec.encryption ?? (await readDroppedEncryption(context, store, name)));
  const recorded = encryption?.recipients ?? [];
  if (etcd !== undefined) {
    requireRecordedRecipients(context, recorded);
    if (given.encryptionRecipients !== undefined) {
      const known = draft.values.get('encryptionRecipients') ?? encryption?.recipients ?? [];
      draft.set('encryptionRecipients', (await checkRecipients([...known, ...given.encryptionRecipients])).texts);
    } else if (!draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
      if (encryption?.recipientsFile !== undefined) throw unknownRecipients(encryption.recipientsFile);
      draft.setDefault('encryptionRecipients', encryption?.recipients);
    }
  }
  // Returns the error if the keys do not fit. Before the first backup, they can only be compared with the recorded recipients.
  const checkKey = async (identities: Identities | undefined) => {
    if (!lacksBackup) return await findDecryptionError(store, name, identities);
    const fits = recorded.length === 0 || recorded.some((one) => identities?.recipients.includes(one));
    return fits ? undefined : unfinishedSetUp(name);
  };
  if (encryption === undefined && (await checkKey(undefined)) === undefined) return;
  if (
    etcd !== undefined &&
    stored?.spec === undefined &&
    given.encrypt &&
    !draft.has('encryptionRecipients', 'encryptionRecipientsFile')
  ) {
    const message = {
      en: `The backups of ${name} are encrypted, but the bucket does not say to which keys`,
      zh: `${name} 的备份已加密，但无法从 bucket 得知其接收者`,
    };
    throw missingAnswer(message, '--encryption-recipients');
  }

  adoptExistingKey(draft);
  const own = await identitiesOf(await draft.options());
  const isOwnEnough = own !== undefined && given.identityFile === undefined && (await checkKey(own)) === undefined;
  const key = isOwnEnough ? own : await obtainFromUser(context, checkKey);
  if (key === undefined) {
    if (own !== undefined) throw (await checkKey(own))!;
    // The host that failed may never have shown its recovery key.
    if (lacksBackup) throw unfinishedSetUp(name);
    if (given.recoveryKeyFile !== undefined) {
      warnings.push({
        en: `No key is written to ${given.recoveryKeyFile}, because the first host has made the recovery key.`,
        zh: `不会向 ${given.recoveryKeyFile} 写入密钥，因为恢复密钥已由第一台主机生成。`,
      });
    }
    warnings.push({
      en: 'This machine has no key, so it can neither restore nor prove the backups. Run init again with --identity-file and the recovery key.',
      zh: '本机没有密钥，既不能恢复也不能验证备份。请带上 --identity-file 与恢复密钥再次运行 init。',
    });
    return;
  }
  // After a rotation by hand, the shared secrets belong to an earlier key.
  const shared = await readSharedSecrets(store, name, key).catch((error: unknown) => {
    if (isEtcdOpsError(error, 'IDENTITY_MISSING')) return undefined;
    throw error;
  });
  if (etcd !== undefined) adoptReceivers(draft, shared ?? {});
  if (isOwnEnough) return;
  const daemonKey =
    shared?.identity === undefined ? undefined : await Identities.from({ texts: [{ name, text: shared.identity }] });
  appendKey(
    draft,
    (daemonKey !== undefined && (await checkKey(daemonKey)) === undefined ? daemonKey : key).keyFileText(),
  );
}

/** Returns the encryption that was recorded before a misconfigured daemon dropped it, so that a new host still encrypts. */
async function readDroppedEncryption(
  { given, draft }: InitContext,
  store: ObjectStore,
  cluster: string,
): Promise<ClusterSpec['encryption']> {
  if (!given.encrypt || draft.earlier.has('standby')) return undefined;
  const record = await readClusterRecord(store, cluster);
  const dropped = record && standingWeakenings(record, Date.now()).find(({ what }) => what === 'encryption');
  return parseRecordedSpec(dropped?.before)?.encryption;
}

/** Requires this host to encrypt to all recorded recipients. Otherwise the recovery key might not open its backups after a takeover. */
function requireRecordedRecipients({ given, draft }: InitContext, recorded: readonly string[]): void {
  const own = draft.values.get('encryptionRecipients');
  if (own === undefined || draft.has('encryptionRecipientsFile')) return;
  const missing = recorded.filter((one) => !own.includes(one) && given.encryptionRecipients?.includes(one) !== true);
  if (missing.length === 0) return;
  if (given.overwrite) return draft.set('encryptionRecipients', recorded);
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `This host would not encrypt to ${missing.join(' and ')}, as the host that backs up does`,
      zh: `负责备份的主机会加密给 ${missing.join(' 与 ')}，而本机不会`,
    },
    remedy: {
      en: "To take that host's recipients, add --overwrite, and --identity-file with its recovery key. To keep those of this host, write them into that host's file, and restart its daemon.",
      zh: '若要采用那台主机的接收者，请加上 --overwrite，并用 --identity-file 给出它的恢复密钥。若要保留本机的接收者，请把它们写入那台主机的文件并重启其守护进程。',
    },
  });
}

function unfinishedSetUp(cluster: string): EtcdOpsError {
  return new EtcdOpsError('IDENTITY_MISSING', {
    message: {
      en: `Another run of init has chosen the keys of ${cluster}, but has stored no backup yet`,
      zh: `另一次 init 已为 ${cluster} 选定密钥，但尚未存入任何备份`,
    },
    remedy: {
      en: `Finish init on that host, or give its recovery key with --identity-file. If both are lost, delete ${clusterRecordKey(cluster)} from the bucket.`,
      zh: `请在那台主机上完成 init，或用 --identity-file 给出它的恢复密钥。若两者均已丢失，请从 bucket 中删除 ${clusterRecordKey(cluster)}。`,
    },
  });
}

/** Returns a key that opens the backups. After a wrong answer it asks again, so that the earlier answers are not lost. */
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
  // A playbook may give all hosts the same file, whichever of them is first.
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

/** Returns undefined if the keys open the newest backup, or if there is none. */
async function findDecryptionError(
  store: ObjectStore,
  cluster: string,
  identities: Identities | undefined,
): Promise<EtcdOpsError | undefined> {
  try {
    const { opens, recipients } = await canOpenNewest(store, cluster, identities);
    if (opens) return undefined;
    return new EtcdOpsError('IDENTITY_MISSING', {
      message: {
        en: `The key does not open the newest backup of ${cluster}, which is encrypted to ${recipients.join(' or ')}`,
        zh: `该密钥打不开 ${cluster} 最新的备份；它加密给了 ${recipients.join(' 或 ')}`,
      },
    });
  } catch (error) {
    if (isEtcdOpsError(error, 'NO_BACKUP')) return undefined;
    throw error;
  }
}

/** Reuses the key in the private folder, which remains when the file of settings is deleted. */
function adoptExistingKey(draft: SettingsDraft): void {
  const path = draft.secretPath('identityFile');
  if (existsSync(path)) draft.setDefault('identityFile', path);
}

/** Keys are only ever added, because an earlier one may be the last that opens some backup. */
export function appendKey(draft: SettingsDraft, text: string): void {
  const path = draft.secretPath('identityFile');
  const earlier = draft.secrets.get(path) ?? (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const others = draft.values.get('identityFile')?.filter((one) => one !== path) ?? [];
  draft.setSecret('identityFile', earlier.includes(text) ? earlier : `${earlier}${earlier && '\n'}${text}`);
  draft.set('identityFile', [path, ...others]);
}

function unknownRecipients(file: string): EtcdOpsError {
  const message = {
    en: `The other hosts read their recipients from ${file}, which the bucket does not have`,
    zh: `其他主机从 ${file} 读取接收者，而 bucket 中没有该文件`,
  };
  return missingAnswer(message, '--encryption-recipients');
}
