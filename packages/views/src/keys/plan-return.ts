import { createHmac, randomBytes } from 'node:crypto';
import {
  EtcdOpsError,
  keyText,
  loadUndelete,
  prefixRange,
  type Kubernetes,
  type TargetStore,
  type Moment,
  type UndeletePlan,
} from '@etcd-ops/core';
import type { BringBackPlan, BringBackProgress, BringBackRequest, PlanRequest } from '@etcd-ops/http-api';
import { isoTime } from '../sources/cluster-source.ts';
import { returnCommand, ReturnSummary } from './return-summary.ts';
import { REGISTRY_PREFIXES, selectedPast, type PastMoment } from './selected-past.ts';

/** As in the command. */
const LEASE_UNKNOWN_TTL_SECONDS = 60;
/** Everyone who may see names of keys gets a plan: a plain hash of its values would confirm guesses of them. */
const CONFIRMATION_KEY = randomBytes(32);

/** The running cluster, as far as keys are brought back into it. */
export interface RunningStore {
  store: TargetStore;
  /** The newest when the plan is made. */
  revision: number;
}

interface PlanContext {
  kubernetes: Kubernetes;
  flags: readonly string[];
}

interface WantedPlan extends PlanContext {
  request: Pick<PlanRequest, 'select' | 'overwrite'>;
}

/** Returns the plan of `etcd-ops undelete`, compared with the running cluster or with a later moment. */
export async function planReturn(
  then: PastMoment,
  now: Moment | RunningStore,
  wanted: WantedPlan,
): Promise<BringBackPlan> {
  const isRunning = 'store' in now;
  using memory = (await loadUndelete()).SERVICE_PLANS.begin();
  const store = isRunning ? now.store : readOnlyStore(now);
  const plan = await undeletePlan(then, store, { ...wanted, memory });
  const { terminatingNamespaces: terminating } = plan;
  return {
    ...describePlan(plan, then, wanted),
    comparedWith: isRunning
      ? { revision: now.revision, time: new Date().toISOString() }
      : { revision: now.facts.revision, ...isoTime(now.facts.observedMs) },
    ...(isRunning ? { plan: await confirmationOf(plan) } : {}),
    ...(terminating.length === 0 ? {} : { terminating }),
  };
}

/**
 * Writes keys of a moment into the running cluster, if it still gives the plan that was confirmed.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE when it does not; nothing was written.
 */
export async function writeReturn(
  then: PastMoment,
  { store }: RunningStore,
  options: PlanContext & { request: BringBackRequest; onWritten: (written: number, keys: number) => void },
): Promise<Extract<BringBackProgress, { state: 'done' }>> {
  const { request, onWritten } = options;
  const { writeSteps, SERVICE_PLANS } = await loadUndelete();
  using memory = SERVICE_PLANS.begin();
  const plan = await undeletePlan(then, store, { ...options, memory });
  if (plan.terminatingNamespaces.length > 0 || (await confirmationOf(plan)) !== request.plan) throw otherPlan();
  const { steps } = plan;
  const report = await writeSteps(steps, {
    store,
    ttlOf: (lease) => then.leaseTtlSeconds(lease) ?? LEASE_UNKNOWN_TTL_SECONDS,
    onProgress: (written) => onWritten(written, steps.length),
  });
  return { state: 'done', written: report.written, changedMeanwhile: report.changedMeanwhile.map(keyText) };
}

/** Identifies a plan until this process ends. */
async function confirmationOf(plan: UndeletePlan): Promise<string> {
  const { digestOfPlan } = await loadUndelete();
  return createHmac('sha256', CONFIRMATION_KEY).update(digestOfPlan(plan)).digest('hex');
}

function otherPlan(): EtcdOpsError {
  return new EtcdOpsError('UNDELETE_INCOMPLETE', {
    message: 'The cluster has changed since the plan was made; nothing was written',
    remedy: 'Look at the new plan, and confirm that one.',
  });
}

async function undeletePlan(
  then: PastMoment,
  store: TargetStore,
  { request: { select, overwrite }, kubernetes, memory }: WantedPlan & { memory: { take: (bytes: number) => void } },
): Promise<UndeletePlan> {
  const { gatherEvidence, planUndelete } = await loadUndelete();
  const past = await selectedPast(then, { select, kubernetes, memory });
  const evidence = await gatherEvidence(past, { store, registryPrefixes: REGISTRY_PREFIXES });
  const options = {
    overwrite,
    orphans: false,
    leases: 'renew' as const,
    accept: [],
    registryPrefixes: REGISTRY_PREFIXES,
    // As in the command: keys selected by name are restored even if a controller generates them.
    generated: 'key' in select || 'keys' in select,
  };
  return planUndelete({ past, ...evidence, options });
}

function describePlan(
  plan: UndeletePlan,
  { facts }: PastMoment,
  { request, kubernetes, flags }: WantedPlan,
): Omit<BringBackPlan, 'comparedWith'> {
  const summary = new ReturnSummary(kubernetes);
  for (const step of plan.steps) summary.addStep(step);
  for (const one of plan.leftOut) summary.addLeftOut(one);
  return { ...summary.describe(), equal: plan.present.length, command: returnCommand(request, facts, flags) };
}

/** Adapts a moment to the interface of the running cluster. It refuses writes. */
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
