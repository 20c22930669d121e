import {
  applyThroughApi,
  applyUndelete,
  assertHasKeys,
  assertWritable,
  confirmedPlan,
  missingOf,
  planOutdated,
  planThroughApi,
  planUndelete,
  readPast,
  TargetCluster,
  type Past,
  type UndeleteBackups,
  type UndeleteProgress,
  type UndeleteResult,
} from '@etcd-ops/actions';
import type { Bus, UndeleteRequest } from '@etcd-ops/bus';
import { KubernetesApi } from '@etcd-ops/kubernetes/api';
import { SERVICE_PLANS } from '@etcd-ops/kubernetes/undelete';
import type { Logger } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import { audited } from './audited-change.ts';
import { kubeconfigOf, kubeTargetsOf } from './kube-targets.ts';
import {
  describeMoment,
  openRepository,
  openRequested,
  type ReadContext,
  type ReadRepository,
} from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { writerAccessOf } from './writer-access.ts';

/** Context of restorers that may write. */
export interface WritingContext {
  /** Directory with credentials for each cluster; undefined where only tasks of the operator write. */
  credentials: string | undefined;
  ops: Bus;
  logger: Logger;
}

type UndeleteContext = ReadContext & WritingContext;

/** Implements `etcdops.undelete`: yields the plan and, with `write`, the result. */
export async function* undeleteKeys(
  request: UndeleteRequest,
  context: UndeleteContext,
): AsyncGenerator<ReadPart, void, undefined> {
  // A client may take a minute for each page: by then, the values of the plan are free.
  yield* await planAndWrite(request, context);
}

async function planAndWrite(request: UndeleteRequest, context: UndeleteContext): Promise<ReadPart[]> {
  const { signal } = context;
  using opened = new DisposableStack();
  const onProgress = (progress: UndeleteProgress): void =>
    context.onProgress(progress.phase === 'write' ? progress : { phase: progress.phase, bytesDone: 0, bytesTotal: 0 });
  const door = await (request.kubeTarget === undefined ? etcdDoor : apiDoor)(request, {
    ...context,
    opened,
    onProgress,
  });
  using memory = SERVICE_PLANS.begin();
  const backups = requestedBackups(request, context, opened);
  const past = await readPast(request, { backups, ...door.reads, memory, signal, onProgress });
  assertHasKeys(past);
  const plan = await door.plan(past);
  let { result } = plan;
  if (request.write !== undefined) {
    assertWritable({ request, result });
    const { planned, write } = await plan.confirmed(request.write);
    result = await recorded(write, { request, planned }, context);
  }
  const moment = describeMoment({ ...past.moment.facts, cluster: request.cluster });
  const kubeTargets = [...(await kubeTargetsOf(request.cluster, context.credentials)).keys()];
  const facts = { moment, plan: plan.confirmation, ...(kubeTargets.length > 0 && { kubeTargets }) };
  return [{ facts }, ...partsOf(result)];
}

/** Where a request is written: to etcd, or through an API server. */
interface Door {
  reads: { cluster?: TargetCluster };
  plan: (past: Past) => Promise<{
    result: UndeleteResult;
    confirmation: string;
    /** Throws unless this is the plan that the client has seen. */
    confirmed: (seen: string) => Promise<{ planned: UndeleteResult; write: () => Promise<UndeleteResult> }>;
  }>;
}

type DoorContext = Omit<UndeleteContext, 'onProgress'> & {
  opened: DisposableStack;
  onProgress: (progress: UndeleteProgress) => void;
};

async function etcdDoor(request: UndeleteRequest, context: DoorContext): Promise<Door> {
  const { opened, signal, onProgress } = context;
  const access = await writerAccessOf(specOf(context.service, request.cluster), context);
  const cluster = opened.use(new TargetCluster(access, signal));
  return {
    reads: { cluster },
    plan: async (past) => {
      const plan = await planUndelete(request, past, { cluster, signal });
      const confirmed = async (seen: string) => {
        const same = await confirmedPlan(plan, seen, cluster);
        return { planned: same.result, write: () => applyUndelete(same, { cluster, signal, onProgress }) };
      };
      return { ...plan, confirmed };
    },
  };
}

