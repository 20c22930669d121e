import { hostname } from 'node:os';
import { hostOfUrl } from '@etcd-ops/actions/hosts';
import { pickChanges } from '@etcd-ops/actions/restore';
import { storeOf, type ClusterSpec, type RestoreTask } from '@etcd-ops/bus';
import { flagsOfStore, type RestorePlan } from '@etcd-ops/core';
import { restoreFlagWords, shellLine, commandPrefix, withCommandPrefix } from '@etcd-ops/texts';
import type { TaskPlan } from './restore-plan.ts';

/**
 * Matches host names that cannot be used in the `recover cluster` command. On the user's machine, a local address would point to a
 * different etcd, and ssh would parse a leading dash as an option.
 */
const UNUSABLE_HOST = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|::1?|-.*|)$/;
/** Matches a shell prefix such as `docker compose -p x exec -T restorer`, and captures the part before `exec`. */
const COMPOSE_SHELL = /^(.*\bcompose\b.*) exec .*\brestorer$/;

/** The settings that a command needs to read the same backups as this service, when it runs on the same machine. */
export interface RestorerAccess {
  spec: ClusterSpec;
  identityFiles: readonly string[];
  /** The prefix that gives a user's command access to this restorer's files, such as `docker compose exec -T restorer`. */
  shell?: string | undefined;
  hostsWithoutSsh?: readonly string[];
}

export interface RecoverStep {
  line: string;
  /** The text in the reply that explains the command. */
  advice: string;
}

/**
 * Returns the `recover cluster` command that installs the restored state on the members' hosts. Returns undefined unless the restore covers
 * a whole cluster and each member has a usable host. The result is a single command that reads no input, so a script or pipe that runs it
 * gets its exit code.
 */
export function recoverStep(
  task: RestoreTask,
  { members: { members, initialCluster }, hasOtherMembers }: TaskPlan,
  restored: RestorePlan,
  access: RestorerAccess,
): RecoverStep | undefined {
  const hosts = members.map(({ spec }) => hostOfUrl(spec.peerUrls[0] ?? ''));
  // Each member of the cluster needs a host of its own. A single member that differs from the recorded members does not count.
  const isWholeCluster = new Set(hosts).size === initialCluster.length && !(hasOtherMembers && members.length === 1);
  const isUnusable = (host: string): boolean =>
    UNUSABLE_HOST.test(host) || access.hostsWithoutSsh?.includes(host) === true;
  if (!isWholeCluster || task.snapshotFile === true || hosts.some(isUnusable)) return undefined;
  const words = [
    ...stateFlags(task, restored),
    ...['--ssh', hosts.join(',')],
    ...(hasOtherMembers ? ['--initial-cluster', task.initialCluster] : []),
    ...storeFlags(task, access),
    ...(restored.full.manifest.authEnabled === false ? [] : loginFlags(access.spec)),
    ...(restored.full.manifest.authEnabled === true ? keptLoginFlags(task, access.spec) : []),
  ];
  const { shell = '' } = access;
  const composeCommand = COMPOSE_SHELL.exec(shell)?.[1];
  // Under Compose, run the command in the service `cli`, because a restorer's container has no SSH keys. `cli` has the same volumes and
  // environment variables as the restorer.
  const ownPrefix = shell === '' ? commandPrefix() : `${shell} etcd-ops`;
  const prefix = composeCommand === undefined ? ownPrefix : `${composeCommand} run --rm -T cli`;
  const where =
    composeCommand === undefined
      ? "with the restorer's environment variables"
      : 'in the directory of the Compose project';
  const advice = [
    `Next: run the command in the field "steps" of this reply. Run it on ${hostname()}, ${where}.`,
    `The command does not ask for confirmation. It restarts etcd over SSH with the data of revision ${restored.revision}, and discards all later writes.`,
    // The bumped revision must exceed the revisions of all writes up to the recovery, so it cannot be calculated in advance (see
    // `planSafeBump`).
    'When the command runs, it calculates how far to bump the etcd revision, and prints that number.',
    'To preview the recovery, replace --yes with --plan.',
    'Manual: docs/operations/fleet.md#bring-a-restore-to-the-hosts',
  ];
  const line = withCommandPrefix(`etcd-ops recover cluster ${shellLine(words)} --yes </dev/null`, prefix);
  return { line, advice: advice.join(' ') };
}

function stateFlags(task: RestoreTask, { revision, timeline, full, deltas, history }: RestorePlan): string[] {
  // `recover cluster` always bumps the revision and clears the alarms, so it has no flags for these options.
  const { bump: _, safeBump: __, markCompacted: ___, clearAlarms: ____, ...changes } = pickChanges(task);
  // Name the exact full snapshot if no deltas were applied, because two full snapshots of the same revision may have different users and
  // leases.
  const isExactSnapshot = task.to.kind === 'snapshot' && deltas.length === 0;
  const snapshot = history?.stateName ?? (isExactSnapshot ? full.key : undefined);
  return restoreFlagWords({
    cluster: task.cluster,
    ...(snapshot === undefined ? { revision, timeline } : { snapshot }),
    ...changes,
    skipHashCheck: task.skipHashCheck,
    // Read-only users may see the reply, so the command must not contain password hashes. It reads them from the restored data instead.
    keepPassword: Object.keys(task.passwordHashes ?? {}).map((user) => `${user}=${task.dataDirs[0]!.dataDir}`),
  });
}

/**
 * Returns the flags that select the store. The command needs these flags because the user may not have permission to look up the store in
 * NATS. In a fleet that spans two machines, no user on the second machine has that permission.
 */
function storeFlags({ destination }: RestoreTask, { spec, identityFiles }: RestorerAccess): string[] {
  const identityFile = [...identityFiles, spec.identityFile ?? []].flat();
  return restoreFlagWords({ ...flagsOfStore(storeOf(spec, destination)), identityFile });
}

/**
 * Returns the flags for authenticating to etcd. The recovery ends by comparing the members, which needs etcd's role `root`, just as taking
 * a full snapshot does. If no etcd user is configured, the user named in the client certificate has that role.
 */
function loginFlags({ auth, maintenanceAuth: user = auth, tls }: ClusterSpec): string[] {
  return restoreFlagWords(
    user === undefined
      ? { cacert: tls?.caFile, cert: tls?.certFile, key: tls?.keyFile }
      : { etcdUsername: user.username, etcdPasswordFile: user.passwordFile },
  );
}

/** A restore of prefixes withholds the password that the recovery logs in with, unless it is given again. */
function keptLoginFlags(
  { onlyPrefix, passwordHashes = {} }: RestoreTask,
  { auth, maintenanceAuth: user = auth }: ClusterSpec,
): string[] {
  if (onlyPrefix === undefined || user?.passwordFile === undefined || Object.hasOwn(passwordHashes, user.username)) {
    return [];
  }
  return restoreFlagWords({ keepPassword: [`${user.username}=${user.passwordFile}`] });
}
