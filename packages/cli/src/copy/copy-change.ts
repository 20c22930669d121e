import { EtcdOpsError, orError, replicate, retentionPolicyOf } from '@etcd-ops/core';
import { failureLine } from '@etcd-ops/texts/failures';
import { withFlagsOfCopy } from '../failure/offsite-failure.ts';
import type { CallOptions } from '../options/call.ts';
import type { Uses } from '../options/command-uses.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { say } from '../output/say.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';

/**
 * Copies what a command has just changed in the backup store to the off-site store. This is done immediately, because there may be no
 * daemon to do it later. The change is a new backup, or the addition or removal of a pin.
 * @throws EtcdOpsError if copying a backup fails. A failure to copy a pin causes only a warning. After an error, the user might repeat the
 * command, which would create a second pin.
 */
export async function copyChange(change: NonNullable<Uses['copiesOffsite']>, given: CallOptions): Promise<void> {
  const options = given as ChosenStoreOptions;
  const { offsite, destination, clusterName: cluster } = options;
  // A command that worked on a secondary store (--destination) has changed nothing in the primary store.
  if (offsite === undefined || destination !== undefined) return;
  const isBackup = change === 'backup';
  using cancel = cancelOnSignal();
  const outcome = await orError(async () => {
    await using source = await openGivenStore(storeSpec(options));
    await using target = await openGivenStore(offsite.store);
    const policy = retentionPolicyOf(offsite.retention);
    return await replicate({
      source,
      target,
      cluster,
      destination: offsite.name,
      policy,
      identities: () => identitiesOf(given),
      signal: cancel.signal,
    });
  });
  // The copy has succeeded, but may have skipped damaged objects.
  if (!(outcome instanceof EtcdOpsError)) {
    const [skippedKey] = [...outcome.damaged.map((one) => one.key), ...outcome.differing];
    if (skippedKey === undefined || given['output'] === 'json') return;
    return say({
      en: `WARNING: The off-site copy skipped ${skippedKey}, which is damaged in one of the stores. Run \`etcd-ops copy\` to list all damaged objects.`,
      zh: `警告：异地复制跳过了 ${skippedKey}，它在其中一个存储中已损坏。copy 命令会列出所有此类对象。`,
    });
  }
  // The copy has failed. With JSON output, the error of a backup is reported on its own.
  if (given['output'] !== 'json' || !isBackup) {
    say({
      en: 'WARNING: This change has only reached the primary store. The daemon copies it to the off-site store later. To copy it now, run `etcd-ops copy`.',
      zh: '警告：目前只有主存储有这项变更。守护进程或 copy 命令之后会把它发送到异地存储。',
    });
  }
  if (isBackup) throw await withFlagsOfCopy(outcome, offsite);
  say(failureLine(outcome));
}
