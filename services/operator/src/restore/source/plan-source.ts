// Plans a restore from the repository in `restore.source`. The operator does this itself instead of asking the restorer service. That
// service knows only registered clusters, and would decrypt with the fleet's keys.
import {
  describeChosen,
  forecastRestore,
  planClusterRestore,
  summarizePlan,
  type PlannedRestore,
  type WantedRestore,
} from '@etcd-ops/actions/restore';
import type { PlanAnswer } from '@etcd-ops/bus';
import {
  decodeClusterName,
  isEtcdOpsError,
  listFolders,
  readInventory,
  restorableRanges,
  sendWarnings,
  sentWarningsOn,
  type ObjectStore,
} from '@etcd-ops/core';
import { formatSpan } from '@etcd-ops/texts';
import { storeIdentity } from '../../backups/store-of.ts';
import { timeOf } from '../../control/conditions.ts';
import type { Moment } from '../../resources/etcd-task.ts';
import type { TaskPlan } from '../../resources/task-plan.ts';
import { allowOlderField, chosenState, planWantedState, requirePin } from '../../tasks/moments.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../../tasks/task-run.ts';
import { readIdentities, restoredRepository } from './restored-repository.ts';
import { mayRead, openReadOnly, sourceStoreName } from './source-access.ts';

const REPOSITORIES_NAMED_MAX = 10;

/** The state that a restore goes back to. */
export interface PlannedState {
  answer: PlanAnswer;
  /** Warnings about how the point in time was chosen. */
  warnings: string[];
  source?: {
    facts: NonNullable<TaskPlan['source']>;
    sentence: string;
    /** Whether authentication is enabled in this state. It is undefined if the full snapshot does not record that. */
    authEnabled: boolean | undefined;
  };
}

type SourceListing = Awaited<ReturnType<typeof listSource>>;

/** Resolves the task's point in time in the repository of `restore.source`, and checks that the private key decrypts the backups. */
export async function planFromSource(run: TaskRun): Promise<PlannedState> {
  try {
    return await planFromListing(run, await listSource(run));
  } catch (error) {
    // Replace the usual advice for these errors, because it refers to an EtcdBackup instead of `restore.source`.
    if (isEtcdOpsError(error, 'SECRET_UNREADABLE')) throw new TaskWaits(`${error.message}.`);
    if (!isEtcdOpsError(error, 'IDENTITY_MISSING')) throw error;
    throw new TaskFailure(
      `${error.message}. Put the private key of the backups into a Secret, and name that Secret in restore.source.identity.`,
    );
  }
}

async function planFromListing(run: TaskRun, listing: SourceListing): Promise<PlannedState> {
  const { context } = run.operator;
  const { inventory, store, location } = listing;
  const { cluster: repository } = inventory;
  if (inventory.timelines.length === 0 && inventory.damaged.length === 0) {
    throw new TaskFailure(
      `There are no backups of ${repository} in ${location}.${await describeRepositories(run, store)}`,
    );
  }
  const chosen = await planWantedState(run.task.spec.restore!.to, (to) =>
    planInListing(run, listing, {
      to: chosenTarget(run) ?? wantedMoment(resolvePin(to, listing)),
      ...allowOlderField(run),
    }),
  );
  await using planned = chosen.planned;
  await planned.checkIdentity?.();
  const { full } = planned.plan;
  const { to: newestRevision, toTimeMs } = restorableRanges(inventory).at(-1)!;
  const newestTime = toTimeMs === undefined ? undefined : timeOf(toTimeMs);
  const age =
    toTimeMs === undefined
      ? 'an unknown time'
      : `${newestTime}, ${formatSpan(context.clock.now() - toTimeMs, 'en')} before this plan`;
  return {
    answer: await describePlan(run, planned),
    warnings: chosen.warnings,
    source: {
      facts: { store: location, repository, clusterId: full.manifest.clusterId, newestRevision, newestTime },
      sentence: `The data comes from the repository ${repository} in ${location}, which this task only reads. The backups there end at revision ${newestRevision}, which dates from ${age}.`,
      authEnabled: full.manifest.authEnabled,
    },
  };
}

