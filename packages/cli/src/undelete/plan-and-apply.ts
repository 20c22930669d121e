import { refuseUnknownState } from '@etcd-ops/actions/moment';
import type { Restorers } from '@etcd-ops/actions/reads';
import {
  hasVolumeWork,
  type UndeleteProgress,
  type UndeleteResult,
  type UndoDialog,
  type UndoPlan,
} from '@etcd-ops/actions/undelete';
import { EtcdOpsError, isEtcdOpsError, Warning, type SentWarnings, type WarningFacts } from '@etcd-ops/core';
import { isUnknownState, sentWarningsIn, terminalLanguage } from '@etcd-ops/texts';
import { connectRestorers, sayWarnings, type RemoteOptions } from '../moments/remote-reads.ts';
import { undoFlags } from '../options/connection-flags.ts';
import { ANY_VALUE, flagWords } from '../options/flag-words.ts';
import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import { emitJson, emitText, emitUnprefixed } from '../output/emit.ts';
import { writeStderr } from '../output/say.ts';
import type { CheckRegistry } from './registry-choice.ts';
import { blockerLines } from './report-namespaces.ts';
import { reportOf, type ReportStyle } from './report-undelete.ts';
import type { UndoCommandOptions } from './undelete-options.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';
import { UrgentVolumes } from './urgent-volumes.ts';
import { VOLUME_TEXTS } from './volume-texts.ts';

/** The steps that `undelete` and `rollback` each implement differently. */
interface Steps<Request, Result> {
  prepare: (dialog: UndoDialog<Result>, permissions: { cancelDeletion?: true }) => Promise<UndoPlan<Request, Result>>;
  checkRegistry: CheckRegistry;
  /** The suggested commands in the result already have their prefix. */
  renderPlan: (result: Result, style: ReportStyle) => string;
  hasWork: (result: Result) => boolean;
  /** Asks the user, and returns the request with the permissions that were given. */
  confirm: (result: Result) => Promise<Request>;
  apply: (plan: UndoPlan<Request, Result>) => Promise<Result>;
  /** Called instead of `apply` if the plan has nothing to write, except with --plan. */
  skip?: (plan: UndoPlan<Request, Result>) => Promise<void>;
  renderOutcome: (result: Result, style: ReportStyle) => string;
  failure: (result: Result) => Error | undefined;
}

/** Runs `undelete` or `rollback`: shows the plan, asks for confirmation, writes, and reports. It throws if the outcome is incomplete. */
export async function planAndApply<Request, Result extends Omit<UndeleteResult, 'returns'>>(
  options: UndoCommandOptions & { output: string },
  steps: Steps<Request, Result>,
): Promise<void> {
  const rethrowWithRemedy = (error: unknown): never => {
    throw options.nats !== undefined && isEtcdOpsError(error, 'BUS_UNREACHABLE') ? withRestorerRemedy(error) : error;
  };
  const urgentVolumes = new UrgentVolumes(options);
  const dialog = {
    waitMs: options.plan ? 0 : options.wait,
    review: (planned: Result) => steps.checkRegistry(planned, steps.hasWork(planned)),
    volumes: options.plan ? undefined : urgentVolumes,
  };
  // If the user agrees to cancel pending deletions, the plan is computed again with that permission.
  const firstPlan = await steps.prepare(dialog, {}).catch(rethrowWithRemedy);
  const permissions = (await urgentVolumes.askToCancel(firstPlan.result))
    ? ({ cancelDeletion: true } as const)
    : undefined;
  const plan =
    permissions === undefined ? firstPlan : await steps.prepare(dialog, permissions).catch(rethrowWithRemedy);
  if (options.yes && !options.plan && !options.allowOlder) refuseMissingDeltas(plan.moment);
  // Without --nats, the warnings were already printed when the point in time was opened.
  if (options.nats !== undefined) sayWarnings(plan.moment);
  // `complete` adds what the dialog has already done to volumes, which a later plan no longer shows.
  let result = urgentVolumes.complete(plan.result);
  const style = {
    language: terminalLanguage(),
    showAll: options.showAll,
    nowMs: Date.now(),
    requestedMs: options.time,
    flags: [...undoFlags(options), ...flagWords(options, { destination: ANY_VALUE, kubeTarget: ANY_VALUE })],
  };
  if (options.output === 'table') {
    emitUnprefixed(steps.renderPlan(result, style));
    // A long plan would otherwise hide that its state may not be the requested one.
    const { warningFacts = [] } = plan.moment;
    const unknown = sentWarningsIn(style.language, plan.moment).find((_, index) => isUnknownState(warningFacts[index]));
    if (unknown !== undefined) emitText(`\n${unknown}`);
  }
  // A plan without writes may still have to keep volumes, or to wait for namespaces that are being deleted (`terminating`).
  if (!options.plan && (steps.hasWork(result) || hasVolumeWork(result) || result.terminating !== undefined)) {
    result = urgentVolumes.complete(
      await steps
        .apply({ ...plan, request: { ...(await steps.confirm(result)), ...permissions } })
        .catch(rethrowWithRemedy),
    );
    if (options.output === 'table') emitText(steps.renderOutcome(result, style));
  } else if (!options.plan) await steps.skip?.(plan);
  const { warnings } = plan.moment;
  if (options.output === 'json') emitJson({ ...result, ...(warnings.length > 0 && { warnings }) });
  const failure = options.plan ? undefined : steps.failure(result);
  if (failure !== undefined) throw failure;
}

