import { existsSync } from 'node:fs';
import type { DestinationSpec } from '@etcd-ops/bus';
import { EtcdOpsError, type CopyReceipt, type ReceiptName } from '@etcd-ops/core';
import { refuseMistakenFolder } from '@etcd-ops/daemon';
import { notificationsFromOptions } from '../daemon/notifications-from-options.ts';
import { chooseCluster, type ChosenCluster } from './choose-cluster.ts';
import { chooseHostFiles, planSealedFiles } from './choose-host-files.ts';
import { createKeys, obtainKey, warnIfLockedOut, type RecoveryKey } from './choose-keys.ts';
import { chooseReceiver } from './choose-receiver.ts';
import { chooseRegionVariables } from './choose-variables.ts';
import { plannedEnvironment, warnOfUnsavedVariables } from './daemon-environment.ts';
import { warnOfV2Keys } from './find-etcd.ts';
import { refuseEphemeralPaths } from './ephemeral-paths.ts';
import { leaveFormerCluster } from './former-cluster.ts';
import { takeGivenSettings } from './given-settings.ts';
import { inheritedSettings } from './inherited-settings.ts';
import type { InitContext } from './init-context.ts';
import { planService } from './install-service.ts';
import { SERVICE_HTTP, type PackagedService } from './packaged-service.ts';
import { adoptSse, reachStore, type ReachedStore } from './reach-store.ts';
import { removeReceivers, removesReceiver } from './remove-receivers.ts';
import { requireNatsServer } from './require-nats-server.ts';
import { rotateKeys } from './rotate-keys.ts';
import { planCopies, type FileCopy } from './service-files.ts';
import { locateIdentityCommand, refuseHiddenPaths } from './service-paths.ts';
import type { SettingsDraft } from './settings-draft.ts';
import type { HostSecrets } from '../store/host-secrets.ts';
import { withStateDir } from './choose-state-dir.ts';
import { chooseOffsite } from './choose-offsite.ts';
import { planTakeover } from './claim-offsite.ts';
import { planMove } from './plan-move.ts';

export interface InitPlan extends ChosenCluster, ReachedStore {
  draft: SettingsDraft;
  /** The files of the control plane that this host backs up. */
  hostFiles?: string[];
  /** Whether --rotate-key replaces the encryption keys. */
  isRotation: boolean;
  removesWebhook?: boolean;
  /** This host has a key, but the key cannot decrypt the newest backup. */
  isLockedOut?: boolean;
  offsite?: DestinationSpec | undefined;
  /** The receipts that this host writes to take over an off-site copy. They belong into the primary store. */
  takeover?: ReadonlyMap<ReceiptName, CopyReceipt>;
  recoveryKey?: RecoveryKey | undefined;
  /** The systemd service to configure, and the files that are copied so that it can read them. */
  service?: (PackagedService & { isStarted: boolean; copies: FileCopy[] }) | undefined;
}

/**
 * Plans `etcd-ops init`: inspects the store and this machine, and asks the user for what is missing. It changes nothing. The settings are
 * collected in `draft`, the future configuration file. `installed` is the systemd service, if this machine has it.
 */
