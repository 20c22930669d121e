import {
  applyRollback,
  assertAllowed,
  prepareRollback,
  rollbackFailure,
  withUndoCommand,
  type RollbackContext,
  type RollbackPlan,
  type RollbackRequest,
  type RollbackResult,
} from '@etcd-ops/actions/rollback';
import { namesMoment, type UndeleteProgress } from '@etcd-ops/actions/undelete';
import { inEachLanguage, terminalLanguage } from '@etcd-ops/texts';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import { refusePastTarget } from '../at/past-target.ts';
import { namesFile } from '../moments/database-file.ts';
import { backupsOfFlags } from '../moments/flag-backups.ts';
import { historyOfFlags } from '../moments/read-context.ts';
import { checkKubeconfigFlags, openApiServer } from '../moments/open-api-server.ts';
import { openApiServerKeys } from '../moments/open-decryption.ts';
import { openSource } from '../moments/open-source.ts';
import { momentFields } from '../moments/remote-reads.ts';
import { settleWords } from '../moments/selection-words.ts';
import { undoFlags } from '../options/connection-flags.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { writeStderr } from '../output/say.ts';
import { canAsk, confirm } from '../output/confirm.ts';
import { askOtherCluster, requireWriter } from '../undelete/permissions.ts';
import { openRestorers, planAndApply, sayProgress } from '../undelete/plan-and-apply.ts';
import { reachEtcd } from '../undelete/reach-etcd.ts';
import { withChosenRegistry, type CheckRegistry, type WithoutRegistry } from '../undelete/registry-choice.ts';
import { renderRollbackOutcome, renderRollbackPlan } from './report-rollback.ts';
import { rollbackRequestOf } from './rollback-options.ts';
import { ROLLBACK_TEXTS } from './rollback-texts.ts';
import type { RollbackCommandOptions } from './rollback-flags.ts';

interface RollbackRun {
  options: RollbackCommandOptions;
  request: RollbackRequest;
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

/**
 * Runs `etcd-ops rollback`, which returns selected keys of the live cluster to a past state. It shows the plan, asks for confirmation, and
 * reports the outcome with the command that undoes it. The "registry" is the key prefix of Kubernetes, usually `/registry`.
 */
export async function runRollback(
  typedOptions: WithoutRegistry<RollbackCommandOptions>,
  words: readonly string[],
): Promise<void> {
  // Refuse to write to the read-only API of `etcd-ops at`, which serves a past state.
  if (typedOptions.nats === undefined) refusePastTarget('rollback', typedOptions);
  await withChosenRegistry(typedOptions, (options, checkRegistry) => rollBack(options, words, checkRegistry));
}

async function rollBack(
  typedOptions: RollbackCommandOptions,
  words: readonly string[],
  checkRegistry: CheckRegistry,
): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  // The keys that have ever existed decide whether an argument such as `deploy` is a key or a Kubernetes kind.
  const history = historyOfFlags(typedOptions, { opened, signal });
  const { options, keys } = await settleWords(typedOptions, words, history);
  const request = rollbackRequestOf(await withNewestRevisionOfFile(options, signal), keys);
  checkKubeconfigFlags(options);
  const run = { options, request, opened, signal };
  const { context, target, isOverSsh } = await openContext(run);
  const reached = { ...options, isOverSsh };
  await planAndApply(reached, {
    prepare: (dialog, permissions) => prepareRollback({ ...request, ...permissions }, context, dialog),
    checkRegistry,
    renderPlan: renderRollbackPlan,
    hasWork: ({ changes, continues }) => changes.length > 0 || continues !== undefined,
    confirm: (result) => askToWrite(result, target, run),
    apply: (plan) => applyWithUndoCommand(plan, context, { ...run, options: reached }),
    renderOutcome: renderRollbackOutcome,
    failure: rollbackFailure,
  });
}

