import { requireWritableStore } from '@etcd-ops/actions/check';
import { isEtcdOpsError, lastWriter, orError, renewalDueMs, systemClock, writeReceipt } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureLine } from '@etcd-ops/texts/failures';
import { tell } from '../output/say.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { isNetworkVariable, replaceVariables } from '../store/store-env.ts';
import { awaitHostFiles } from './await-host-files.ts';
import { hasCurrentBackup, startAndAwaitBackup } from './await-service.ts';
import { daemonEnvironment, isConnectionVariable } from './daemon-environment.ts';
import { runSealFiles } from '../daemon/run-seal-files.ts';
import { confirmDelivery } from './confirm-delivery.ts';
import type { InitContext } from './init-context.ts';
import type { InitStep } from './init-result.ts';
import { installService } from './install-service.ts';
import { leaseLeftMs, readLeases, tellWait } from './leases.ts';
import { CommandFailure, runOwnCommand } from './own-command.ts';
import { configureService } from './packaged-service.ts';
import type { InitPlan } from './plan-init.ts';
import { recordRotation, rotationNotice } from './rotate-keys.ts';
import { parseSettings } from './settings-draft.ts';
import { hasReceiver, hasSharedKey, shareWithHosts } from './shared-secrets.ts';
import { writeFiles } from './write-files.ts';
import { warnOfExposedState } from './choose-state-dir.ts';
import { probeOffsite } from './claim-offsite.ts';

const TEST_RESTORE_ARGS = ['verify', '--prove', '--newest', '--against-cluster', '--progress', 'none'];
const BACKUP_TRIES = { count: 4, pauseMsMax: 15_000 };

/** One step of `init`. Its `en` and `zh` texts are the progress message, and `isDue` says whether this machine needs it. */
interface Step extends LocalizedText {
  isDue(plan: InitPlan): boolean;
  run(plan: InitPlan, context: InitContext): Promise<void>;
}

/** Returns whether this machine has the role `host`, which means that it backs up an etcd. A `workstation` only reads the backups. */
const isHost = ({ etcd }: InitPlan): boolean => etcd !== undefined;
const hasKey = ({ draft, isLockedOut }: InitPlan): boolean =>
  isLockedOut !== true && draft.has('identityFile', 'identityCommand');
const canTestRestore = (plan: InitPlan): boolean =>
  hasKey(plan) || !plan.draft.has('encryptionRecipients', 'encryptionRecipientsFile');

