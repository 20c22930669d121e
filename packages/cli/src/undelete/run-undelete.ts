import {
  applyUndelete,
  assertNoKubeTarget,
  assertWritable,
  endUndeletedAlarms,
  prepareUndelete,
  readManifests,
  undeleteFailure,
  type UndeleteContext,
  type UndeleteRequest,
  type UndeleteResult,
} from '@etcd-ops/actions/undelete';
import { EtcdOpsError } from '@etcd-ops/core';
import { inEachLanguage, terminalLanguage, withCommandPrefix } from '@etcd-ops/texts';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import { refusePastTarget } from '../at/past-target.ts';
import { backupsOfFlags } from '../moments/flag-backups.ts';
import { checkKubeconfigFlags, openApiServer } from '../moments/open-api-server.ts';
import { openApiServerKeys } from '../moments/open-decryption.ts';
import { historyOfFlags } from '../moments/read-context.ts';
import { settleWords } from '../moments/selection-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { writeStderr } from '../output/say.ts';
import { confirm } from '../output/confirm.ts';
import { emitManifests } from './emit-manifests.ts';
import { askOtherCluster, requireWriter } from './permissions.ts';
import { openRestorers, planAndApply, sayProgress } from './plan-and-apply.ts';
import { reachEtcd } from './reach-etcd.ts';
import { withChosenRegistry, type CheckRegistry, type WithoutRegistry } from './registry-choice.ts';
import { renderMoment, renderOutcome, renderPlan } from './report-undelete.ts';
import { undeleteRequestOf } from './undelete-options.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';
import type { UndeleteCommandOptions } from './undelete-flags.ts';

interface UndeleteRun {
  options: UndeleteCommandOptions;
  request: UndeleteRequest;
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

/** Runs `etcd-ops undelete`: shows the plan, asks for confirmation, and reports what was restored. */
export async function runUndelete(
  typedOptions: WithoutRegistry<UndeleteCommandOptions>,
  words: readonly string[],
): Promise<void> {
  // Refuse to write to the read-only API of `etcd-ops at`, which serves a past state. `-o yaml` writes nothing.
  if (typedOptions.nats === undefined && typedOptions.output !== 'yaml') refusePastTarget('undelete', typedOptions);
  await withChosenRegistry(typedOptions, (options, checkRegistry) => undelete(options, words, checkRegistry));
}

async function undelete(
  typedOptions: UndeleteCommandOptions,
  words: readonly string[],
  checkRegistry: CheckRegistry,
): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  // An argument such as `deploy` may be an etcd key or a Kubernetes kind. To decide, look for a key of that name in the history. The
  // current keys would not help, because a key that needs undeleting no longer exists.
  const history = historyOfFlags(typedOptions, { opened, signal: cancel.signal });
  const { options, keys } = await settleWords(typedOptions, words, history);
  const request = undeleteRequestOf(options, keys);
  checkKubeconfigFlags(options, { hasKubeTarget: true });
  if (options.nats === undefined) assertNoKubeTarget(request);
  const run = { options, request, opened, signal: cancel.signal };
  if (options.output === 'yaml') return await printManifests(run, checkRegistry);
  const { context, target, isOverSsh } = await openContext(run);
  const reached = { ...options, isOverSsh };
  await planAndApply(reached, {
    prepare: (dialog, permissions) => prepareUndelete({ ...request, ...permissions }, context, dialog),
    checkRegistry,
    renderPlan: (result, style) => withCommandPrefix(renderPlan(result, style)),
    hasWork: ({ returns }) => returns.length > 0,
    confirm: (result) => askToWrite(result, target, run),
    apply: async (plan) => (await applyUndelete(plan, context)).result,
    // If the keys already exist again, only their deletion alarms remain to be closed.
    skip: (plan) => endUndeletedAlarms(plan, context),
    renderOutcome,
    failure: undeleteFailure,
  });
}

/** Returns the context for the undelete, and the name of the cluster or API server that it writes to. */
async function openContext({
  options,
  opened,
  signal,
}: UndeleteRun): Promise<{ context: UndeleteContext; target: string; isOverSsh?: boolean }> {
  const shared = { signal, onProgress: sayProgress, memory: opened.use(PLAN_MEMORY.begin()) };
  if (options.nats !== undefined) {
    const restorers = await openRestorers(options, opened);
    return { context: { ...shared, restorers }, target: options.kubeTarget ?? options.clusterName };
  }
  const encryption = await openApiServerKeys(options);
  const local = { ...shared, encryption, backups: backupsOfFlags(options, opened, signal) };
  const api = await openApiServer(options, { opened, signal });
  if (api !== undefined) return { context: { ...local, target: { kind: 'api-server', api } }, target: api.server };
  const { cluster, ...reached } = await reachEtcd(options, local.backups, { opened, signal });
  return { context: { ...local, target: { kind: 'etcd', cluster } }, ...reached };
}

async function askToWrite(
  result: UndeleteResult,
  target: string,
  { options, request }: UndeleteRun,
): Promise<UndeleteRequest> {
  const { returns } = result;
  const allowed = await askOtherCluster(request, result, options);
  assertWritable({ request: allowed, result });
  // Only a direct write to etcd needs an etcd user for writing.
  if ((options.nats ?? options.kubeconfig) === undefined) requireWriter(options);
  const reverted = returns.filter(({ action }) => action === 'revert').length;
  const what = inEachLanguage((language) => UNDELETE_TEXTS[language].question(returns.length, reverted, target));
  await confirm({ what, yes: options.yes });
  return allowed;
}

async function printManifests(
  { options, request, opened, signal }: UndeleteRun,
  checkRegistry: CheckRegistry,
): Promise<void> {
  if (options.nats !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Manifests (-o yaml) cannot be printed with --nats',
        zh: '使用 --nats 时无法输出清单（-o yaml）',
      },
      remedy: {
        en: 'Omit --nats, or view the objects with `etcd-ops get -o yaml`.',
        zh: '请去掉 --nats，或用 `etcd-ops get -o yaml` 查看这些对象。',
      },
    });
  }
  if ((request.toPrefix ?? request.toNamespace) !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '-o yaml cannot print objects under a new prefix or in another namespace',
        zh: '-o yaml 只按对象原来的名称输出',
      },
      remedy: {
        en: 'Omit --to-prefix and --to-namespace, or omit -o yaml to write the copies to the cluster.',
        zh: '请去掉 --to-prefix 和 --to-namespace；若要写入副本，请去掉 -o yaml。',
      },
    });
  }
  const encryption = await openApiServerKeys(options);
  const backups = backupsOfFlags(options, opened, signal);
  const { moment, keys, generated } = await readManifests(request, { backups, encryption, signal });
  const hasWork = true;
  await checkRegistry(moment, hasWork);
  const style = {
    language: terminalLanguage(),
    showAll: options.showAll,
    nowMs: Date.now(),
    requestedMs: options.time,
  };
  writeStderr(`${renderMoment(moment, style)}\n`);
  await emitManifests(keys, { generated });
}
