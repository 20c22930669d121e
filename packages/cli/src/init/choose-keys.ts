import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  canOpenNewest,
  checkRecipients,
  encodeClusterName,
  EtcdOpsError,
  Identities,
  isEtcdOpsError,
  orError,
  type ObjectStore,
} from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { parsePath } from '@etcd-ops/texts/parse';
import { identitiesOf } from '../options/packing-options.ts';
import { say } from '../output/say.ts';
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
  /** Absent if an earlier run has written the file. */
  text?: string;
}

/**
 * Encrypts a new cluster to two keys: one that the daemons keep for their proofs, and a recovery key for the day on which the hosts are gone.
 * @throws EtcdOpsError CONFIG_INVALID for a given key that is none.
 */
export async function createKeys({ given, draft }: InitContext, cluster: string): Promise<RecoveryKey | undefined> {
  if (!given.encrypt) return undefined;
  const path = resolve(given.recoveryKeyFile ?? `${encodeClusterName(cluster)}-recovery-key.txt`);
  const ofUser = [
    ...(given.encryptionRecipients ?? []),
    ...((await identitiesOf({ identityFile: given.identityFile ?? [] }))?.recipients ?? []),
  ];
  if (ofUser.length === 0 && draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    return existsSync(path) ? { path } : undefined;
  }

  adoptLeftKey(draft);
  let ofDaemons = await identitiesOf(await draft.options());
  if (ofDaemons === undefined) {
    ofDaemons = await Identities.generate({ beside: ofUser });
    keepKey(draft, ofDaemons.keyFileText());
  }
  const encryptTo = async (others: readonly string[]): Promise<void> =>
    draft.set('encryptionRecipients', (await checkRecipients([...ofDaemons.recipients, ...others])).texts);
  if (ofUser.length > 0) {
    await encryptTo(ofUser);
    return undefined;
  }
  const isWritten = existsSync(path);
  const recovery = await (isWritten
    ? Identities.fromFiles([path])
    : Identities.generate({ beside: ofDaemons.recipients }));
  await encryptTo(recovery.recipients);
  return isWritten ? { path } : { path, text: recovery.keyFileText() };
}

/**
 * Gives this machine a key for existing backups. Where the repository has that of the daemons, the recovery key only opens it, and is not kept.
 * @throws EtcdOpsError IDENTITY_MISSING for a key that does not open the newest backup; USAGE when a host cannot learn the recipients.
 */
export async function obtainKey(
  context: InitContext,
  store: ObjectStore,
  { name, stored, etcd }: ChosenCluster,
): Promise<void> {
  const { given, draft, warnings } = context;
  const { encryption } = stored?.spec ?? {};
  if (etcd !== undefined) {
    if (given.encryptionRecipients !== undefined) {
      const known = draft.values.get('encryptionRecipients') ?? encryption?.recipients ?? [];
      draft.set('encryptionRecipients', (await checkRecipients([...known, ...given.encryptionRecipients])).texts);
    } else if (!draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
      if (encryption?.recipientsFile !== undefined) throw unknownRecipients(encryption.recipientsFile);
      draft.offer('encryptionRecipients', encryption?.recipients);
    }
  }
  const opensWith = (identities: Identities | undefined) => whyClosed(store, name, identities);
  if (encryption === undefined && (await opensWith(undefined)) === undefined) return;

  adoptLeftKey(draft);
  const own = await identitiesOf(await draft.options());
  const isOwnEnough = own !== undefined && given.identityFile === undefined && (await opensWith(own)) === undefined;
  const key = isOwnEnough ? own : await obtainFromUser(context, opensWith);
  if (key === undefined) {
    if (own !== undefined) throw (await opensWith(own))!;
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
  const ofDaemons =
    shared?.identity === undefined ? undefined : await Identities.from({ texts: [{ name, text: shared.identity }] });
  keepKey(
    draft,
    (ofDaemons !== undefined && (await opensWith(ofDaemons)) === undefined ? ofDaemons : key).keyFileText(),
  );
}

/** Returns a key that opens the backups. After a wrong answer it asks again, so that the earlier answers are not lost. */
async function obtainFromUser(
  { given, ask }: InitContext,
  whyClosedTo: (key: Identities) => Promise<EtcdOpsError | undefined>,
): Promise<Identities | undefined> {
  const tried = async (sources: Parameters<typeof Identities.from>[0]): Promise<Identities> => {
    const key = await Identities.from(sources);
    const closed = await whyClosedTo(key);
    if (closed !== undefined) throw closed;
    return key;
  };
  if (given.identityFile !== undefined) return await tried({ files: given.identityFile });
  for (;;) {
    const text = await ask.secret(WHICH_KEY, { skipsComments: true });
    if (text === undefined) return undefined;
    // What is no file may be a mistyped key, which no message may repeat as a path.
    const path = parsePath(text);
    const key = await orError(() =>
      tried(existsSync(path) ? { files: [path] } : { texts: [{ name: '--identity-file', text }] }),
    );
    if (!isEtcdOpsError(key)) return key;
    say(failureLine(key));
  }
}

/** Returns undefined if the keys open the newest backup, or if there is none. */
async function whyClosed(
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

/** A key may have outlived its file of settings. */
function adoptLeftKey(draft: SettingsDraft): void {
  const path = draft.secretPath('identityFile');
  if (existsSync(path)) draft.offer('identityFile', path);
}

/** Keys are only ever added, because an earlier one may be the last that opens some backup. */
function keepKey(draft: SettingsDraft, text: string): void {
  const path = draft.secretPath('identityFile');
  const earlier = existsSync(path) ? readFileSync(path, 'utf8') : '';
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
