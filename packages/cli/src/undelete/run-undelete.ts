import {
  applyThroughApi,
  applyUndelete,
  assertHasKeys,
  assertNoKubeTarget,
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
  type UndeleteRequest,
  type UndeleteResult,
} from '@etcd-ops/actions';
import { EtcdOpsError } from '@etcd-ops/core';
import { inEachLanguage, terminalLanguage } from '@etcd-ops/texts';
import { writerAccess } from '../daemon/writer-access.ts';
import { historyOfFlags } from '../moments/flag-sources.ts';
import { settleWords } from '../moments/selection-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { askOtherCluster, onProgress, requireWriter } from './door-steps.ts';
import { emitManifests } from './emit-manifests.ts';
import { backupsOfFlags } from './flag-backups.ts';
import { renderMoment, renderOutcome, renderPlan } from './report-undelete.ts';
import { requestOf, type UndeleteCommandOptions } from './undelete-options.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';
import { natsDoor, planAndWrite, type Door, type Run } from './write-door.ts';

type UndeleteRun = Run<UndeleteCommandOptions, UndeleteRequest>;
type UndeleteDoor = Door<UndeleteRequest, UndeleteResult>;

/** Shows the plan, asks for confirmation, and reports what is back. */
export async function runUndelete(typed: UndeleteCommandOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  // A deleted key is in no newer moment, so the history tells whether `deploy` was ever a key.
  const history = typed.nats === undefined ? historyOfFlags(typed, { opened, signal: cancel.signal }) : undefined;
  const { options, keys } = await settleWords(typed, words, history);
  const request = requestOf(options, keys);
  checkDestination(request);
  if (options.kubeconfig !== undefined && options.nats !== undefined) throw neverSent();
  if (options.nats === undefined) assertNoKubeTarget(request);
  if (options.context !== undefined && options.kubeconfig === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--context needs --kubeconfig', zh: '--context 需要 --kubeconfig' },
      remedy: {
        en: 'Name the file, such as --kubeconfig ~/.kube/config.',
        zh: '请指定该文件，如 --kubeconfig ~/.kube/config。',
      },
    });
  }
  const run = { options, request, opened, signal: cancel.signal };
  if (options.output === 'yaml') return await printManifests(run);
  const door = await doorOf(run);
  await planAndWrite(door, run, {
    renderPlan,
    hasWork: ({ returns }) => returns.length > 0,
    confirmed: (result) => confirmed(result, door.target, run),
    renderOutcome,
    shortfallOf,
  });
}

async function doorOf(run: UndeleteRun): Promise<UndeleteDoor> {
  const { kubeconfig, nats, kubeTarget } = run.options;
  if (kubeconfig !== undefined) return await apiDoor(run);
  if (nats === undefined) return await localDoor(run);
  const door = await natsDoor(run, undeleteOverNats);
  return { ...door, target: kubeTarget ?? door.target };
}

async function confirmed(
  result: UndeleteResult,
  target: string,
  { options, request }: UndeleteRun,
): Promise<UndeleteRequest> {
  const { returns } = result;
  const allowed = await askOtherCluster(request, result, options);
  assertWritable({ request: allowed, result });
  if ((options.nats ?? options.kubeconfig) === undefined) requireWriter(options);
  const reverted = returns.filter(({ action }) => action === 'revert').length;
  const what = inEachLanguage((language) => UNDELETE_TEXTS[language].question(returns.length, reverted, target));
  await confirm({ what, yes: options.yes });
  return allowed;
}

async function localDoor({ options, request, opened, signal }: UndeleteRun): Promise<UndeleteDoor> {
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

async function apiDoor({ options, request, opened, signal }: UndeleteRun): Promise<UndeleteDoor> {
  const { KubernetesApi } = await import('@etcd-ops/kubernetes/api');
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

function neverSent(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: '--kubeconfig cannot be used with --nats: a kubeconfig is never sent to restorers',
      zh: '--kubeconfig 不能与 --nats 同用：kubeconfig 绝不会发送给 restorer',
    },
    remedy: {
      en: 'Leave --nats away, or choose a kubeconfig that the restorers have with --kube-target.',
      zh: '请去掉 --nats，或用 --kube-target 选择 restorer 已有的 kubeconfig。',
    },
  });
}

async function printManifests({ options, request, opened, signal }: UndeleteRun): Promise<void> {
  if (options.nats !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'Restorers do not write manifests', zh: 'restorer 不输出 manifest' },
      remedy: {
        en: 'Leave --nats away, or see the objects with `etcd-ops get -o yaml`.',
        zh: '请去掉 --nats，或用 `etcd-ops get -o yaml` 查看这些对象。',
      },
    });
  }
  if ((request.toPrefix ?? request.toNamespace) !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '-o yaml prints the objects under their own names', zh: '-o yaml 只按对象原来的名称输出' },
      remedy: {
        en: 'Leave --to-prefix and --to-namespace away, or leave -o yaml away to write the copies.',
        zh: '请去掉 --to-prefix 和 --to-namespace；若要写入副本，请去掉 -o yaml。',
      },
    });
  }
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const past = await readPast(request, { backups: backupsOfFlags(options, opened, signal), encryption, signal });
  assertHasKeys(past);
  const style = { language: terminalLanguage(), showAll: options.showAll, nowMs: Date.now() };
  process.stderr.write(`${await renderMoment(describePast(past), style)}\n`);
  await emitManifests(past.keys, { generated: wantsGenerated(request) });
}
