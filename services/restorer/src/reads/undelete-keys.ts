import { randomUUID } from 'node:crypto';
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
import { failureOf, recordChange, type Bus, type UndeleteRequest } from '@etcd-ops/bus';
import { loadUndelete } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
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
  let listed: ReadRepository | undefined;
  const list = async (): Promise<ReadRepository> => (listed = await openRepository(request, context));
  const backups: UndeleteBackups = {
    repository: async (isForSearch) => (isForSearch ? undefined : listed) ?? (await list()),
    open: async (point) => opened.use(await openRequested(listed ?? (await list()), point, context)).moment,
  };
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

/** Lists continue from page to page. Clients derive the names of objects from the keys. */
function partsOf({
  revision: _revision,
  timeline: _timeline,
  returns,
  leftOut,
  changedMeanwhile = [],
  ...rest
}: UndeleteResult): ReadPart[] {
  const { deletions, claims, vanished, changedAgain, ...facts } = rest;
  const listed = (list: string, entries: readonly Record<string, unknown>[] = []): ReadPart[] =>
    entries.map((entry) => ({ list, entry }));
  const bare = <Entry extends UndeleteResult['returns' | 'leftOut'][number]>({
    kind: _kind,
    namespace: _namespace,
    name: _name,
    ...entry
  }: Entry) => entry;
  return [
    { facts: { ...facts, ...(facts.verified === undefined ? {} : { vanished: [], changedAgain: [] }) } },
    ...listed('deletions', deletions),
    ...listed(
      'returns',
      returns.map(bare).map(({ orphaned, ...entry }) => (orphaned === true ? { ...entry, orphaned } : entry)),
    ),
    ...listed('leftOut', leftOut.map(bare)),
    ...listed('claims', claims),
    ...listed(
      'changedMeanwhile',
      changedMeanwhile.map((key) => ({ key })),
    ),
    ...listed('vanished', vanished),
    ...listed(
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
  const { cluster, keys, prefix, namespace, kind, objectName, user } = request;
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
    user,
  };
  const startedAt = new Date().toISOString();
  const id = randomUUID();
  const record = async (ok: boolean, outcome: object, failure?: unknown): Promise<void> =>
    await recordChange(ops, {
      version: 1,
      taskId: id,
      kind: 'undelete',
      cluster,
      cause: 'request',
      attempt: 1,
      worker: 'restorer',
      startedAt,
      finishedAt: new Date().toISOString(),
      ok,
      summary: { ...about, ...outcome },
      ...(failure === undefined ? {} : { failure: failureOf(failure) }),
    });
  let report: UndeleteResult;
  try {
    report = await write();
  } catch (error) {
    await record(false, {}, error);
    throw error;
  }
  const { written, changedMeanwhile = [], verified } = report;
  await record(true, {
    written,
    changedMeanwhile: changedMeanwhile.length,
    verified,
    missing: missingOf(report).length,
  });
  logger.info({ cluster, taskId: id, revision, keys: written }, 'Deleted keys were written back');
  return report;
}
