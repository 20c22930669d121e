import { randomUUID } from 'node:crypto';
import { EtcdOpsError, prefixRange, type Moment } from '@etcd-ops/core';
import type {
  PlanRequest,
  Selection,
  UndeleteDone,
  UndeleteLine,
  UndeleteOrder,
  UndeleteSummary,
} from '@etcd-ops/http-api';
import { SERVICE_PLANS, type TargetStore } from '@etcd-ops/kubernetes/undelete';
import { parseMomentId } from '../browse/sources/cluster-source.ts';
import { type LocalPasts, type MomentPlace, type Reads } from '../browse/reads.ts';
import { applyUndelete } from './write-to-etcd.ts';
import { confirmedPlan, planOutdated } from './confirm-plan.ts';
import { PlanSeal } from './plan-seal.ts';
import { planUndelete } from './plan-in-etcd.ts';
import { readPast, type Past } from './read-past.ts';
import { receivePast, sendPast, type SentPast } from './sent-past.ts';
import { summarizeOutcome, summarizePlan } from '../browse/undelete/summarize-plan.ts';
import type { TargetCluster } from './target-cluster.ts';
import { undeleteCommand } from './undelete-command.ts';
import type { MomentPoint, UndeleteRequest } from './undelete-request.ts';
import type { UndeleteProgress } from './undelete-result.ts';

/** Plans that this process makes are valid until it ends. */
export const SEAL = new PlanSeal(randomUUID());

export interface UndeleteWork {
  place: MomentPlace;
  request: UndeleteOrder;
  /** For the audit trail of a fleet. */
  user: string | undefined;
  onProgress: (line: UndeleteLine) => void;
}

/** Returns the request that a body of the HTTP API stands for. */
export function requestOfPage(place: MomentPlace, body: PlanRequest | UndeleteOrder): UndeleteRequest {
  const { select, overwrite, now: _now, plan: _plan, ...choices } = body as PlanRequest & Partial<UndeleteOrder>;
  const { revision, timeline } = parseMomentId(place.moment);
  // A file has no timelines.
  return {
    ...fieldsOf(select),
    // A deletion names its own moment.
    ...('deletion' in select ? {} : { revision }),
    ...(timeline === 0 ? {} : { timeline }),
    ...(overwrite ? { overwrite } : {}),
    ...choices,
  };
}

function fieldsOf(select: Selection): UndeleteRequest {
  if ('namespace' in select) return { namespace: [select.namespace], ...(select.kinds && { kind: select.kinds }) };
  return 'key' in select ? { keys: [select.key] } : select;
}

/** The HTTP API has lines only for the progress of writing. */
export function reportProgress(progress: UndeleteProgress, send: UndeleteWork['onProgress']): void {
  if (progress.phase === 'write') send({ state: 'writing', written: progress.keysDone, keys: progress.keysTotal });
}

/** Compares a moment with the live cluster; writes nothing. */
export async function planForPage(
  { pasts }: Reads,
  { place, body, cluster }: { place: MomentPlace; body: PlanRequest; cluster: TargetCluster },
): Promise<UndeleteSummary> {
  const request = requestOfPage(place, body);
  return await withPast(pasts, { place, body }, async ({ past, flags }) => {
    const { revision } = await cluster.head();
    const { result, confirmation } = await planUndelete(request, past, { cluster });
    return {
      ...(await summarizePlan(result)),
      comparedWith: { revision, time: new Date().toISOString() },
      command: undeleteCommand({ ...request, registryPrefix: [...past.registryPrefixes] }, flags),
      plan: SEAL.close(confirmation),
    };
  });
}

/**
 * Writes keys of a moment into the live cluster, if it still gives the plan that was confirmed.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE when it does not; nothing was written.
 */
export async function undeleteForPage(
  { pasts }: Reads,
  work: UndeleteWork,
  cluster: TargetCluster,
): Promise<UndeleteDone> {
  const { place, request: body } = work;
  const confirmation = SEAL.open(body.plan);
  if (confirmation === undefined) throw planOutdated();
  const onProgress = (progress: UndeleteProgress): void => reportProgress(progress, work.onProgress);
  return await withPast(pasts, { place, body }, async ({ past }) => {
    const plan = await planUndelete(requestOfPage(place, body), past, { cluster });
    return summarizeOutcome(
      await applyUndelete(await confirmedPlan(plan, confirmation, cluster), { cluster, onProgress }),
    );
  });
}

