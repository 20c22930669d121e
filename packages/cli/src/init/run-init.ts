/**
 * `init` writes one configuration file from what it detects and what the user answers, and then tests that file.
 *
 * Planning (`plan-init.ts`) fills a draft of the file. Flags have the highest precedence, followed by an existing file, the settings
 * recorded in the bucket, and finally detected values and defaults. Planning has four steps:
 * 1. Connect to the store, and list its clusters.
 * 2. Detect etcd on this machine. A machine with an etcd is a host, and any other machine is a workstation.
 * 3. Create two keys for a new cluster. For an existing cluster, use the recovery key to decrypt and authenticate the daemon's encryption
 *    key and the alert receivers, which the hosts share through the bucket.
 * 4. On a Kubernetes host, find the certificates, keys and manifests to back up. Only the recovery key can decrypt these files.
 *
 * `apply-init.ts` then writes the files, and tests them by running ordinary commands. On a workstation, a recovery drill follows.
 *
 * `init` guarantees the following:
 * - Planning changes nothing, and every prompt can be answered with a flag.
 * - If several hosts start together, one claims the cluster (`claim-cluster.ts`). The other hosts plan again, and join that cluster.
 * - An etcd that does not continue the existing backups is refused, unless the user confirms it (`require-continuation.ts`).
 * - No private key is deleted, not even by a key rotation, and no setting is replaced without confirmation.
 * - The tests run with the daemon's environment variables (`daemon-environment.ts`).
 * - The configuration file contains no secrets. It refers to private files instead.
 * - If a machine has a private key or a fingerprint, it uses that to verify the recipients in the bucket, and encrypts only to verified
 *   ones (`store/confirm-recipients.ts`).
 * - If the other hosts send alerts, a new host needs an alert receiver too, unless the user explicitly declines one. It may be the only
 *   host that survives.
 * - The address of the off-site copy is never taken from an unauthenticated record, and a recovery drill never writes to that copy.
 * - A joining host adopts the retention policy of the other hosts, because its daemon runs the garbage collection after a failover.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { resolve } from 'node:path';
import { EtcdOpsError, isEtcdOpsError, secretFolderPrefix } from '@etcd-ops/core';
import { processEnvironment, withOffsiteFlags } from '@etcd-ops/service-kit';
import { terminalLanguage } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import type { InitOptions } from '../options/init-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say, writeStderr } from '../output/say.ts';
import { defaultConfigPaths, SERVICE_FOLDERS } from '../settings/service-folders.ts';
import { applyInit, dueSteps } from './apply-init.ts';
import { chooseVariables } from './choose-variables.ts';
import { describeShellOnly, plannedEnvironment } from './daemon-environment.ts';
import { withNote } from '../failure/with-note.ts';
import { offsiteSpec } from '../store/offsite-spec.ts';
import { isNetworkVariable, replaceVariables } from '../store/store-env.ts';
import { ClaimLost } from './claim-cluster.ts';
import type { InitContext } from './init-context.ts';
import type { InitResult } from './init-result.ts';
import { warnOfMissingCredentials } from './missing-credentials.ts';
import { CommandFailure } from './own-command.ts';
import { findPackagedService, readUnitEnvironment } from './packaged-service.ts';
import { planInit, type InitPlan } from './plan-init.ts';
import { declined, missingAnswer, NON_INTERACTIVE, TERMINAL } from './questions.ts';
import { rehearseSsh } from './rehearse-ssh.ts';
import { renderOutcome, renderPlan, renderWarning } from './render-init.ts';
import { SettingsDraft } from './settings-draft.ts';
import { readSettings } from './settings-file.ts';
import { warnOfSmallDisk } from './choose-state-dir.ts';

/** Runs `etcd-ops init`. It runs other etcd-ops commands with the new settings, and returns the exit code of the one that fails. */
export async function runInit(given: InitOptions, commands: readonly Command[]): Promise<number | void> {
  try {
    return await planAndApply(given, commands);
  } catch (error) {
    if (!(error instanceof ClaimLost)) throw error;
    if (given.output !== 'json') {
      say({
        en: 'Another host set up this cluster first, so this host joins that setup.',
        zh: '另一台主机已先完成登记，本机将加入它。',
      });
    }
    return await planAndApply(given, commands);
  }
}

