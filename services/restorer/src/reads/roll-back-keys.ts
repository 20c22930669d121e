import {
  applyRollback,
  assertAllowed,
  confirmedRollback,
  planRollback,
  TargetCluster,
  unequalOf,
  type RollbackProgress,
  type RollbackResult,
} from '@etcd-ops/actions';
import type { RollbackRequest } from '@etcd-ops/bus';
import { SERVICE_PLANS } from '@etcd-ops/kubernetes/undelete';
import { specOf } from '../accept-request.ts';
import { audited } from './audited-change.ts';
import { describeMoment, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { bare, listedParts, requestedBackups, type WritingContext } from './answer-undo.ts';
import { writerAccessOf } from './writer-access.ts';

/** Implements `etcdops.rollback`: yields the plan and, with `write`, the result. */
export async function* rollBackKeys(
  request: RollbackRequest,
  context: ReadContext & WritingContext,
): AsyncGenerator<ReadPart, void, undefined> {
  // A client may take a minute for each page: by then, the values of the plan are free.
  yield* await planAndWrite(request, context);
}

async function planAndWrite(message: RollbackRequest, context: ReadContext & WritingContext): Promise<ReadPart[]> {
  const { cluster: name, write: confirmation, user, ...request } = message;
  const { signal, ops, logger } = context;
  using cluster = new TargetCluster(await writerAccessOf(specOf(context.service, name), context), signal);
  using opened = new DisposableStack();
  using memory = SERVICE_PLANS.begin();
  const onProgress = (progress: RollbackProgress): void =>
    context.onProgress(progress.phase === 'write' ? progress : { phase: progress.phase, bytesDone: 0, bytesTotal: 0 });
  const acting = { backups: requestedBackups(message, context, opened), cluster, memory, signal, onProgress };
  const plan = await planRollback(request, acting);
  let { result } = plan;
  if (confirmation !== undefined) {
    assertAllowed(plan);
    const confirmed = await confirmedRollback(plan, confirmation, acting);
    const { keys, prefix, namespace, kind, objectName, selector, release, allowDelete } = request;
    const { revision, timeline, changes } = confirmed.result;
    const about = {
      revision,
      timeline,
      planned: changes.length,
      keys,
      prefix,
      namespace,
      kind,
      objectName,
      selector,
      release,
      allowDelete,
      user,
    };
    const write = () => applyRollback(confirmed, acting);
    const { id, report } = await audited(ops, { kind: 'rollback', cluster: name, about, write, missingOf: unequalOf });
    logger.info({ cluster: name, taskId: id, revision, keys: report.written }, 'Keys were rolled back');
    result = report;
  }
  const moment = describeMoment({ ...plan.past.moment.facts, cluster: name });
  return [{ facts: { moment, plan: plan.confirmation } }, ...partsOf(result)];
}

/** Lists continue from page to page. */
function partsOf({ revision: _revision, timeline: _timeline, ...result }: RollbackResult): ReadPart[] {
  const { changes, leftOut, changedMeanwhile = [], claims, vanished, changedAgain, remaining, ...facts } = result;
  const lists = {
    changes: changes.map(bare),
    leftOut: leftOut.map(bare),
    changedMeanwhile: changedMeanwhile.map((key) => ({ key })),
    claims,
    vanished,
    changedAgain,
    remaining,
  };
  const observed = facts.verified === undefined ? {} : { vanished: [], changedAgain: [], remaining: [] };
  return [
    { facts: { ...facts, ...observed } },
    ...Object.entries(lists).flatMap(([list, entries]) => listedParts(list, entries)),
  ];
}
