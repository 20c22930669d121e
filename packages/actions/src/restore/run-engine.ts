import {
  planSafeBump,
  restore,
  restorePlanned,
  withTimeOfObjects,
  type EtcdTarget,
  type Inventory,
  type ObjectStore,
  type RestoreAroundReport,
  type RestoreOptions,
  type RestorePlan,
  type RestorePlannedOptions,
  type RestoreTarget,
  type SafeBump,
} from '@etcd-ops/core';
import type { AdoptedRepository } from './adopted-repository.ts';

/** Options of the engine that the plan leaves open. */
export type RunOptions = Omit<RestoreOptions, 'store' | 'plan' | 'receipt'> & Pick<RestorePlannedOptions, 'receipt'>;

/** What the engine reads: the plan as it was resolved, without the estimates and warnings that are added for people. */
export type EngineInput = RepositoryInput | FileInput;

interface RepositoryInput extends Pick<RestorePlannedOptions, 'store' | 'inventory' | 'identities' | 'plan'> {
  kind: 'repository';
  /** How the user has named the state. */
  chosenBy: RestoreTarget['kind'];
  /** It is set if the repository was converted from the backups of another tool. */
  adopted?: Pick<AdoptedRepository, 'damaged' | 'foreignKeyOf'>;
}

interface FileInput {
  kind: 'file';
  store: ObjectStore;
  plan: RestorePlan;
  /** The version of etcd to restore for, unless the user names one. */
  target: EtcdTarget | undefined;
}

/** The part of a planned restore that the engine needs. */
export interface EngineJob {
  /** It is absent for a preview of another tool's backups, which reads only their names. */
  input?: EngineInput;
  /** All that was captured; it shows how far the cluster went. Absent for a file. */
  captured?: Inventory;
  /** The safe bump, if one is wanted. It covers the writes of the old cluster until `plannedAtMs`. */
  safeBump: SafeBump | undefined;
  plannedAtMs: number;
}

/** A safe bump allows for twice the writes of at least a minute, so it still covers this much more time. */
const BUMP_VALID_MS = 5_000;

/** Writes the data directories from the objects that were planned. It does not resolve the target again. */
export async function runEngine(job: EngineJob, options: RunOptions): Promise<RestoreAroundReport> {
  const { input } = job;
  if (input === undefined) throw new Error('a preview is only shown');
  if (input.kind === 'file') return await restoreFile(input, options);
  const { store, inventory, identities, chosenBy, adopted } = input;
  const plan =
    chosenBy === 'time'
      ? await withTimeOfObjects(store, inventory, input.plan, { identities, signal: options.signal })
      : input.plan;
  const report = await restorePlanned({
    ...options,
    store,
    inventory,
    identities,
    plan,
    isFixed: chosenBy === 'snapshot',
    safeBump: validSafeBump(job, plan.revision, Date.now()),
  });
  if (adopted === undefined) return report;
  const full = { ...report.full, key: adopted.foreignKeyOf(report.full.key) };
  return { ...report, full, damaged: [...adopted.damaged, ...report.damaged] };
}

/**
 * Returns the planned bump. As a fallback, it computes a new one if the plan has waited, such as for a confirmation or through an outage of
 * the store, because the old cluster may have taken writes meanwhile.
 */
function validSafeBump(
  { safeBump, captured, plannedAtMs }: EngineJob,
  revision: number,
  nowMs: number,
): SafeBump | undefined {
  if (safeBump === undefined || captured === undefined) return undefined;
  return nowMs - plannedAtMs <= BUMP_VALID_MS ? safeBump : planSafeBump(captured, { revision, nowMs });
}

/** A file has no other objects to fall back on, and no retention to hold off. */
async function restoreFile(
  { store, plan, target }: FileInput,
  { receipt, ...options }: RunOptions,
): Promise<RestoreAroundReport> {
  const choices = { plan, damaged: [] };
  const report = await restore({
    ...options,
    store,
    plan,
    receipt: receipt && { id: receipt.id, resultOf: (built) => receipt.resultOf({ ...built, ...choices }) },
    target: options.target ?? target,
    verify: false,
  });
  return { ...report, ...choices };
}