/** The steps run in this order. Each step is idempotent, so running `init` again continues after a failure. */
const STEPS: Record<InitStep, Step> = {
  store: {
    en: 'Testing write access to the store',
    zh: '正在试写存储',
    // A local directory is not tested here, because it is created later for the user of the service.
    isDue: (plan) =>
      isHost(plan) && [plan.storeSpec, plan.offsite?.store].some((spec) => spec && spec.provider !== 'Local'),
    run: async (plan, context) => {
      const { store, storeSpec: spec, name } = plan;
      const { signal, warnings } = context;
      if (spec.provider !== 'Local') {
        warnings.push(...(await requireWritableStore(store, { cluster: name, spec, signal })));
      }
      await probeOffsite(plan, context);
    },
  },
  units: {
    en: 'Installing the systemd units',
    zh: '正在安装 systemd 单元',
    isDue: ({ service }) => service?.unitSource !== undefined,
    // The result is merged into the plan, because the later steps need the facts of the installed service.
    run: async ({ service }) => void Object.assign(service!, await installService(service!.unitSource!)),
  },
  files: {
    en: 'Writing the settings',
    zh: '正在写入设置',
    isDue: () => true,
    run: async (plan, context) => {
      const { service, draft, storeSpec: spec } = plan;
      await writeFiles(plan, context);
      // A failure to record the key rotation is ignored, because a bucket with object lock may reject the write. The only consequence is a
      // later warning that the encryption recipients have changed.
      if (plan.isRotation) await orError(() => recordRotation(plan.store, plan.name, draft));
      // `takeover` has the copy receipts with which this host takes over an off-site copy.
      for (const [name, receipt] of plan.takeover ?? []) await writeReceipt(plan.store, name, receipt, context.signal);
      if (draft.has('sealedFiles')) {
        // An unreadable control-plane file must not prevent the etcd backups from starting. The step `host-files` reports this failure.
        await orError(async () => await runSealFiles(parseSettings(draft.values)));
      }
      if (service !== undefined) {
        const [storeFolder, offsiteFolder] = [spec, plan.offsite?.store].map((one) =>
          one?.provider === 'Local' ? one.bucket : undefined,
        );
        await configureService(service, draft, { folder: storeFolder, copy: offsiteFolder });
      }
    },
  },
  list: {
    en: 'Listing the backups with the new settings',
    zh: '正在用这些设置读取备份',
    isDue: ({ stored, lacksBackup }) => stored !== undefined && lacksBackup !== true,
    run: (plan, context) => runOwnCommand(['list'], plan, context),
  },
  notification: {
    en: 'Sending a test notification',
    zh: '正在发送测试通知',
    isDue: (plan) => isHost(plan) && plan.draft.has('notifyUrlFile', 'notifyCommand', 'heartbeatUrlFile'),
    run: async (plan, context) => {
      const { notifyLanguage } = parseSettings(plan.draft.values);
      // Each host announces a key rotation once. The notification is an event of type `test`.
      const notice = plan.isRotation ? ['--text', rotationNotice(plan.name, notifyLanguage)] : [];
      await runOwnCommand(['notify', 'test', ...notice], plan, context);
      await confirmDelivery(context);
    },
  },
  service: {
    en: 'Starting the service, and waiting for a backup',
    zh: '正在启动服务并等待备份',
    isDue: ({ service }) => service?.isStarted === true,
    run: startAndAwaitBackup,
  },
  backup: {
    en: 'Taking a backup',
    zh: '正在备份',
    isDue: (plan) => isHost(plan) && plan.service?.isStarted !== true,
    run: backUpWithRetries,
  },
  secrets: {
    en: 'Saving the settings for other hosts in the bucket',
    zh: '正在把供其他主机使用的设置保存到 bucket',
    isDue: (plan) =>
      isHost(plan) && (hasSharedKey(plan.draft) || hasReceiver(plan.draft) || plan.removesWebhook === true),
    run: shareOrWarn,
  },
  'host-files': {
    en: 'Waiting for the control-plane files to be uploaded',
    zh: '正在等待控制平面的文件上传完成',
    // This step waits for the service to upload the control-plane files. It is skipped if no service is started, because the step `backup`
    // has then already uploaded those files.
    isDue: ({ draft, service }) => service?.isStarted === true && draft.has('sealedFiles'),
    run: awaitHostFiles,
  },
  proof: {
    en: 'Restoring the backup, and comparing it with etcd',
    zh: '正在恢复备份并与 etcd 比较',
    isDue: (plan) => isHost(plan) && canTestRestore(plan),
    run: (plan, context) => runOwnCommand([...TEST_RESTORE_ARGS, '--record'], plan, context),
  },
  offsite: {
    en: 'Copying the backups off site, and verifying the copy',
    zh: '正在把备份复制到异地并在那里校验',
    isDue: (plan) => isHost(plan) && plan.offsite !== undefined,
    run: async (plan, context) => {
      await runOwnCommand(['copy', '--progress', 'none'], plan, context);
      const check = canTestRestore(plan) ? TEST_RESTORE_ARGS : ['verify', '--quick', '--newest'];
      await runOwnCommand([...check, '--destination', plan.offsite!.name], plan, context);
    },
  },
};

export function dueSteps(plan: InitPlan): InitStep[] {
  return (Object.keys(STEPS) as InitStep[]).filter((name) => STEPS[name].isDue(plan));
}

/** Carries out the plan of `etcd-ops init`: announces and runs each step that applies to this machine. */
export async function applyInit(plan: InitPlan, context: InitContext): Promise<void> {
  // Leave the proxy and CA environment variables unchanged. They were already set to the daemon's values while `init` made its plan. The
  // service will use copies of the CA files, but those copies do not exist yet.
  const isReplaced = (name: string): boolean => isConnectionVariable(name) && !isNetworkVariable(name);
  using _daemonVariables = replaceVariables(daemonEnvironment(plan, context), isReplaced);
  // Reopen the store. The client that was opened during planning still uses the credentials from the user's shell.
  await plan.store.close?.();
  plan.store = await openGivenStore(plan.storeSpec);
  for (const step of dueSteps(plan).map((name) => STEPS[name])) {
    if (context.given.output !== 'json') tell({ en: `${step.en} ...`, zh: `${step.zh}……` });
    await step.run(plan, context);
  }
  warnOfExposedState(plan, context);
}