/** If the source is a snapshot file and the user specified no point in time, selects the newest revision in the file. */
async function withNewestRevisionOfFile(
  options: RollbackCommandOptions,
  signal: AbortSignal,
): Promise<RollbackCommandOptions> {
  const hasPointInTime = options.lastChange || options.beforeDelete !== undefined || namesMoment(momentFields(options));
  if (hasPointInTime || !namesFile(options)) return options;
  await using moment = await openSource(options, signal);
  return { ...options, revision: moment.facts.revision };
}

/**
 * Asks for confirmation, and returns the request with the permissions that the user gave. A separate question is asked for each kind of
 * guarded deletion, such as deleting volumes or namespaces. --yes does not answer those questions.
 */
async function askToWrite(
  result: RollbackResult,
  target: string,
  { options, request }: RollbackRun,
): Promise<RollbackRequest> {
  const { changes, confirm: guards = [] } = result;
  let allowed = await askOtherCluster(request, result, options);
  if (canAsk(options)) {
    // Fail before asking if the rollback would be refused even with every answer yes.
    assertAllowed({ request: { ...allowed, allowDelete: guards }, result });
    for (const guard of guards.filter((one) => request.allowDelete?.includes(one) !== true)) {
      const names = changes
        .filter((one) => one.guard === guard)
        .map(({ namespace, name = '' }) => (namespace === undefined ? name : `${namespace}/${name}`));
      const what = inEachLanguage((language) => {
        const texts = ROLLBACK_TEXTS[language];
        return texts.guardQuestion(texts.guarded[guard], names);
      });
      await confirm({ what, yes: false });
    }
    allowed = { ...allowed, allowDelete: guards };
  }
  assertAllowed({ request: allowed, result });
  // Only a direct write to etcd needs an etcd user for writing.
  if ((options.nats ?? options.kubeconfig) === undefined) requireWriter(options);
  const deleted = changes.filter(({ action }) => action === 'delete').length;
  if (changes.length > 0) {
    const what = inEachLanguage((language) => ROLLBACK_TEXTS[language].question(changes.length, deleted, target));
    await confirm({ what, yes: options.yes });
  }
  return allowed;
}

/** Returns the context for the rollback, and the name of the cluster or API server that it writes to. */
async function openContext({
  options,
  opened,
  signal,
}: RollbackRun): Promise<{ context: RollbackContext; target: string; isOverSsh?: boolean }> {
  const shared = { signal, onProgress: sayProgress, memory: opened.use(PLAN_MEMORY.begin()) };
  if (options.nats !== undefined) {
    return { context: { ...shared, restorers: await openRestorers(options, opened) }, target: options.clusterName };
  }
  const encryption = await openApiServerKeys(options);
  const backups = backupsOfFlags(options, opened, signal);
  const api = await openApiServer(options, { opened, signal });
  if (api !== undefined) return { context: { ...shared, backups, api, encryption }, target: api.server };
  const { cluster, ...reached } = await reachEtcd(options, backups, { opened, signal });
  return { context: { ...shared, backups, cluster, encryption }, ...reached };
}

/** Adds the command that undoes the rollback to its result. If the rollback fails halfway, the undo command is printed with the error. */
async function applyWithUndoCommand(
  plan: RollbackPlan,
  context: RollbackContext,
  { options, request }: RollbackRun,
): Promise<RollbackResult> {
  const flags = undoFlags(options);
  let undoCommand: string | undefined;
  const onProgress = (progress: UndeleteProgress): void => {
    // The state before the rollback is pinned first. From then on, the undo command is known.
    if (progress.phase !== 'pinned') return sayProgress(progress);
    ({ command: undoCommand } = withUndoCommand({ ...plan.result, undo: progress.undo }, request, flags).undo);
  };
  try {
    return withUndoCommand((await applyRollback(plan, { ...context, onProgress })).result, request, flags);
  } catch (error) {
    const { interrupted } = ROLLBACK_TEXTS[terminalLanguage()];
    if (undoCommand !== undefined) writeStderr(`etcd-ops: ${interrupted}\n  ${undoCommand}\n`);
    throw error;
  }
}