async function planAndApply(given: InitOptions, commands: readonly Command[]): Promise<number | void> {
  using cancel = cancelOnSignal();
  await using scratch = await mkdtempDisposable(secretFolderPrefix('init'));
  const shell = { ...processEnvironment() };
  const { user, system } = defaultConfigPaths({ environment: shell, service: SERVICE_FOLDERS });
  const isRoot = process.getuid?.() === 0;
  const defaultPath = isRoot ? system : (user ?? system);
  const path = resolve(given.config ?? defaultPath);
  const service = isRoot && path === system ? findPackagedService() : undefined;
  const hasService = given.role !== 'workstation' && (service !== undefined || (isRoot && given.installService));
  // The settings in the service's environment file override those in the configuration file.
  const earlierSettings = new Map([
    ...(await readSettings(service?.variables['ETCD_OPS_CONFIG'] || path, commands)),
    ...(service?.settings ?? []),
  ]);
  const context: InitContext = {
    given,
    commands,
    environment: { ...service?.variables, ...shell },
    serviceVariables: service?.variables,
    unitEnvironment: hasService ? readUnitEnvironment() : {},
    draft: new SettingsDraft(path, earlierSettings, scratch.path),
    ask: !given.yes && process.stdin.isTTY && process.stderr.isTTY ? TERMINAL : NON_INTERACTIVE,
    warnings: [],
    signal: cancel.signal,
  };
  const { notTaken } = context.draft;
  chooseVariables(context);
  using _network = replaceVariables(plannedEnvironment(context), isNetworkVariable);
  const plan = await planInit(context, service).catch(async (error: unknown) => {
    if (given.output !== 'json') for (const note of notTaken) say(note);
    // The settings themselves may be invalid, so an error in parsing them again is ignored.
    throw withOffsiteFlags(
      error,
      await context.draft
        .options()
        .then(offsiteSpec)
        .catch(() => undefined),
    );
  });
  context.warnings.push(...notTaken);
  try {
    await warnOfSmallDisk(plan, context);
    const result = describePlan(plan, context);
    const language = terminalLanguage();
    const show = (text: string): void => (given.output === 'json' ? undefined : emitText(text));
    show(`${renderPlan(plan, result, language)}\n`);
    let shownWarningCount = 0;
    const showWarnings = (): void => {
      for (const warning of context.warnings.slice(shownWarningCount)) {
        show(`${renderWarning(warning[language], language)}\n`);
      }
      shownWarningCount = context.warnings.length;
    };
    showWarnings();
    if (!given.plan) {
      await requireConsent(result, context);
      // Warnings are also shown after a failure, because a warning from the store test may explain why a later step failed.
      await applyInit(plan, context).finally(showWarnings);
    }
    const configFlags = path === user || path === system ? [] : ['--config', path];
    // Other commands find either default file, but `init` writes only the one that belongs to its user.
    const sudo = isRoot && (plan.service ?? shell['SUDO_USER']) !== undefined ? ['sudo'] : [];
    const initAgain = [...sudo, 'etcd-ops', 'init', ...(path === defaultPath ? [] : ['--config', path])];
    const ssh = await rehearseSsh(plan, context, initAgain);
    await warnOfMissingCredentials(plan, context);
    showWarnings();
    if (!given.plan) show(`\n${renderOutcome(plan, result, { language, config: configFlags, initAgain })}`);
    if (given.output === 'json') emitJson({ ...result, ssh, warnings: context.warnings.map(({ en }) => en) });
  } catch (error) {
    // If the service cannot reach something that this shell can, the note explains why.
    const note = plan.service && describeShellOnly(context);
    if (!(error instanceof CommandFailure)) {
      const isAccessError = isEtcdOpsError(error) && /^(?:STORE_|HOST_FAILED)/.test(error.code);
      throw withNote(withOffsiteFlags(error, plan.offsite), isAccessError ? note : undefined);
    }
    writeStderr(error.message);
    if (note !== undefined && /\((?:STORE_|NOTIFICATION_|IDENTITY_COMMAND_)/.test(error.message)) say(note);
    say({
      en: `The setup is not complete. The settings so far are saved in ${path}. Run init again to continue.`,
      zh: `设置尚未完成。已有的设置保存在 ${path}，再次运行 init 即可继续。`,
    });
    return error.exitCode;
  } finally {
    await plan.store.close?.();
  }
}

function describePlan(plan: InitPlan, { given, draft, warnings }: InitContext): InitResult {
  return {
    applied: !given.plan,
    role: plan.etcd === undefined ? 'workstation' : 'host',
    cluster: plan.name,
    container: plan.container,
    isNew: plan.stored === undefined,
    bucket: draft.get('bucket')!,
    offsiteBucket: plan.offsite && draft.get('offsiteBucket'),
    config: draft.path,
    recipients: [...(draft.values.get('encryptionRecipients') ?? [])],
    recoveryKeyFile: plan.recoveryKey?.path,
    controlPlaneFiles: plan.hostFiles ?? [],
    variables: plan.service && [...draft.variables.keys()],
    replaced: draft.replaced(),
    steps: dueSteps(plan),
    warnings: warnings.map(({ en }) => en),
  };
}

/** Asks before existing settings are replaced, or before a host is set up. An answer is undefined if there is no terminal. */
async function requireConsent({ replaced, config, role }: InitResult, { given, ask }: InitContext): Promise<void> {
  // These flags explicitly request a replacement, so the settings that they change need no further confirmation.
  const requested = [
    ...(given.rotateKey === undefined ? [] : ['encryption-recipients', 'files-recipients']),
    ...(given.controlPlaneFiles === undefined ? [] : ['control-plane-files', 'sealed-files']),
  ];
  if (replaced.some((name) => !requested.includes(name)) && !given.overwrite) {
    const what = {
      en: `This replaces ${replaced.join(', ')} in ${config}`,
      zh: `这会替换 ${config} 中的 ${replaced.join('、')}`,
    };
    const answer = await ask.yesOrNo({ en: `${what.en}. Continue?`, zh: `${what.zh}。是否继续？` }, false);
    if (answer === undefined) {
      const remedy = {
        en: 'Add --overwrite. To set up a second cluster instead, pass a different file with --config.',
        zh: '请加上 --overwrite，或用 --config 为另一个集群另写一个文件。',
      };
      throw new EtcdOpsError('USAGE', { message: what, remedy });
    }
    if (!answer) throw declined();
  } else if (role === 'host' && !given.yes) {
    const answer = await ask.yesOrNo({ en: 'Set this up?', zh: '是否按此设置？' }, true);
    if (answer === undefined) {
      throw missingAnswer(
        { en: 'The setup needs confirmation, but there is no terminal for the prompt', zh: '没有终端，无法请求确认' },
        '--yes',
      );
    }
    if (!answer) throw declined();
  }
}