/**
 * Returns the plan for the approved revision, and throws if retention has deleted it, since a restore cannot pin backups in its source.
 * Returns undefined if the EtcdStore's location has changed since planning, or now contains a different cluster.
 */
export async function findApprovedState(run: TaskRun): Promise<PlanAnswer | undefined> {
  const { source, timeline = 1, revision = 1 } = run.status.plan ?? {};
  const listing = await listSource(run);
  if (listing.location !== source?.store) return undefined;
  await using planned = await planInListing(run, listing, {
    to: chosenTarget(run) ?? { kind: 'revision', timeline, revision },
    safeBump: true,
  });
  if (planned.plan.full.manifest.clusterId !== source.clusterId) return undefined;
  // Skip the warnings about Kubernetes' encryption keys, because the plan that the user approved already contains them.
  return await describePlan(run, { ...planned, keyEvidence: { kind: 'none' } });
}

/** Describes a restore plan in the same format as the restorer service does. */
async function describePlan(run: TaskRun, planned: PlannedRestore): Promise<PlanAnswer> {
  const { signal } = run.operator;
  const forecast = await forecastRestore(planned, { signal });
  const { plan } = forecast;
  const sentWarnings = sendWarnings(plan.warnings);
  return {
    ...summarizePlan(plan),
    ...describeChosen({ ...forecast, latestObservedMs: plan.latestObservedMs }),
    ...sentWarnings,
    warnings: sentWarningsOn(run.surface, sentWarnings),
  };
}

async function listSource(run: TaskRun) {
  const { context, signal } = run.operator;
  const repository = restoredRepository(run);
  const store = await openReadOnly(repository.store, context);
  const identities = await readIdentities(run, repository);
  const inventory = await readInventory(store, repository.name, { signal });
  return { store, identities, inventory, location: storeIdentity(repository.store) };
}

async function planInListing(
  { operator }: TaskRun,
  listing: SourceListing,
  wanted: WantedRestore,
): Promise<PlannedRestore> {
  const { context, signal } = operator;
  return await planClusterRestore(wanted, {
    backups: { kind: 'repository', ...listing },
    nowMs: context.clock.now(),
    signal,
  });
}

function chosenTarget(run: TaskRun): WantedRestore['to'] | undefined {
  const key = chosenState(run);
  return key === undefined ? undefined : { kind: 'snapshot', key };
}

function resolvePin(to: Moment, { inventory }: SourceListing): Moment {
  if (to.pin === undefined) return to;
  const { timeline, revision } = requirePin(
    inventory.retention?.pins ?? [],
    to.pin,
    `The repository ${inventory.cluster}`,
  );
  return { timeline, revision };
}

function wantedMoment({ revision, time, beforeDelete, beforeDeletePrefix, timeline }: Moment): WantedRestore['to'] {
  const timelineField = timeline === undefined ? {} : { timeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...timelineField };
  if (time !== undefined) return { kind: 'time', timeMs: Date.parse(time), ...timelineField };
  if (beforeDelete !== undefined) return { kind: 'before-delete', key: beforeDelete, ...timelineField };
  if (beforeDeletePrefix !== undefined) {
    return { kind: 'before-delete-prefix', prefix: beforeDeletePrefix, ...timelineField };
  }
  return { kind: 'latest', ...timelineField };
}

/** Returns a sentence that names the repositories that the task could read. Credentials for only one folder cannot list them. */
async function describeRepositories({ task, operator }: TaskRun, store: ObjectStore): Promise<string> {
  const etcdStore = operator.stores.get(sourceStoreName(task, operator));
  const folders = await listFolders(store, '', { signal: operator.signal }).catch(() => []);
  const names = folders
    .flatMap((folder) => decodeClusterName(folder) ?? [])
    .filter((name) => etcdStore !== undefined && mayRead(task.metadata.namespace, name, etcdStore, operator));
  return names.length === 0
    ? " Check restore.source.repository, and the EtcdStore's prefix."
    : ` The store has these folders: ${names.toSorted().slice(0, REPOSITORIES_NAMED_MAX).join(', ')}.`;
}
