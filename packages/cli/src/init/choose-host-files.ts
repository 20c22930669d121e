import { existsSync } from 'node:fs';
import { findControlPlaneFiles } from '@etcd-ops/actions/hosts';
import {
  checkRecipients,
  EtcdOpsError,
  isEtcdOpsError,
  isExcludedHostFile,
  orError,
  readClusterRecord,
  readHostFiles,
  type ObjectStore,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureLine } from '@etcd-ops/texts/failures';
import { identitiesOf } from '../options/packing-options.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { InitContext } from './init-context.ts';
import type { SettingsDraft } from './settings-draft.ts';

const NOT_BACKED_UP = {
  en: 'This host does not back up the certificates and encryption keys of Kubernetes. Those files are not stored in etcd',
  zh: '本机不备份 Kubernetes 的证书与加密密钥，而它们不在 etcd 中',
};
const REMEDIES = {
  off: {
    en: 'Without these files, encrypted Secrets cannot be recovered if the hosts are lost. Keep a copy, or run `sudo etcd-ops init --control-plane-files` on each host.',
    zh: '没有它们，加密的 Secret 会随主机一起丢失。请自行保存副本，或在每台主机上运行 `sudo etcd-ops init --control-plane-files`。',
  },
  elsewhere: {
    en: "No manifest or systemd unit of an API server was found on this host. Keep your own copy of the control-plane files, or run `sudo etcd-ops init --role host --control-plane-files` with --endpoints on the API server's host.",
    zh: '本机未找到 API server 的清单或 unit。请自行保存副本，或在它的主机上带 --endpoints 运行 `sudo etcd-ops init --role host --control-plane-files`。',
  },
  noKey: {
    en: 'The control-plane files of Kubernetes must be encrypted with a recovery key that no daemon has. Run init again with --control-plane-files, and pass the public key of the recovery key in --files-recipients.',
    zh: '它们需要一把任何守护进程都不持有的恢复密钥。请带上 --control-plane-files，并用 --files-recipients 给出其公钥，再次运行 init。',
  },
};
const QUESTION = {
  en: 'Also back up the certificates, keys and manifests of Kubernetes? Only the recovery key can decrypt them.',
  zh: '是否同时备份 Kubernetes 的证书、密钥和清单？只有恢复密钥能解密它们。',
};

/**
 * Decides during `init` whether this host also backs up the certificates, keys and manifests of its Kubernetes control plane, and returns
 * their paths. For a new cluster, these files are backed up by default. A new host of an existing cluster backs them up by default if the
 * other hosts do. On a host that is already set up, the user must confirm.
 * @throws EtcdOpsError USAGE if the user requested these files, but they cannot be backed up.
 */
export async function chooseHostFiles(
  context: InitContext,
  store: ObjectStore,
  { name, stored, isKubernetes }: ChosenCluster,
): Promise<string[]> {
  const { given, draft, ask, environment, warnings } = context;
  const { controlPlaneFiles: configured, withFiles = [], filesExclude = [] } = await draft.options();
  // `isRequested` is true or false if a flag or the configuration file decides, and undefined otherwise.
  const isRequested = given.controlPlaneFiles ?? (draft.has('controlPlaneFiles') ? configured : undefined);
  // Do not ask a user who already backs up files with --with-files.
  if (isRequested === undefined && (isKubernetes !== true || withFiles.length > 0)) {
    return [];
  }
  const skipFiles = (remedy: LocalizedText): string[] => {
    if (isRequested === true) {
      throw new EtcdOpsError('USAGE', { message: NOT_BACKED_UP, remedy });
    }
    warnings.push({ en: `${NOT_BACKED_UP.en}. ${remedy.en}`, zh: `${NOT_BACKED_UP.zh}。${remedy.zh}` });
    return [];
  };
  if (isRequested === false) {
    draft.set('controlPlaneFiles', 'false');
    draft.values.delete('sealedFiles');
    return skipFiles(REMEDIES.off);
  }
  const found = await findControlPlaneFiles(environment['ETCD_OPS_SYSTEM_ROOT']);
  if (found === undefined) {
    return skipFiles(REMEDIES.elsewhere);
  }
  const recorded = (await readClusterRecord(store, name))?.filesRecipients;
  const recipients = await chooseRecipients(context, recorded);
  if (recipients.length === 0) {
    return skipFiles(REMEDIES.noKey);
  }
  // The setting `standby` in the existing file shows that `init` has set up this host before.
  const isDefault = !draft.earlier.has('standby') && (stored === undefined || recorded !== undefined);
  // `answer` is undefined if the user was not asked, and the default then applies.
  const answer = isRequested ?? (given.plan ? undefined : await ask.yesOrNo(QUESTION, isDefault));
  if (!(answer ?? isDefault)) {
    return skipFiles(REMEDIES.off);
  }
  // If the user did not request these files, an unreadable file must not fail the setup of the backups.
  const paths = found.paths.filter((path) => !isExcludedHostFile(path, filesExclude));
  const failure = answer === undefined ? await orError(() => readHostFiles(paths, filesExclude)) : undefined;
  if (isEtcdOpsError(failure)) {
    const { en, zh } = failureLine(failure);
    return skipFiles({ en: `${REMEDIES.off.en} Fix this first: ${en}`, zh: `${REMEDIES.off.zh}请先解决：${zh}` });
  }
  draft.set('controlPlaneFiles', 'true');
  draft.set('filesRecipients', recipients);
  return [...found.paths, ...withFiles];
}

/**
 * Plans the encrypted archive of the control-plane files. A systemd unit that runs as root writes the archive, because the service is not
 * allowed to read the original files. That unit runs only if the archive exists.
 */
export function planSealedFiles(draft: SettingsDraft): void {
  const path = draft.secretPath('sealedFiles');
  draft.set('sealedFiles', path);
  if (!existsSync(path)) {
    draft.secrets.set(path, '{}');
  }
}

/**
 * Returns the recipients with which the files are encrypted. These are the user's --files-recipients, or else the recovery keys. A recovery
 * key is a recipient of the backups whose private key no daemon has.
 */
async function chooseRecipients(
  { given, draft }: InitContext,
  recorded: readonly string[] = [],
): Promise<readonly string[]> {
  const savedRecipients = draft.earlier.get('filesRecipients') ?? [];
  // A saved recipient that does not also encrypt the backups was chosen for these files alone, and is kept.
  const filesOnlyRecipients = savedRecipients.filter(
    (one) => draft.earlier.get('encryptionRecipients')?.includes(one) !== true,
  );
  if (given.filesRecipients !== undefined || filesOnlyRecipients.length > 0) {
    return given.filesRecipients === undefined
      ? filesOnlyRecipients
      : (await checkRecipients(given.filesRecipients)).texts;
  }
  const backupRecipients = draft.values.get('encryptionRecipients') ?? [];
  const decryptable = (await identitiesOf(await draft.options()))?.recipients;
  // The recovery keys are the recipients whose private key this host does not hold. A host that holds no private key cannot tell that way,
  // so it uses the list of recovery keys in the bucket.
  return backupRecipients.filter((one) =>
    decryptable === undefined ? [...recorded, ...savedRecipients].includes(one) : !decryptable.includes(one),
  );
}
