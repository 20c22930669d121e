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
 * Sets the recipients of a host that joins existing backups. Its own settings win, and `confirmed` serves where it has none.
 * @throws EtcdOpsError USAGE if no recipient remains, or if the host lacks a confirmed one.
 */
export async function chooseRecipients(
  context: InitContext,
  store: ObjectStore,
  options: ConfirmOptions & { confirmed: readonly string[]; held: readonly string[]; isAuthentic?: boolean },
): Promise<void> {
  const { given, draft, warnings } = context;
  const { cluster, recorded, confirmed, held, key, fingerprint } = options;
  const named = given.encryptionRecipients ?? [];
  let recipients = [...(draft.values.get('encryptionRecipients') ?? []), ...named];
  if (!draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    const holdsNothing = key === undefined && fingerprint === undefined && named.length === 0;
    // Playbooks join hosts without any key, and rely on one recovery key for all backups.
    recipients = [...(holdsNothing ? ((await recipientsInUse(store, options)) ?? recorded) : confirmed)];
    if (recipients.length === 0 && !given.encrypt) return;
    if (recipients.length === 0) throw noRecipient(cluster);
    if (holdsNothing) warnings.push(unconfirmedRecipients(recipients));
  } else if (!draft.has('encryptionRecipientsFile')) {
    const missing = confirmed.filter((one) => recorded.includes(one) && !recipients.includes(one));
    const lockedOut = missing.filter((one) => !held.includes(one));
    // Without a MAC, the confirmed list lacks the key of the first host, which must not give that key up.
    const isOutdated = (options.isAuthentic === true ? missing : lockedOut).length > 0;
    if (isOutdated && given.overwrite) recipients = [...confirmed];
    else if (lockedOut.length > 0) throw lacksRecipients(lockedOut);
  }
  if (recipients.length > 0) draft.set('encryptionRecipients', (await checkRecipients(recipients)).texts);
  warnings.push(...ignoredRecipients(recorded, [...(await readOwnRecipients(draft))!, ...confirmed]));
}

function noRecipient(cluster: string): EtcdOpsError {
  const message = {
    en: `The recipients that the bucket names for ${cluster} cannot be confirmed, so they may have been changed`,
    zh: `无法确认 bucket 中记录的 ${cluster} 的接收者，它们可能已被改动`,
  };
  return missingAnswer(message, '--identity-file');
}

/** The recovery key might not open this host's backups after a takeover. */
function lacksRecipients(missing: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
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
