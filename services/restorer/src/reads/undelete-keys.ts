import { randomUUID } from 'node:crypto';
import { failureOf, recordChange, type Bus, type UndeleteRequest } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  keyText,
  loadKubernetes,
  loadUndelete,
  type Moment,
  type UndeleteOptions,
  type UndeletePlan,
  type WriteReport,
} from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import { describeMoment, openRepository, openRequested, type MomentRequest, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { usage } from './requested-keys.ts';
import { writerAccess } from './writer-access.ts';

/** Context of restorers that may write. */
export interface WritingContext {
  /** Directory with credentials for each cluster. */
  credentials: string;
  ops: Bus;
  logger: Logger;
}

type UndeleteContext = ReadContext & WritingContext;

const LEASE_UNKNOWN_TTL_SECONDS = 60;
const REGISTRY_PREFIXES = ['/registry'];

/** Implements `etcdops.undelete`: yields the plan and, with `write`, the result. */
export async function* undeleteKeys(
  request: UndeleteRequest,
  context: UndeleteContext,
): AsyncGenerator<ReadPart, void, undefined> {
  // A client may take a minute for each page: by then, the values of the plan are free.
  yield* await planAndWrite(request, context);
}

async function planAndWrite(request: UndeleteRequest, context: UndeleteContext): Promise<ReadPart[]> {
  const [kubernetes, undelete] = [await loadKubernetes(), await loadUndelete()];
  const { keys, prefix, namespace: namespaces, kind: kinds, objectName: names } = request;
  const registryPrefixes = request.registryPrefix ?? REGISTRY_PREFIXES;
  const selected = undelete.selectPast({ keys, prefix, namespaces, kinds, names, registryPrefixes }, kubernetes);
  if (selected === undefined) throw usage('Name keys, a prefix, or objects by namespace, kind and objectName');
  const access = await writerAccess(specOf(context.service, request.cluster).name, context.credentials);
  const repository = await openRepository(request, context);
  using opened = new DisposableStack();
  const open = async (point: MomentRequest): Promise<Moment> =>
    opened.use(await openRequested(repository, point, context)).moment;
  const moment = namesMoment(request) ? await open(request) : await undelete.openBeforeDeletion(selected, open);
  using memory = undelete.SERVICE_PLANS.begin();
  const past = await undelete.collectPast(moment, selected, { memory });
  if (past.length === 0) throw nothingThere(moment.facts.revision);

  const { EtcdKeys, liveCluster } = await import('@etcd-ops/etcd-client');
  using live = new EtcdKeys(access, { signal: context.signal });
  const store = liveCluster(live);
  const options = optionsOf(request, registryPrefixes);
  const plan = undelete.planUndelete({
    past,
    options,
    ...(await undelete.gatherEvidence(past, { store, registryPrefixes })),
  });
  const digest = undelete.digestOfPlan(plan);
  let report: WriteReport | undefined;
  if (request.write !== undefined) {
    assertWritable(plan, digest, request.write);
    const ttlOf = (lease: bigint): number =>
      moment.leaseTtlSeconds(lease) ?? request.leaseUnknownTtlSeconds ?? LEASE_UNKNOWN_TTL_SECONDS;
    const { steps } = plan;
    const total = { bytesTotal: steps.reduce((sum, { value }) => sum + value.length, 0), keysTotal: steps.length };
    let bytesDone = 0;
    const onProgress = (keysDone: number, bytes: number): void =>
      context.onProgress({ phase: 'write', bytesDone: (bytesDone += bytes), ...total, keysDone });
    onProgress(0, 0);
    const write = () => undelete.writeSteps(steps, { store, ttlOf, signal: context.signal, onProgress });
    report = await recorded(write, { request, moment, plan }, context);
  }
  const facts = {
    moment: describeMoment(moment.facts),
    plan: digest,
    present: plan.present.length,
    ...(plan.terminatingNamespaces.length === 0 ? {} : { terminating: plan.terminatingNamespaces }),
    ...(report === undefined ? {} : { written: report.written }),
  };
  return [{ facts }, ...partsOf(plan, report)];
}

function* partsOf(plan: UndeletePlan, report: WriteReport | undefined): Generator<ReadPart, void, undefined> {
  for (const { key, action, isOrphaned } of plan.steps) {
    yield { list: 'returns', entry: { key: keyText(key), action, ...(isOrphaned ? { orphaned: true } : {}) } };
  }
  for (const { key, reason, detail } of plan.leftOut) {
    yield { list: 'leftOut', entry: { key: keyText(key), reason, ...(detail === undefined ? {} : { detail }) } };
  }
  for (const key of report?.changedMeanwhile ?? []) yield { list: 'changedMeanwhile', entry: { key: keyText(key) } };
}

function namesMoment({ revision, time, snapshot, beforeDelete, beforeDeletePrefix }: UndeleteRequest): boolean {
  return [revision, time, snapshot, beforeDelete, beforeDeletePrefix].some((one) => one !== undefined);
}

/** Explicitly named kinds and keys are restored even if a controller generates them. */
function optionsOf(request: UndeleteRequest, registryPrefixes: readonly string[]): UndeleteOptions {
  const { overwrite = false, orphans = false, generated = false, leasedKeys: leases = 'renew', accept = [] } = request;
  const isWanted = generated || request.kind !== undefined || request.keys !== undefined;
  return { overwrite, orphans, leases, accept, registryPrefixes, generated: isWanted };
}

/** @throws EtcdOpsError UNDELETE_INCOMPLETE; nothing was written. */
function assertWritable({ terminatingNamespaces }: UndeletePlan, digest: string, confirmed: string): void {
  if (terminatingNamespaces.length > 0) {
    throw new EtcdOpsError('UNDELETE_INCOMPLETE', {
      message: `The namespace ${terminatingNamespaces.join(', ')} is still being deleted; nothing was written`,
      remedy: 'Repeat the request once it is gone, because it would delete restored objects.',
    });
  }
  if (digest === confirmed) return;
  throw new EtcdOpsError('UNDELETE_INCOMPLETE', {
    message: 'The cluster has changed since the plan was made; nothing was written',
    remedy: 'Ask for the plan again, and confirm that one.',
  });
}

interface Change {
  request: UndeleteRequest;
  moment: Pick<Moment, 'facts'>;
  plan: Pick<UndeletePlan, 'steps'>;
}

/** Writes, and always adds a line to the audit trail: the user, the selection and counts, never a value. */
export async function recorded(
  write: () => Promise<WriteReport>,
  { request, moment, plan }: Change,
  { ops, logger }: Pick<UndeleteContext, 'ops' | 'logger'>,
): Promise<WriteReport> {
  const { cluster, keys, prefix, namespace, kind, objectName, user } = request;
  const { revision, timeline } = moment.facts;
  const about = { revision, timeline, planned: plan.steps.length, keys, prefix, namespace, kind, objectName, user };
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
  let report: WriteReport;
  try {
    report = await write();
  } catch (error) {
    await record(false, {}, error);
    throw error;
  }
  const { written, changedMeanwhile } = report;
  await record(true, { written, changedMeanwhile: changedMeanwhile.length });
  logger.info({ cluster, taskId: id, revision, keys: written }, 'Deleted keys were written back');
  return report;
}

function nothingThere(revision: number): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `At revision ${revision} none of these keys was there`,
    remedy: 'Check the spelling, or name another moment.',
  });
}
