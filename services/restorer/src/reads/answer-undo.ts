import { applyRollback, keysNotRolledBack, planRollback, type RollbackResult } from '@etcd-ops/actions/rollback';
import {
  applyUndelete,
  flushedBackups,
  kubeTargetFlags,
  missingKeys,
  planUndelete,
  releaseSteps,
  stepSentence,
  TargetCluster,
  type UndeleteProgress,
  type UndeleteResult,
  type UndeleteTarget,
  type UndoPlan,
} from '@etcd-ops/actions/undelete';
import { type Bus, flushEvents, type RollbackRequest, type UndeleteRequest } from '@etcd-ops/bus';
import { sendWarnings, type Warning } from '@etcd-ops/core';
import { openKubeconfig } from '@etcd-ops/service-kit/kubeconfig';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import type { Logger } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import { howToApply } from '../replies/undo-advice.ts';
import { requireOwnRepository } from '../require-own-repository.ts';
import { audited } from './audited-change.ts';
import { findKubeconfig, listKubeTargets } from './kube-targets.ts';
import { packParts, type PackedParts } from './packed-parts.ts';
import { requestedBackups, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { resolveWriterAccess } from './writer-access.ts';

/** What this service needs to write to running clusters. */
export interface WritingContext {
  /** The directory with each cluster's etcd credentials. Without it, this service writes only for the Kubernetes operator's tasks. */
  credentials: string | undefined;
  ops: Bus;
  logger: Logger;
}

type Context = ReadContext & WritingContext;

/**
 * Handles `etcdops.undelete`, which writes deleted keys from the backups into a running cluster. The first request returns only the plan
 * and a confirmation token. A second request with that token in `write` applies the plan, and adds an entry to the audit trail.
 */
export async function answerUndelete(message: UndeleteRequest, context: Context): Promise<PackedParts> {
  const { cluster, write: confirmation, user: _user, ...request } = message;
  using opened = new DisposableStack();
  const target = await openTarget(message, context, opened);
  // The action calls `audit` just before it writes. `audit` runs the write, and records it in the audit trail.
  const audit = async (planned: UndeleteResult, write: () => Promise<UndeleteResult>): Promise<UndeleteResult> => {
    const change = { kind: 'undelete' as const, message, planned, keys: planned.returns.length, write };
    const { id, report } = await audited(context.ops, { ...change, missing: missingKeys });
    const { revision, written } = report;
    context.logger.info('undeleted', { cluster, taskId: id, revision, keys: written });
    return report;
  };
  const undoContext = { ...createUndoContext(message, context, opened), target, audit };
  const plan = await (confirmation === undefined
    ? planUndelete(request, undoContext)
    : applyUndelete({ request, confirmation }, undoContext));
  // List the API servers that a request can name in `kubeTarget`. The keys may be written already, so a failure here is ignored.
  const kubeTargets = [...((await listKubeTargets(cluster, context.credentials).catch(() => undefined))?.keys() ?? [])];
  const [advice] = releaseSteps(plan.result, ['--cluster-name', cluster, ...kubeTargetFlags(request)]).map(
    stepSentence,
  );
  const facts = {
    ...(advice !== undefined && { advice }),
    ...(kubeTargets.length > 0 && { kubeTargets }),
    ...howToApply('undelete', message, plan.confirmation),
  };
  return packParts([{ facts }], answerParts(cluster, plan, undoContext.missing));
}

/** Handles `etcdops.rollback`. As with `answerUndelete`, a first request returns the plan, and a second request applies it. */
export async function answerRollback(message: RollbackRequest, context: Context): Promise<PackedParts> {
  const { cluster, write: confirmation, user: _user, ...request } = message;
  using opened = new DisposableStack();
  const target = opened.use(await openCluster(cluster, context));
  const audit = async (planned: RollbackResult, write: () => Promise<RollbackResult>): Promise<RollbackResult> => {
    // A rollback creates a pin, which is allowed only in a repository that this fleet writes to.
    if (request.withoutPin !== true) await requireOwnRepository(context.service, cluster, context.signal);
    const change = { kind: 'rollback' as const, message, planned, keys: planned.changes.length, write };
    const { id, report } = await audited(context.ops, { ...change, missing: keysNotRolledBack });
    const { revision, written } = report;
    context.logger.info('rolled-back', { cluster, taskId: id, revision, keys: written });
    return report;
  };
  const undoContext = { ...createUndoContext(message, context, opened), cluster: target, audit };
  const plan = await (confirmation === undefined
    ? planRollback(request, undoContext)
    : applyRollback({ request, confirmation }, undoContext));
  const facts = howToApply('rollback', message, plan.confirmation);
  return packParts([{ facts }], answerParts(cluster, plan, undoContext.missing));
}

async function openTarget(
  { cluster, kubeTarget }: UndeleteRequest,
  context: Context,
  opened: DisposableStack,
): Promise<UndeleteTarget> {
  if (kubeTarget === undefined) return { kind: 'etcd', cluster: opened.use(await openCluster(cluster, context)) };
  const kubeconfig = await findKubeconfig(kubeTarget, cluster, context.credentials);
  return {
    kind: 'api-server',
    api: opened.use(await openKubeconfig(kubeconfig, { isAttended: false, signal: context.signal })),
  };
}

async function openCluster(cluster: string, context: Context): Promise<TargetCluster> {
  return new TargetCluster(await resolveWriterAccess(specOf(context.service, cluster), context), context.signal);
}

/** Builds the context that both actions share. Its list `missing` fills with warnings while the action uploads the backlog. */
function createUndoContext(message: UndeleteRequest | RollbackRequest, context: Context, opened: DisposableStack) {
  const { service, signal } = context;
  const unstoredWarnings: Warning[] = [];
  return {
    missing: unstoredWarnings,
    backups: flushedBackups(
      requestedBackups(message, context, opened),
      (limit) => flushEvents(service.bus, message.cluster, { ...limit, signal }),
      (warning) => unstoredWarnings.push(warning),
    ),
    memory: opened.use(PLAN_MEMORY.begin()),
    signal,
    onProgress: (progress: UndeleteProgress): void =>
      context.onProgress(
        progress.phase === 'write' ? progress : { phase: progress.phase, bytesDone: 0, bytesTotal: 0 },
      ),
  };
}

/** The lists in a reply that may exceed the size of a NATS message, and are therefore split across pages. */
const PAGED_LISTS = new Set([
  'deletions',
  'returns',
  'changes',
  'leftOut',
  'claims',
  'volumes',
  'pendingDeletions',
  'changedMeanwhile',
  'refused',
  'withoutManagers',
  'vanished',
  'changedAgain',
  'remaining',
]);

/** Splits the preview of an undelete or rollback into reply parts. `missing` describes captured changes that are not in the backups yet. */
export function* answerParts(
  cluster: string,
  { moment, confirmation, result }: Omit<UndoPlan<unknown, UndeleteResult | RollbackResult>, 'request'>,
  missing: readonly Warning[] = [],
): Generator<ReadPart, void, undefined> {
  // `moment` already has the revision and the timeline.
  const { revision: _revision, timeline: _timeline, changedMeanwhile = [], ...rest } = result;
  const { warnings, warningFacts } = sendWarnings(missing);
  const mergedWarnings = warningFacts && {
    warnings: [...warnings, ...moment.warnings],
    warningFacts: [...warningFacts, ...(moment.warningFacts ?? [])],
  };
  const facts: Record<string, unknown> = { moment: { ...moment, ...mergedWarnings, cluster }, plan: confirmation };
  const fields = Object.entries({ ...rest, changedMeanwhile: changedMeanwhile.map((key) => ({ key })) });
  // A paged list is sent as an empty list, followed by one part for each of its entries.
  for (const [name, value] of fields) facts[name] = PAGED_LISTS.has(name) ? [] : value;
  yield { facts };
  for (const [name, value] of fields) {
    for (const entry of PAGED_LISTS.has(name) ? (value as Record<string, unknown>[]) : []) {
      yield { list: name, entry: name === 'deletions' ? entry : withoutDerivedFields(entry) };
    }
  }
}

/** Drops the fields of an entry that need not be sent. Clients derive the kind, namespace and name of an object from its key. */
function withoutDerivedFields({
  kind: _kind,
  namespace: _namespace,
  name: _name,
  orphaned,
  ...entry
}: Record<string, unknown>) {
  return orphaned === true ? { ...entry, orphaned } : entry;
}