/** Takes a backup, and retries while the repository is in use. Hosts that are set up in parallel can only back up one at a time. */
async function backUpWithRetries(plan: InitPlan, context: InitContext): Promise<void> {
  // Pass the new encryption recipients explicitly. The settings saved in the store still list the old recipients, which this run of `init`
  // is replacing.
  const recipients =
    plan.draft.values.get('encryptionRecipients')?.flatMap((one) => ['--encryption-recipients', one]) ?? [];
  for (let tries = 1; ; tries++) {
    try {
      return await runOwnCommand(
        ['snapshot', '--once', ...recipients, '--log-level', 'error', '--progress', 'none'],
        plan,
        context,
      );
    } catch (error) {
      // The error code appears only in the output of the child process, as in `(STORE_DENIED`.
      const lacksAccess = error instanceof CommandFailure && /\((?:ETCD|STORE)_/.test(error.message);
      // The setting `standby` in the earlier file shows that `init` has set up this host before.
      if (lacksAccess && plan.draft.earlier.has('standby')) {
        context.warnings.push({
          en: 'If a daemon is running, the backup may have failed because that daemon still uses its old settings. Restart the daemon, and run init again.',
          zh: '若有守护进程在运行，这次备份是它用先前的设置尝试的。请重启它，然后再次运行 init。',
        });
      }
      const isInUse = error instanceof CommandFailure && /REPOSITORY_IN_USE|BACKUP_RUNNING/.test(error.message);
      // The active daemon may have backed up this etcd already. Only new keys and this host's files need a backup from this host.
      const needsOwnBackup = plan.isRotation || plan.draft.has('sealedFiles');
      if (isInUse && !needsOwnBackup && (await hasCurrentBackup(plan, context.signal))) return;
      if (!isInUse || tries === BACKUP_TRIES.count) throw error;
      await awaitTurn(plan, context);
    }
  }
}

/** Waits before the next attempt at a backup. If the daemon that holds the lease has stopped renewing it, the wait ends with that lease. */
async function awaitTurn({ store, name }: InitPlan, context: InitContext): Promise<void> {
  const holder = lastWriter(await readLeases(store, name, context.signal));
  const leftMs = holder === undefined ? 0 : leaseLeftMs(holder, Date.now());
  if (holder !== undefined && leftMs > 0 && renewalDueMs(holder) < Date.now()) {
    const { host } = holder.record;
    const what = { en: `for the lease of the daemon on ${host} to expire`, zh: `主机 ${host} 上守护进程的租约到期` };
    tellWait(context, what, leftMs);
    return await systemClock.sleep(leftMs, context.signal);
  }
  // The pause is random, so that the waiting hosts do not retry at the same time.
  const pauseMs = Math.random() * BACKUP_TRIES.pauseMsMax;
  const what = { en: 'to try again, because the repository is in use', zh: '重试，因为仓库正被占用' };
  tellWait(context, what, pauseMs);
  await systemClock.sleep(pauseMs, context.signal);
}

/**
 * Saves the daemon's encryption key and the notification settings in the bucket, encrypted, for hosts that join later. A permanent failure,
 * such as an object lock, is only a warning, because this host's backups do not depend on this step.
 */
async function shareOrWarn({ store, name }: InitPlan, context: InitContext): Promise<void> {
  const failure = await orError(() => shareWithHosts(store, name, context));
  if (!isEtcdOpsError(failure)) return;
  if (failure.retriable) throw failure;
  const { en, zh } = failureLine(failure);
  context.warnings.push({
    en: `The webhook and the encryption key could not be saved in the bucket for other hosts: ${en}. When you run init on those hosts, pass --notify-url, and pass a copy of this host's key with --identity-file.`,
    zh: `其他主机无法从 bucket 得知 webhook 与密钥：${zh}。请为它们给出 --notify-url，并用 --identity-file 给出本机密钥的副本。`,
  });
}
