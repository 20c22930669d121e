import {
  applyThroughApi,
  applyUndelete,
  assertHasKeys,
  assertWritable,
  checkDestination,
  describePast,
  planThroughApi,
  planUndelete,
  predatesNamespace,
  readEncryptionConfig,
  readPast,
  shortfallOf,
  TargetCluster,
  undeleteOverNats,
  wantsGenerated,
  withoutTerminating,
  type UndeleteRequest,
  type UndeleteResult,
} from '@etcd-ops/actions';
import { EtcdOpsError } from '@etcd-ops/core';
import { terminalLanguage } from '@etcd-ops/messages';
import { writerAccess } from '../daemon/writer-access.ts';
import { historyOfFlags } from '../moments/flag-sources.ts';
import { factsOf } from '../moments/remote-reads.ts';
import { settleWords } from '../moments/selection-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { askOtherCluster, onProgress, requireWriter, restorerDoor } from './door-steps.ts';
import { emitManifests } from './emit-manifests.ts';
import { backupsOfFlags } from './flag-backups.ts';
import { renderMoment, renderOutcome, renderPlan } from './report-undelete.ts';
import { requestOf, type UndeleteCommandOptions } from './undelete-options.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';

/** A plan that this process or a restorer has made, and the way to have it written. */
interface Planned {
  result: UndeleteResult;
  /** @param request The plan's, with what the user has confirmed since. */
  apply: (request: UndeleteRequest) => Promise<UndeleteResult>;
}

interface Door {
  /** Where keys are written, for the question. */
  target: string;
  plan: () => Promise<Planned>;
}

interface Run {
  options: UndeleteCommandOptions;
  request: UndeleteRequest;
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

/** Shows the plan, asks for confirmation, and reports what is back. */
export async function runUndelete(typed: UndeleteCommandOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  // A deleted key is in no newer moment, so the history tells whether `deploy` was ever a key.
  const history = typed.nats === undefined ? historyOfFlags(typed, { opened, signal: cancel.signal }) : undefined;
  const { options, keys } = await settleWords(typed, words, history);
  const request = requestOf(options, keys);
  checkDestination(request);
  if (options.context !== undefined && options.kubeconfig === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: '--context needs --kubeconfig',
      remedy: 'Name the file, such as --kubeconfig ~/.kube/config.',
    });
  }
  const run = { options, request, opened, signal: cancel.signal };
  if (options.output === 'yaml') return await printManifests(run);
  const door = await (options.kubeconfig === undefined ? (options.nats === undefined ? localDoor : natsDoor) : apiDoor)(
    run,
  );
  const waitMs = options.plan ? 0 : options.wait;
  const planned = await withoutTerminating(door.plan, { waitMs, signal: run.signal, onProgress });
  let { result } = planned;
  const style = { language: terminalLanguage(), showAll: options.showAll, nowMs: Date.now() };
  if (options.output === 'table') emitText(await renderPlan(result, style));
  if (!options.plan && (result.returns.length > 0 || result.terminating !== undefined)) {
    result = await planned.apply(await confirmed(result, door.target, run));
    if (options.output === 'table') emitText(await renderOutcome(result, style));
  }
  if (options.output === 'json') emitJson(result);
  const shortfall = options.plan ? undefined : shortfallOf(result);
  if (shortfall !== undefined) throw shortfall;
}

async function confirmed(result: UndeleteResult, target: string, { options, request }: Run): Promise<UndeleteRequest> {
  const texts = UNDELETE_TEXTS[terminalLanguage()];
  const { returns } = result;
  const allowed = await askOtherCluster(request, result, options);
  assertWritable({ request: allowed, result });
  if ((options.nats ?? options.kubeconfig) === undefined) requireWriter(options);
  const reverted = returns.filter(({ action }) => action === 'revert').length;
  await confirm({ what: texts.question(returns.length, reverted, target), yes: options.yes });
  return allowed;
}

async function localDoor({ options, request, opened, signal }: Run): Promise<Door> {
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const access = opened.use(await writerAccess(options)).value;
  const cluster = opened.use(new TargetCluster(access, signal));
  const context = { backups: backupsOfFlags(options, opened, signal), cluster, encryption, signal, onProgress };
  let past = await readPast(request, context);
  assertHasKeys(past);
  let isEarly = false;
  return {
    target: access.endpoints.join(', '),
    plan: async () => {
      let plan = await planUndelete(request, past, context);
      if (isEarly && plan.result.terminating === undefined) {
        past = await readPast(request, context);
        plan = await planUndelete(request, past, context);
      }
      isEarly = predatesNamespace(plan.result);
      return { result: plan.result, apply: (allowed) => applyUndelete({ ...plan, request: allowed }, context) };
    },
  };
}

async function apiDoor({ options, request, opened, signal }: Run): Promise<Door> {
  const { KubernetesApi } = await import('@etcd-ops/service-kit');
  const api = opened.use(await KubernetesApi.fromFile(options.kubeconfig!, options.context));
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const context = { api, backups: backupsOfFlags(options, opened, signal), encryption, signal, onProgress };
  const past = await readPast(request, context);
  assertHasKeys(past);
  return {
    target: api.server,
    plan: async () => {
      const plan = await planThroughApi(request, past, context);
      return { result: plan.result, apply: () => applyThroughApi(plan, context) };
    },
  };
}

async function natsDoor({ options, request, opened, signal }: Run): Promise<Door> {
  const ask = await restorerDoor(options, undeleteOverNats, { opened, signal, onProgress });
  return {
    target: options.clusterName,
    plan: async () => {
      const { moment, result, confirmation } = await ask(request);
      factsOf(moment);
      return { result, apply: async (allowed) => (await ask(allowed, confirmation)).result };
    },
  };
}

async function printManifests({ options, request, opened, signal }: Run): Promise<void> {
  if (options.nats !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: 'Restorers do not write manifests',
      remedy: 'Leave --nats away, or see the objects with `etcd-ops get -o yaml`.',
    });
  }
  if ((request.toPrefix ?? request.toNamespace) !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: '-o yaml prints the objects under their own names',
      remedy: 'Leave --to-prefix and --to-namespace away, or leave -o yaml away to write the copies.',
    });
  }
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const past = await readPast(request, { backups: backupsOfFlags(options, opened, signal), encryption, signal });
  assertHasKeys(past);
  const style = { language: terminalLanguage(), showAll: options.showAll, nowMs: Date.now() };
  process.stderr.write(`${await renderMoment(describePast(past), style)}\n`);
  await emitManifests(past.keys, { generated: wantsGenerated(request) });
}
