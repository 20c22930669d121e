import { type PlanAnswer, type PlanRequest, type RestoreChanges, restoreChangesSchema } from '@etcd-ops/bus';
import type { RestoreBody, RestorePlan } from '@etcd-ops/http-api';
import { restoreCommandWords } from '@etcd-ops/texts';
import { EtcdOpsError, issueTexts, joinTexts, newClusterToken } from '@etcd-ops/core';
import { natsCommand, type NatsReach } from './nats-command.ts';

/** Converts the console's restore form into a NATS request to the restorer service. */
export function restoreRequest(cluster: string, body: RestoreBody): Omit<PlanRequest, 'passwordHashes'> {
  const { revision, timeline, members, asFile, isWatched, token = newClusterToken() } = body;
  return {
    cluster,
    token,
    ...parseRestoreChanges(body),
    ...(revision === undefined ? {} : { revision }),
    ...(timeline === undefined ? {} : { timeline }),
    initialCluster: initialCluster(body),
    dataDirs: members.map(({ name, dataDir }) => ({ member: name, dataDir })),
    ...(asFile === undefined ? {} : { snapshotFile: asFile }),
    ...bumpField(isWatched, body),
  };
}

/** Returns the field that turns the revision bump off if no client watches the cluster, unless `changes` specifies a bump. */
export function bumpField(isWatched: boolean | undefined, body: Pick<RestoreBody, 'changes'>): { bump?: boolean } {
  const { bump, safeBump, bumpRevision, keepHistory } = parseRestoreChanges(body);
  if ((bump ?? safeBump ?? bumpRevision) !== undefined || isWatched === undefined) return {};
  // A request that keeps history must state its choice.
  return isWatched && keepHistory === undefined ? {} : { bump: isWatched };
}

/** Validates the options that change the restored state. @throws EtcdOpsError USAGE if `changes` contains any other option. */
export function parseRestoreChanges({ changes = {} }: Pick<RestoreBody, 'changes'>): RestoreChanges {
  const { data, error } = restoreChangesSchema.safeParse(changes);
  if (data !== undefined) return data;
  const fields = Object.keys(restoreChangesSchema.shape).join(', ');
  const problems = issueTexts(error.issues, (path) => ['changes', ...path].join('.'));
  throw new EtcdOpsError('USAGE', {
    message: joinTexts(problems),
    remedy: {
      en: `In a restore request, the allowed fields of "changes" are: ${fields}.`,
      zh: `changes 的字段有：${fields}。`,
    },
  });
}

/** The connection settings that a printed command needs to access a cluster's backups. */
export interface CommandReach {
  flags: readonly string[];
  /** The NATS settings. They are set when the backups can be accessed only through a fleet's restorer service. */
  nats?: NatsReach | undefined;
}

interface PlanContext extends CommandReach {
  cluster: string;
  body: RestoreBody;
  /** Duration of the last test restore of this cluster. */
  restoreMs: number | undefined;
}

/** Converts a restore plan from the restorer service into the console's preview. The preview includes the equivalent command. */
export function describeRestore(plan: PlanAnswer, { cluster, body, restoreMs, ...reach }: PlanContext): RestorePlan {
  const { revision, timeline } = plan;
  const { token = newClusterToken() } = body;
  return {
    token,
    // One restorer writes the members' directories one after the other.
    ...summarizePlan(plan, restoreMs === undefined ? undefined : restoreMs * body.members.length),
    // The command names the revision, so that it restores the same state if it is run later.
    command: equivalentCommand(restoreRequest(cluster, { ...body, revision, timeline, token }), reach),
  };
}

/** Returns the fields of a plan that the console's preview shows. `expectedMs` is the estimated duration of the restore. */
export function summarizePlan(
  plan: PlanAnswer,
  expectedMs: number | undefined,
): Omit<RestorePlan, 'command' | 'token'> {
  const { revision, timeline, deltas, bytesToFetch, expectedDbBytes, latestObserved, freshness, bumped } = plan;
  // Hide the warning that refers to fields of the NATS request. In the console, the user enters the members in a form.
  const isShown = (_: unknown, index: number): boolean => plan.warningFacts?.[index]?.id !== 'otherMembers';
  return {
    revision,
    timeline,
    deltas: deltas.length,
    bytesToFetch,
    databaseBytes: expectedDbBytes,
    quotaBytes: plan.database?.quotaBytes,
    warnings: plan.warnings.filter(isShown),
    warningFacts: plan.warningFacts?.filter(isShown),
    ...(latestObserved === undefined ? {} : { time: latestObserved }),
    ...(freshness === undefined ? {} : { freshness }),
    ...(expectedMs === undefined ? {} : { estimatedSeconds: Math.ceil(expectedMs / 1_000) }),
    ...(bumped === undefined ? {} : { continuesAt: bumped.revision }),
  };
}

/** Returns the equivalent command line: a NATS request for a fleet, or `etcd-ops restore` on the repository of a daemon. */
export function equivalentCommand(
  request: Parameters<typeof restoreCommandWords>[1],
  { flags, nats }: CommandReach,
): string[] {
  if (nats !== undefined) return natsCommand('etcdops.restore', request, nats);
  // The restorer service writes a snapshot file into a new directory. `etcd-ops restore` writes the file into the current directory
  // instead, so the command gets a file name.
  const file = request['snapshotFile'] === true ? { toFile: `${request.cluster}-${request.revision}.db` } : {};
  return restoreCommandWords(flags, { ...request, ...file });
}

function initialCluster({ members }: RestoreBody): string {
  return members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
}