/**
 * Refuses a time whose deltas are missing. The selected state can be days older, and with --yes the user does not read the plan.
 * @throws EtcdOpsError TIME_UNCERTAIN
 */
function refuseMissingDeltas({ warningFacts = [] }: SentWarnings): void {
  const facts = warningFacts.find(({ id }) => id === 'timeWithoutDeltas')?.facts;
  if (facts === undefined) return;
  refuseUnknownState([new Warning('timeWithoutDeltas', facts as WarningFacts<'timeWithoutDeltas'>)]);
}

export function sayProgress(progress: UndeleteProgress): void {
  const texts = UNDELETE_TEXTS[terminalLanguage()];
  const say = (line: string): void => writeStderr(`etcd-ops: ${line}\n`);
  if (progress.phase === 'await-backups') say(texts.awaitBackups);
  if (progress.phase === 'await-collector') say(texts.awaitCollector);
  if (progress.phase === 'await-namespaces') say(texts.awaitNamespaces(progress.namespaces.join(', ')));
  if (progress.phase === 'held-namespaces') {
    const report = reportOf(
      // The revision is a placeholder, because this report is used only to name keys.
      { ...progress, revision: 0 },
      { language: terminalLanguage(), showAll: false, nowMs: Date.now() },
    );
    for (const line of blockerLines(progress, report)) say(line);
  }
  if (progress.phase === 'await-claims') say(VOLUME_TEXTS[terminalLanguage()].awaitClaims(progress.keys));
  if (progress.phase === 'await-deletions') say(texts.awaitDeletions(progress.keys));
}

/** Connects to the restorer service at --nats. That service then plans the change and writes the keys. */
export async function openRestorers(
  options: RemoteOptions & EncryptionAtRestOptions,
  opened: AsyncDisposableStack,
): Promise<Restorers> {
  if (options.encryptionConfig === undefined) return await connectRestorers(options, opened);
  throw new EtcdOpsError('USAGE', {
    message: {
      en: '--encryption-config cannot be used with --nats, because encryption keys are never sent to the restorer service',
      zh: '--encryption-config 不能与 --nats 同时使用：其中的密钥不会发送给 restorer',
    },
    remedy: {
      en: 'Omit --nats, and specify the repository and the etcd endpoints directly.',
      zh: '请去掉 --nats，直接指定备份仓库和 endpoint。',
    },
  });
}

function withRestorerRemedy(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: cause.message,
    remedy: {
      en: 'To write to etcd directly, omit --nats. The restorer service writes to clusters only if ETCD_OPS_UNDELETE_AUTH_DIR is set, and only for NATS users with the role operator-ops.',
      zh: '如需直接写入 etcd，请去掉 --nats。restorer 只有设置了 ETCD_OPS_UNDELETE_AUTH_DIR 才会写入集群，且只接受运维人员（operator-ops）的请求。',
    },
    cause,
  });
}