export async function planInit(context: InitContext, installed: PackagedService | undefined): Promise<InitPlan> {
  const { given, draft, ask } = context;
  takeGivenSettings(context);
  removeReceivers(context);
  const reached = await reachStore(context);
  const chosen = await chooseCluster(context, reached);
  if (reached.mistaken !== undefined) refuseMistakenFolder(reached.mistaken, chosen.name);
  if (chosen.etcd !== undefined) await requireNatsServer(context, installed !== undefined);
  draft.set('clusterName', chosen.name);
  await adoptSse(context, reached, chosen.stored?.spec?.store);
  if (chosen.etcd !== undefined) leaveFormerCluster(context, chosen);
  const plan: InitPlan = { ...reached, ...chosen, draft, isRotation: given.rotateKey !== undefined };
  // Choose the keys: rotate them, create them for a new cluster, or obtain those of an existing one.
  let secrets: HostSecrets | undefined;
  if (plan.isRotation) await rotateKeys(context, reached.store, chosen);
  else if (chosen.stored === undefined) plan.recoveryKey = await createKeys(context, chosen.name);
  else secrets = await obtainKey(context, reached.store, chosen);
  if (given.recoveryKeyFile !== undefined && plan.recoveryKey === undefined && !existsSync(given.recoveryKeyFile)) {
    context.warnings.push({
      en: `No key is written to ${given.recoveryKeyFile}, because a recovery key is only created during the first setup of a cluster.`,
      zh: `不会向 ${given.recoveryKeyFile} 写入密钥，因为只有集群的首次设置才会生成恢复密钥。`,
    });
  }
  if (!given.encrypt && draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    draft.notTaken.push({
      en: 'The backups stay encrypted, because --no-encrypt only applies to a new cluster.',
      zh: '备份仍会加密，因为 --no-encrypt 只对新集群生效。',
    });
  }
  plan.offsite = await chooseOffsite(context, plan, secrets);
  if (reached.storeSpec.provider === 'Local' && plan.offsite === undefined) {
    const folder = draft.get('bucket')!;
    context.warnings.unshift({
      en: `${folder} is a local directory. Unless it is a network mount, the backups are lost if this machine is lost. To add a second store, pass --offsite-bucket.`,
      zh: `${folder} 是一个目录。除非它挂载自别处，否则备份会随本机一起丢失。可用 --offsite-bucket 添加第二个存储。`,
    });
  }
  // A workstation only reads backups, so it needs no daemon settings.
  if (chosen.etcd === undefined) return await withStateDir(context, plan);

  const isMove = await planMove(context, chosen, installed !== undefined);
  plan.takeover = await planTakeover(context, { ...plan, isMove });
  plan.isLockedOut = chosen.stored !== undefined && (await warnIfLockedOut(context, reached.store, chosen.name));
  refuseEphemeralPaths(context, {
    newRecoveryKey: plan.recoveryKey?.text === undefined ? undefined : plan.recoveryKey.path,
    localBucket: reached.storeSpec.provider === 'Local' ? draft.get('bucket') : undefined,
  });
  // `init` writes the setting `standby` on every host. If the existing file has it, this host was set up before and keeps its schedule.
  if (!draft.earlier.has('standby')) await chooseSchedule(context, chosen);
  await warnOfV2Keys(context);
  await chooseReceiver(context, reached.store, chosen, secrets);
  plan.removesWebhook = removesReceiver(given, 'notifyUrl');
  plan.hostFiles = await chooseHostFiles(context, reached.store, chosen);
  const options = await draft.options();
  // An invalid receiver URL is rejected before anything is written.
  await notificationsFromOptions(options);
  const packaged = await planService(context, installed);
  chooseRegionVariables(context, [plan.storeSpec, plan.offsite?.store]);
  const environment = plannedEnvironment(context);
  locateIdentityCommand(context, packaged === undefined ? context.environment['PATH'] : environment['PATH']);
  // The rest of the plan concerns the systemd service.
  if (packaged === undefined) {
    warnOfUnsavedVariables(context);
    return await withStateDir(context, plan);
  }
  if (plan.hostFiles.length > 0) {
    planSealedFiles(draft);
  }
  draft.setDefault('http', SERVICE_HTTP);
  const question = { en: 'Start the service now, and at every boot?', zh: '是否现在启动服务，并随系统启动？' };
  const isStarted = given.startService && (given.plan || (await ask.yesOrNo(question, true)) !== false);
  plan.service = { ...packaged, isStarted, copies: planCopies(draft, packaged, environment) };
  refuseHiddenPaths(context, plan);
  return await withStateDir(context, plan);
}

/**
 * Sets schedules and retention. A new cluster gets the recommended preset. An existing cluster gets the settings that its other hosts have
 * recorded in the bucket.
 */
async function chooseSchedule({ draft }: InitContext, { name, stored }: ChosenCluster): Promise<void> {
  draft.set('standby', 'true');
  if (stored === undefined) return draft.setDefault('preset', 'recommended');
  if (stored.spec === undefined) {
    if (draft.has('preset')) return;
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The retention policy of ${name} cannot be read from the bucket: ${stored.problem}`,
        zh: `无法从 bucket 得知 ${name} 的哪些备份应当保留：${stored.problem}`,
      },
      remedy: {
        en: `Add "preset: recommended", or "preset: none" and your own retention rules, to ${draft.path}. Then run init again.`,
        zh: `请在 ${draft.path} 中写入 "preset: recommended"，或 "preset: none" 加上你自己的保留策略，然后再次运行 init。`,
      },
    });
  }
  for (const [key, texts] of inheritedSettings(stored.spec)) draft.setDefault(key, texts);
}
