import { hostname } from 'node:os';
import { hostOfUrl } from '@etcd-ops/actions/hosts';
import { pickChanges } from '@etcd-ops/actions/restore';
import { storeOf, type ClusterSpec, type RestoreTask } from '@etcd-ops/bus';
import { flagsOfStore, type RestorePlan } from '@etcd-ops/core';
import { restoreFlagWords, shellLine, commandPrefix, withCommandPrefix } from '@etcd-ops/texts';
import type { TaskPlan } from './restore-plan.ts';

/** From the reader's machine, such an address would lead to another etcd. ssh would take a dash for an option. */
const UNUSABLE_HOST = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|::1?|-.*|)$/;
const COMPOSE_SHELL = /^(.*\bcompose\b.*) exec .*\brestorer$/;

/** What a command on the restorer's machine needs to read the same backups. */
export interface RestorerAccess {
  spec: ClusterSpec;
  identityFiles: readonly string[];
  /** What leads a user's command to the files of this restorer. */
  shell?: string | undefined;
  hostsWithoutSsh?: readonly string[];
}

export interface RecoverStep {
  line: string;
  /** The sentences of the reply that explain the line. */
  advice: string;
}

/**
 * Returns the call of `recover cluster` that puts the state of a restore on the members' hosts, or undefined unless the restore has a whole
 * cluster with a host for each member. It is one command that reads no input, so its exit code is also that of a file or a pipe.
 */
export function recoverStep(
  task: RestoreTask,
  { members: { members, initialCluster }, hasOtherMembers }: TaskPlan,
  restored: RestorePlan,
  access: RestorerAccess,
): RecoverStep | undefined {
  const hosts = members.map(({ spec }) => hostOfUrl(spec.peerUrls[0] ?? ''));
  const isWhole = new Set(hosts).size === initialCluster.length && !(hasOtherMembers && members.length === 1);
  const isUnusable = (host: string): boolean =>
    UNUSABLE_HOST.test(host) || access.hostsWithoutSsh?.includes(host) === true;
  if (!isWhole || task.snapshotFile === true || hosts.some(isUnusable)) return undefined;
  const words = [
    ...stateWords(task, restored),
    ...['--ssh', hosts.join(',')],
    ...(hasOtherMembers ? ['--initial-cluster', task.initialCluster] : []),
    ...backupWords(task, access),
    ...(restored.full.manifest.authEnabled === false ? [] : loginWords(access.spec)),
  ];
  const { shell = '' } = access;
  const compose = COMPOSE_SHELL.exec(shell)?.[1];
  // The container of a restorer has no SSH keys. The service `cli` has the same volumes and environment variables.
  const ownPrefix = shell === '' ? commandPrefix() : `${shell} etcd-ops`;
  const prefix = compose === undefined ? ownPrefix : `${compose} run --rm -T cli`;
  const place = compose === undefined ? "with the restorer's environment variables" : 'in the folder of the fleet';
  const advice = [
    `Next: run the command in steps on ${hostname()}, ${place}.`,
    `Without asking, it restarts etcd over SSH with the data of revision ${restored.revision}, and discards all later writes.`,
    // The bump must cover the writes up to the time of the recovery, so it cannot be known now (`planSafeBump`).
    'It calculates its own revision bump when it runs, and prints the result.',
    'To preview it, replace --yes with --plan.',
    'Manual: docs/operations/fleet.md#bring-a-restore-to-the-hosts',
  ];
  const line = withCommandPrefix(`etcd-ops recover cluster ${shellLine(words)} --yes </dev/null`, prefix);
  return { line, advice: advice.join(' ') };
}

function stateWords(task: RestoreTask, { revision, timeline, full, deltas }: RestorePlan): string[] {
  // Every recovery does these three.
  const { safeBump: _, markCompacted: __, clearAlarms: ___, ...changes } = pickChanges(task);
  // Two fulls of one revision may differ in their users and leases.
  const isFull = task.to.kind === 'snapshot' && deltas.length === 0;
  return restoreFlagWords({
    cluster: task.cluster,
    ...(isFull ? { snapshot: full.key } : { revision, timeline }),
    ...changes,
    skipHashCheck: task.skipHashCheck,
    // Observers may read the reply, so the hashes come from the restored data.
    keepPassword: Object.keys(task.passwordHashes ?? {}).map((user) => `${user}=${task.dataDirs[0]!.dataDir}`),
  });
}

/** The store is named, because the user of a request need not have the right to ask NATS for it. On a second machine, nobody has. */
function backupWords({ destination }: RestoreTask, { spec, identityFiles }: RestorerAccess): string[] {
  const identityFile = [...identityFiles, spec.identityFile ?? []].flat();
  return restoreFlagWords({ ...flagsOfStore(storeOf(spec, destination)), identityFile });
}

/** The final comparison needs the role root, as full snapshots do. Without a user, the name in the certificate has it. */
function loginWords({ auth, maintenanceAuth: user = auth, tls }: ClusterSpec): string[] {
  return restoreFlagWords(
    user === undefined
      ? { cacert: tls?.caFile, cert: tls?.certFile, key: tls?.keyFile }
      : { etcdUsername: user.username, etcdPasswordFile: user.passwordFile },
  );
}
