import { hostOfUrl } from '@etcd-ops/actions/hosts';
import { pickChanges } from '@etcd-ops/actions/restore';
import { storeOf, type ClusterSpec, type RestoreTask } from '@etcd-ops/bus';
import { flagsOfStore, type RestorePlan } from '@etcd-ops/core';
import { restoreFlagWords, shellLine } from '@etcd-ops/texts';
import type { TaskPlan } from './restore-plan.ts';

/** From the reader's machine, such an address would lead to another etcd. ssh would take a dash for an option. */
const UNUSABLE_HOST = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|::1?|-.*|)$/;
const COMPOSE_SHELL = /^(.*\bcompose\b.*) exec .*\brestorer$/;
/**
 * The container of a restorer has no SSH keys. The service `cli` has the same volumes and variables, and borrows the user's name, keys and
 * agent (deploy/compose/image/start-cli.sh). There are no double quotes, so that the line can be copied out of JSON.
 */
const RUN_CLI =
  'run --rm -T -u root -e SSH_USER=$(id -un) -v ~/.ssh:/ssh:ro ${SSH_AUTH_SOCK:+--volume=$SSH_AUTH_SOCK:/ssh-agent} cli';

/** What a command on the restorer's machine needs to read the same backups. */
export interface RestorerAccess {
  spec: ClusterSpec;
  identityFiles: readonly string[];
  /** What leads a user's command to the files of this restorer. */
  shell?: string | undefined;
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
  if (!isWhole || task.snapshotFile === true || hosts.some((host) => UNUSABLE_HOST.test(host))) return undefined;
  const words = [
    ...stateWords(task, restored),
    ...['--ssh', hosts.join(',')],
    ...(hasOtherMembers ? ['--initial-cluster', task.initialCluster] : []),
    ...backupWords(task, access),
    ...(restored.full.manifest.authEnabled === false ? [] : loginWords(access.spec)),
  ];
  const { shell = '' } = access;
  const compose = COMPOSE_SHELL.exec(shell)?.[1];
  const program = compose === undefined ? `${shell} etcd-ops`.trim() : `${compose} ${RUN_CLI}`;
  const advice = [
    compose === undefined
      ? "Next: run the command in steps on the restorer's machine, with the variables that give the restorer its credentials."
      : "Next: run the command in steps on the restorer's machine, in the folder of the fleet.",
    'Without a question, it stops etcd on the hosts, gives it this state with a raised revision, and starts it. The old data stays there.',
    'Exit code 0 means that the cluster takes writes. With --plan for --yes, it changes nothing.',
    `It needs \`ssh ${hosts[0]} sudo true\` to work without a question, for each host; for another login, write user@ before each.`,
    ...(compose === undefined ? [] : ['In the commands that it suggests, replace etcd-ops by its words up to cli.']),
  ];
  return { line: `${program} recover cluster ${shellLine(words)} --yes </dev/null`, advice: advice.join(' ') };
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
