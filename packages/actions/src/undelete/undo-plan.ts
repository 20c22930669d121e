import type { MomentDescription } from '@etcd-ops/bus';
import type { PlanShare } from '@etcd-ops/undo/undelete';
import type { Restorers } from '../reads/restorers.ts';
import type { Awaiting } from './missing-keys.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';
import type { VolumeReport } from './volumes/keep-volumes.ts';
import type { VolumeAccess } from './volumes/volume-access.ts';

/** A request whose plan a user has approved, possibly in another process. */
export interface ApprovedRequest<Request> {
  request: Request;
  /** Identifies the plan that was shown. */
  confirmation: string;
}

/** The plan of an undelete or a rollback. After `apply`, its result also says what was written and read back. */
export interface UndoPlan<Request, Result> extends ApprovedRequest<Request> {
  result: Result;
  /** The point in time from which the keys are restored. */
  moment: MomentDescription;
  /** The names of the kubeconfigs that the restorer service has. A request can choose one with `--kube-target`. */
  kubeTargets?: string[] | undefined;
}

/** A plan that this process has made, and whose values it still has in memory. */
export interface LoadedPlan<Request, Result> extends UndoPlan<Request, Result> {
  /**
   * Removes from the plan the keys that changed while the user was reviewing it, such as leader leases.
   * @throws EtcdOpsError if the plan differs from the approved plan in any other way.
   */
  asApproved: (confirmation: string) => Promise<LoadedPlan<Request, Result>>;
  /** Makes the plan again, against the current state of the cluster. */
  refresh: () => Promise<LoadedPlan<Request, Result>>;
  write: () => Promise<Result>;
}

/** Options for waiting until the backups catch up with the cluster. The backups are normally some seconds behind the cluster. */
export interface BackupsWait {
  /** Called and awaited before each wait for the backups. */
  beforeWait?: (() => Promise<unknown>) | undefined;
  /**
   * If true, the plan uses the backups as they are, without waiting. That is enough to find the volumes whose disks Kubernetes is about to
   * erase.
   */
  skipsWait?: boolean | undefined;
}

export interface UndoContext<Result> extends BackupsWait {
  /** Keeps the memory of the plan reserved. Without it, the memory limit is only checked while the keys are read. */
  memory?: PlanShare | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;

  /** Wraps the write step, so that a service can record the write in its audit trail. It is called after all checks have passed. */
  audit?: ((planned: Result, write: () => Promise<Result>) => Promise<Result>) | undefined;
}

export type RemoteUndoContext<Result> = UndoContext<Result> & { restorers: Restorers };

/** The steps in which undelete and rollback differ. */
export interface UndoSteps<Request, Result, Local> {
  /** Rejects a request whose options contradict each other. */
  check: (request: Request) => void;
  /** Compares the backups with the cluster in this process. */
  plan: (request: Request, context: Local) => Promise<LoadedPlan<Request, Result>>;
  volumes: (context: Local) => VolumeAccess;
  /** Asks the restorer service to plan the request and, if there is a confirmation, to apply it. */
  askRestorers: (
    request: Request,
    context: RemoteUndoContext<Result>,
    confirmation?: string,
  ) => Promise<UndoPlan<Request, Result>>;
  /** Throws if the plan needs an explicit confirmation that the request does not include. */
  assertAllowed: (plan: { request: Request; result: Result }) => void;
}

/** The parts of a request and of a result that the shared steps look at. */
export type UndoRequest = Pick<UndeleteRequest, 'cancelDeletion' | 'orphans' | 'allowOtherCluster' | 'atOnce'>;
export type UndoResult = Awaiting & Pick<UndeleteResult, 'otherCluster'> & VolumeReport;
