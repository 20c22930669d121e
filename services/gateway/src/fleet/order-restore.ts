import { randomBytes } from 'node:crypto';
import type { PlanAnswer, RestoreRequest } from '@etcd-ops/bus';
import type { RestoreOrder, RestorePlan } from '@etcd-ops/http-api';

/** The cluster id follows from the token and the members. With the old id, a member that still runs would join the restored cluster. */
export function newClusterToken(): string {
  return `restored-${randomBytes(4).toString('hex')}`;
}

/** The request to a restorer for the choices on the page. */
export function restoreRequest(cluster: string, order: RestoreOrder): RestoreRequest {
  const { revision, timeline, members, asFile, isWatched, token = newClusterToken() } = order;
  return {
    cluster,
    token,
    ...(revision === undefined ? {} : { revision }),
    ...(timeline === undefined ? {} : { timeline }),
    initialCluster: initialCluster(order),
    dataDirs: members.map(({ name, dataDir }) => ({ member: name, dataDir })),
    ...(asFile === undefined ? {} : { snapshotFile: asFile }),
    // Watching clients would miss changes if revisions began again below those they remember. It also marks the old ones compacted.
    ...(isWatched ? { safeBump: true } : {}),
  };
}

interface PlanContext {
  cluster: string;
  order: RestoreOrder;
  /** Duration of the last test restore of this cluster. */
  restoreMs: number | undefined;
  flags: readonly string[];
}

export function describeRestore(plan: PlanAnswer, { cluster, order, restoreMs, flags }: PlanContext): RestorePlan {
  const { revision, timeline } = plan;
  const { token = newClusterToken() } = order;
  return {
    token,
    ...factsOf(plan, restoreMs === undefined ? undefined : restoreMs * order.members.length),
    // The revision is fixed, so that the command means the same tomorrow.
    command: commandOf(cluster, { ...order, revision, timeline, token }, flags),
  };
}

export function factsOf(plan: PlanAnswer, expectedMs: number | undefined): Omit<RestorePlan, 'command' | 'token'> {
  const { revision, timeline, deltas, bytesToFetch, expectedDbBytes, latestObserved, bumped, warnings } = plan;
  return {
    revision,
    timeline,
    deltas: deltas.length,
    bytesToFetch,
    databaseBytes: expectedDbBytes,
    warnings,
    warningFacts: plan.warningFacts,
    ...(latestObserved === undefined ? {} : { time: latestObserved }),
    ...(expectedMs === undefined ? {} : { estimatedSeconds: Math.ceil(expectedMs / 1_000) }),
    ...(bumped === undefined ? {} : { continuesAt: bumped.revision }),
  };
}

/** A fleet is asked over NATS, as the page does; beside a daemon, the command reads its repository. */
function commandOf(cluster: string, order: RestoreOrder & { token: string }, flags: readonly string[]): string[] {
  const server = flags[flags.indexOf('--nats') + 1];
  if (flags.includes('--nats') && server !== undefined) {
    return ['nats', '--server', server, 'req', 'etcdops.restore', JSON.stringify(restoreRequest(cluster, order))];
  }
  const { revision, timeline, members, isWatched, token } = order;
  const [first] = members;
  const own = members.length === 1 ? ['--name', first!.name] : ['--all-members'];
  return [
    ...['etcd-ops', 'restore', ...flags, '--cluster-name', cluster],
    ...['--revision', String(revision), '--timeline', String(timeline)],
    ...(isWatched ? ['--safe-bump'] : []),
    ...own,
    ...['--data-dir', members.length === 1 ? first!.dataDir : patternOf(order)],
    ...['--initial-cluster', initialCluster(order), '--initial-cluster-token', token],
  ];
}

/** `{name}` stands for the member: `/srv/restore/{name}`. */
function patternOf({ members }: RestoreOrder): string {
  const { name, dataDir } = members[0]!;
  // Folders above may contain the name, too: /srv/prod-a/a.
  const at = dataDir.lastIndexOf(name);
  return at < 0 ? dataDir : `${dataDir.slice(0, at)}{name}${dataDir.slice(at + name.length)}`;
}

function initialCluster({ members }: RestoreOrder): string {
  return members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
}
