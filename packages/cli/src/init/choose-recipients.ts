import { checkRecipients, EtcdOpsError, readRecipients, type ObjectStore } from '@etcd-ops/core';
import { recipientsSpecOf } from '../options/packing-options.ts';
import {
  ignoredRecipients,
  recipientsInUse,
  unconfirmedRecipients,
  type ConfirmOptions,
} from '../store/confirm-recipients.ts';
import type { InitContext } from './init-context.ts';
import { missingAnswer } from './questions.ts';
import type { SettingsDraft } from './settings-draft.ts';

/** Returns the recipients in this machine's settings, or undefined if it has none. */
export async function readOwnRecipients(draft: SettingsDraft): Promise<readonly string[] | undefined> {
  const spec = recipientsSpecOf(await draft.options());
  return spec && (await readRecipients(spec)).texts;
}

/**
 * Sets the encryption recipients of a host that joins existing backups. The recipients in the host's settings are used if there are any.
 * Otherwise `confirmed` is used, which lists the recipients that are recorded in the bucket and could be verified.
 * @throws EtcdOpsError USAGE if no recipient remains, or if the host's settings are missing a confirmed recipient.
 */
export async function chooseRecipients(
  context: InitContext,
  store: ObjectStore,
  options: ConfirmOptions & { confirmed: readonly string[]; decryptable: readonly string[]; isAuthentic?: boolean },
): Promise<void> {
  const { given, draft, warnings } = context;
  const { cluster, recorded, confirmed, decryptable, key, fingerprint } = options;
  const named = given.encryptionRecipients ?? [];
  let recipients = [...(draft.values.get('encryptionRecipients') ?? []), ...named];
  // This host has no recipients yet, so it takes them from the bucket.
  if (!draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    const hasNoKey = key === undefined && fingerprint === undefined && named.length === 0;
    // Ansible playbooks add hosts without any key, and expect one recovery key to decrypt all backups.
    recipients = [...(hasNoKey ? ((await recipientsInUse(store, options)) ?? recorded) : confirmed)];
    if (recipients.length === 0 && !given.encrypt) return;
    if (recipients.length === 0) throw noRecipient(cluster);
    if (hasNoKey) warnings.push(unconfirmedRecipients(recipients));
  } else if (!draft.has('encryptionRecipientsFile')) {
    // This host has its own list. Check that it omits no confirmed recipient. `lockedOut` are those whose keys this host does not hold.
    const missing = confirmed.filter((one) => recorded.includes(one) && !recipients.includes(one));
    const lockedOut = missing.filter((one) => !decryptable.includes(one));
    // The hosts share secrets through the bucket. If these secrets are not authenticated (they have no MAC), the list of confirmed
    // recipients omits the key of the host that was set up first. That first host must be allowed to keep its key anyway.
    const isOutdated = (options.isAuthentic === true ? missing : lockedOut).length > 0;
    if (isOutdated && given.overwrite) recipients = [...confirmed];
    else if (lockedOut.length > 0) throw lacksRecipients(lockedOut);
  }
  if (recipients.length > 0) draft.set('encryptionRecipients', (await checkRecipients(recipients)).texts);
  warnings.push(...ignoredRecipients(recorded, [...(await readOwnRecipients(draft))!, ...confirmed]));
}

function noRecipient(cluster: string): EtcdOpsError {
  const message = {
    en: `The public keys (recipients) that the bucket records for ${cluster} cannot be confirmed, so someone may have changed them`,
    zh: `无法确认 bucket 中记录的 ${cluster} 的接收者，它们可能已被改动`,
  };
  return missingAnswer(message, '--identity-file');
}

/**
 * Returns the error for a host that is missing some of the active host's encryption recipients. If this host took over after a failover,
 * the recovery key might be unable to decrypt its backups.
 */
function lacksRecipients(missing: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `The active host encrypts backups to ${missing.join(' and ')}, but this host would not. After a failover, the matching private keys could not decrypt new backups`,
      zh: `负责备份的主机会加密给 ${missing.join(' 与 ')}，而本机不会。故障转移之后，对应的私钥将无法解密新的备份`,
    },
    remedy: {
      en: "To use the active host's public keys (recipients), add --overwrite, and pass that host's recovery key with --identity-file. To keep this host's recipients, add them to the active host's configuration file, and restart its daemon.",
      zh: '若要采用那台主机的接收者，请加上 --overwrite，并用 --identity-file 给出它的恢复密钥。若要保留本机的接收者，请把它们写入那台主机的文件并重启其守护进程。',
    },
  });
}
