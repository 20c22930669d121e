import {
  restore,
  restorePlanned,
  withTimeOfObjects,
  type EtcdTarget,
  type ObjectStore,
  type RestoreAroundReport,
  type RestoreOptions,
  type RestorePlan,
  type RestorePlannedOptions,
  type RestoreTarget,
} from '@etcd-ops/core';
import type { AdoptedRepository } from './adopted-repository.ts';

/** The options of the restore engine that the plan does not determine. */
export type RunOptions = Omit<RestoreOptions, 'store' | 'plan' | 'receipt'> & Pick<RestorePlannedOptions, 'receipt'>;

/** The input of the restore engine: the resolved plan, without the estimates and warnings that are added for users. */
export type EngineInput = RepositoryInput | FileInput;

interface RepositoryInput extends Pick<RestorePlannedOptions, 'store' | 'inventory' | 'identities' | 'plan'> {
  kind: 'repository';
  /** How the user selected the state, for example by time or by revision. */
  chosenBy: RestoreTarget['kind'];
  /** Set if the repository was converted from the backups of another tool. */
  adopted?: Pick<AdoptedRepository, 'damaged' | 'foreignKeyOf'>;
}

interface FileInput {
  kind: 'file';
  store: ObjectStore;
  plan: RestorePlan;
  /** The version of etcd to restore for, unless the user specifies a version. */
  target: EtcdTarget | undefined;
}

/** The part of a planned restore that the engine needs. */
export interface EngineJob {
  /** The engine's input. It is absent for a preview of another tool's backups, which reads only their file names. */
  input?: EngineInput;
}

/** Writes the data directories from the backup files in the plan. The requested point in time is not resolved again. */
export async function runEngine({ input }: EngineJob, options: RunOptions): Promise<RestoreAroundReport> {
  if (input === undefined) throw new Error('a preview is only shown');
  if (input.kind === 'file') return await restoreFile(input, options);
  const { store, inventory, identities, chosenBy, adopted } = input;
  // Report when the revision was written, instead of when the cluster was last seen before the requested time.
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
    // A backup that the user has named must not be replaced by other objects for the same revision.
    isFixed: chosenBy === 'snapshot',
  });
  if (adopted === undefined) return report;
  // Report the other tool's file names, instead of those of the temporary conversion.
  const full = { ...report.full, key: adopted.foreignKeyOf(report.full.key) };
  return { ...report, full, damaged: [...adopted.damaged, ...report.damaged] };
}

/** Restores a snapshot file. It has no other backups to fall back on, and needs no protection from garbage collection. */
async function restoreFile(
  { store, plan, target }: FileInput,
  { receipt, ...options }: RunOptions,
): Promise<RestoreAroundReport> {
  // These fields of the report say which backups were used. For a file, there was no choice.
  const usedBackups = { plan, damaged: [] };
  const report = await restore({
    ...options,
    store,
    plan,
    receipt: receipt && { id: receipt.id, resultOf: (built) => receipt.resultOf({ ...built, ...usedBackups }) },
    target: options.target ?? target,
    // The manifest of a file has no real checksum. The hash that etcd appends to a snapshot is still checked.
    verify: false,
  });
  return { ...report, ...usedBackups };
}