async function apiDoor(
  request: UndeleteRequest,
  { credentials, opened, signal, onProgress }: DoorContext,
): Promise<Door> {
  const api = opened.use(
    await KubernetesApi.fromFile(await kubeconfigOf(request.kubeTarget!, request.cluster, credentials)),
  );
  return {
    reads: {},
    plan: async (past) => {
      const plan = await planThroughApi(request, past, { api, signal });
      const confirmed = async (seen: string) => {
        if (seen !== plan.confirmation) throw planOutdated();
        return { planned: plan.result, write: () => applyThroughApi(plan, { api, signal, onProgress }) };
      };
      return { ...plan, confirmed };
    },
  };
}

/** @param opened Closes the moments when the request has ended. */
export function requestedBackups(
  request: { cluster: string; destination?: string },
  context: ReadContext,
  opened: DisposableStack,
): UndeleteBackups {
  let listed: ReadRepository | undefined;
  const list = async (): Promise<ReadRepository> => (listed = await openRepository(request, context));
  return {
    repository: async (isForSearch) => (isForSearch ? undefined : listed) ?? (await list()),
    open: async (point) => opened.use(await openRequested(listed ?? (await list()), point, context)).moment,
  };
}

export function listedParts(list: string, entries: readonly Record<string, unknown>[] = []): ReadPart[] {
  return entries.map((entry) => ({ list, entry }));
}

/** Clients derive the names of objects from the keys. */
export function bare<Entry extends Pick<UndeleteResult['leftOut'][number], 'kind' | 'namespace' | 'name'>>({
  kind: _kind,
  namespace: _namespace,
  name: _name,
  ...entry
}: Entry) {
  return entry;
}

/** Lists continue from page to page. */
function partsOf({
  revision: _revision,
  timeline: _timeline,
  returns,
  leftOut,
  changedMeanwhile = [],
  ...rest
}: UndeleteResult): ReadPart[] {
  const { deletions, claims, refused, vanished, changedAgain, ...facts } = rest;
  return [
    { facts: { ...facts, ...(facts.verified === undefined ? {} : { vanished: [], changedAgain: [] }) } },
    ...listedParts('deletions', deletions),
    ...listedParts(
      'returns',
      returns.map(bare).map(({ orphaned, ...entry }) => (orphaned === true ? { ...entry, orphaned } : entry)),
    ),
    ...listedParts('leftOut', leftOut.map(bare)),
    ...listedParts('claims', claims),
    ...listedParts(
      'changedMeanwhile',
      changedMeanwhile.map((key) => ({ key })),
    ),
    ...listedParts('refused', refused),
    ...listedParts('vanished', vanished),
    ...listedParts(
      'changedAgain',
      changedAgain?.map((key) => ({ key })),
    ),
  ];
}

interface Change {
  request: UndeleteRequest;
  planned: UndeleteResult;
}

/** Writes, and always adds a line to the audit trail: the user, the selection and counts, never a value. */
export async function recorded(
  write: () => Promise<UndeleteResult>,
  { request, planned }: Change,
  { ops, logger }: Pick<UndeleteContext, 'ops' | 'logger'>,
): Promise<UndeleteResult> {
  const { cluster, keys, prefix, namespace, kind, objectName, deletion, user } = request;
  const { revision, timeline } = planned;
  const about = {
    revision,
    timeline,
    planned: planned.returns.length,
    keys,
    prefix,
    namespace,
    kind,
    objectName,
    deletion,
    toPrefix: request.toPrefix,
    toNamespace: request.toNamespace,
    kubeTarget: request.kubeTarget,
    user,
  };
  const { id, report } = await audited(ops, { kind: 'undelete', cluster, about, write, missingOf });
  const { written } = report;
  logger.info({ cluster, taskId: id, revision, keys: written }, 'Deleted keys were written back');
  return report;
}