/** Compares a moment with the later one that `now` names. A fleet takes its newest backup by default. */
export async function planAgainstBackup(
  { pasts }: Pick<Reads, 'pasts'>,
  place: MomentPlace,
  body: PlanRequest,
): Promise<UndeleteSummary> {
  if (pasts.kind === 'remote') return await pasts.plan(place, body);
  if (body.now === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'The plan needs `now`: a later moment', zh: '生成计划需要 `now`：一个更晚的时刻' },
    });
  }
  const request = requestOfPage(place, body);
  return await withLocalPast(pasts, { place, body }, async ({ past, flags, later }) => {
    const { revision, observedMs } = later!.facts;
    const { result } = await planUndelete(request, past, { cluster: { store: readOnlyStore(later!) } });
    return {
      ...(await summarizePlan(result)),
      comparedWith: { revision, ...(observedMs ? { time: new Date(observedMs).toISOString() } : {}) },
      command: undeleteCommand({ ...request, registryPrefix: [...past.registryPrefixes] }, flags),
    };
  });
}

/** Returns the selected keys with their values, for a plan that another process makes. */
export async function pastForPage(pasts: LocalPasts, place: MomentPlace, body: PlanRequest): Promise<SentPast> {
  return await withLocalPast(pasts, { place, body }, async ({ past }) => sendPast(past));
}

interface Asked {
  place: MomentPlace;
  body: PlanRequest;
}

type UsePast<Result> = (opened: {
  past: Past;
  flags: readonly string[];
  later?: Moment | undefined;
}) => Promise<Result>;

/** Holds the selected keys of a page's moment while `use` runs. */
export async function withPast<Result>(pasts: Reads['pasts'], asked: Asked, use: UsePast<Result>): Promise<Result> {
  if (pasts.kind === 'local') return await withLocalPast(pasts, asked, use);
  const { place, body } = asked;
  const past = await receivePast((await pasts.past(place, body)) as SentPast);
  using memory = SERVICE_PLANS.begin();
  for (const { key, value } of past.keys) memory.take(key.length + value.length);
  return await use({ past, flags: pasts.flags(place.cluster) });
}

async function withLocalPast<Result>(pasts: LocalPasts, { place, body }: Asked, use: UsePast<Result>): Promise<Result> {
  using memory = SERVICE_PLANS.begin();
  return await pasts.use(place, body.now, async ({ moment, later, source }) => {
    await using held = new AsyncDisposableStack();
    const open = async ({ revision = moment.facts.revision, timeline }: MomentPoint): Promise<Moment> =>
      revision === moment.facts.revision || !('deletion' in body.select)
        ? moment
        : await hold(pasts, { ...place, moment: `${revision}@${timeline}` }, held);
    const backups = { open, repository: async () => await source.repository?.() };
    return await use({
      past: await readPast(requestOfPage(place, body), { backups, memory }),
      flags: source.flags,
      later,
    });
  });
}

/** Opens a further moment until `held` is disposed: keys that were edited during a deletion come from later ones. */
async function hold(pasts: LocalPasts, place: MomentPlace, held: AsyncDisposableStack): Promise<Moment> {
  const [opened, released] = [Promise.withResolvers<Moment>(), Promise.withResolvers<void>()];
  const use = pasts
    .use(place, undefined, async ({ moment }) => {
      opened.resolve(moment);
      await released.promise;
    })
    .catch(opened.reject);
  held.defer(async () => {
    released.resolve();
    await use;
  });
  return await opened.promise;
}

/** Adapts a moment to the interface of the live cluster. It refuses writes. */
function readOnlyStore(moment: Moment): TargetStore {
  const refuse = (): never => {
    throw new Error('a plan writes nothing');
  };
  const entry = (pair: { key: Uint8Array; value: Uint8Array; modRevision: number; lease: bigint }) =>
    [
      Buffer.from(pair.key).toString('latin1'),
      { value: Buffer.from(pair.value), modRevision: pair.modRevision, lease: pair.lease },
    ] as const;
  return {
    read: async (keys) => {
      const found = await Promise.all(keys.map(async (key) => await moment.get(key)));
      return new Map(found.filter((pair) => pair !== undefined).map(entry));
    },
    scan: async function* (prefix) {
      for await (const pair of moment.range(prefixRange(prefix))) yield new Map([entry(pair)]);
    },
    names: async (prefix) => {
      const names: Buffer[] = [];
      for await (const { key } of moment.keys(prefixRange(prefix))) names.push(key);
      return names;
    },
    putAll: refuse,
    grantLease: refuse,
  };
}
