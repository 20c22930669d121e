import {
  applyUndelete,
  assertHasKeys,
  assertWritable,
  confirmedPlan,
  missingOf,
  planUndelete,
  readPast,
  TargetCluster,
  type UndeleteBackups,
  type UndeleteProgress,
  type UndeleteResult,
} from '@etcd-ops/actions';
import type { Bus, UndeleteRequest } from '@etcd-ops/bus';
import { loadUndelete } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import { audited } from './audited-change.ts';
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
  const access = await writerAccessOf(specOf(context.service, request.cluster), context);
  using cluster = new TargetCluster(access, signal);
  using opened = new DisposableStack();
  using memory = (await loadUndelete()).SERVICE_PLANS.begin();
  const backups = requestedBackups(request, context, opened);
  const onProgress = (progress: UndeleteProgress): void =>
    context.onProgress(progress.phase === 'write' ? progress : { phase: progress.phase, bytesDone: 0, bytesTotal: 0 });
  const past = await readPast(request, { backups, cluster, memory, signal, onProgress });
  assertHasKeys(past);
  const plan = await planUndelete(request, past, { cluster, signal });
  let { result } = plan;
  if (request.write !== undefined) {
    assertWritable(plan);
    const confirmed = await confirmedPlan(plan, request.write, cluster);
    const write = () => applyUndelete(confirmed, { cluster, signal, onProgress });
    result = await recorded(write, { request, planned: confirmed.result }, context);
  }
  const moment = describeMoment({ ...past.moment.facts, cluster: request.cluster });
  return [{ facts: { moment, plan: plan.confirmation } }, ...partsOf(result)];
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
  const { deletions, claims, vanished, changedAgain, ...facts } = rest;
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
    user,
  };
  const { id, report } = await audited(ops, { kind: 'undelete', cluster, about, write, missingOf });
  const { written } = report;
  logger.info({ cluster, taskId: id, revision, keys: written }, 'Deleted keys were written back');
  return report;
}
