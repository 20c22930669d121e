import { describeCause, describeProblem, ETCD_PROBLEMS, problemInOneLine, type HealthProblem } from '@etcd-ops/health';
import type { EtcdFacts, Failure } from '@etcd-ops/bus';
import { renderOn } from '@etcd-ops/core';
import { keepCommands } from '@etcd-ops/kubernetes/objects';
import { shellLine } from '@etcd-ops/texts';
import { annotateCommand } from '../control/annotate-command.ts';
import { withoutCommands, failureOn, resourceSurface } from '../control/field-names.ts';
import { taskCommand } from '../control/task-command.ts';
import { CONFIRM_RETENTION, TAKE_OVER, type EtcdBackup } from '../resources/etcd-backup.ts';
import type { TaskSpec } from '../resources/etcd-task.ts';

export interface RemedyContext {
  backup: EtcdBackup;
  members: EtcdFacts['members'];
  operatorNamespace: string;
}

type Problem<Id> = Extract<HealthProblem, { id: Id }>;

const POD = /^([a-z0-9][-a-z0-9]*)-\d+$/;

/** Returns the sentence that `status` shows for a problem, and a remedy for which kubectl is enough. */
export function describeForKubectl(problem: HealthProblem, context: RemedyContext): string {
  const { backup, members } = context;
  const isOnHosts =
    backup.spec.etcd.endpoints?.every((endpoint) => !/\.svc\b/.test(endpoint)) === true &&
    members.length > 0 &&
    members.every((member) => podOf(member) === undefined);
  const { message, command } = describeProblem(problem, { language: 'en' });
  // Kubernetes can neither start nor replace a member outside of it.
  if (isOnHosts && problem.id in ETCD_PROBLEMS && command[2] !== 'space') {
    return problemInOneLine(problem, { language: 'en', cluster: backup.status?.cluster });
  }
  return `${message} ${remedyOf(problem, command.slice(1), context)}`;
}

/**
 * Translates the etcd-ops command that `status` advises, such as `recover quorum`, into advice with kubectl. Most cases match on that
 * command and not on the problem's id, so a new kind of problem gets a remedy, too.
 */
function remedyOf(problem: HealthProblem, command: readonly string[], context: RemedyContext): string {
  const { backup, members, operatorNamespace } = context;
  const { metadata } = backup;
  const kubectl = (words: string): string => `\`kubectl -n ${metadata.namespace} ${words}\``;
  const edit = kubectl(`edit etcdbackup ${metadata.name}`);
  const pods = `Look at the pods: ${kubectl('get pods -o wide')}.`;
  const snapshot = taskCommand(metadata, { snapshot: {} });
  const failure = 'failure' in problem.facts ? problem.facts.failure : undefined;
  if (failure?.code === 'REPOSITORY_IN_USE') return remedyOfRival(failure, backup);
  switch (problem.id) {
    case 'keys-lost':
    case 'cluster-replaced':
      return remedyOfLoss(problem, context);
    case 'deletion':
      return remedyOfDeletion(problem, command, context);
    case 'more-deletions':
      return `They show here once the others are undone or accepted. See whether a task for that awaits its approval: ${kubectl('get etcdtasks')}.`;
    case 'key-wrong':
    case 'nothing-proven':
      return `Name the private key in encryption.identity: ${edit}.`;
    case 'other-cluster':
    case 'majority-elsewhere':
      return `If that was not meant, correct the spec: ${edit}.`;
    case 'settings-weakened': {
      const { heldUntil } = problem.facts;
      const confirmation =
        heldUntil && ` If it was, confirm it: ${annotateCommand(metadata, CONFIRM_RETENTION, heldUntil)}.`;
      return `If that was not meant, correct the spec: ${edit}.${confirmation ?? ''}`;
    }
    case 'certificate-expires':
      return `Renew it in its Secret: ${kubectl('get secrets')}.`;
    case 'first-backup':
      return `Wait for it: ${kubectl(`wait etcdbackup/${metadata.name} --for=condition=Ready --timeout=10m`)}.`;
    case 'gap':
    case 'backups-lost':
      return `This warning ends by itself. See what can be restored: ${kubectl('get etcdbackups')}.`;
    case 'no-backup':
    case 'damaged':
    case 'newest-not-restorable':
    case 'proof-failed':
      return `Take a full snapshot while etcd runs: ${snapshot}.`;
    default:
  }
  const advises = (...beginnings: string[]): boolean => beginnings.some((words) => command.join(' ').startsWith(words));
  if (advises('recover member', 'members promote')) {
    const podName = podOf(members.find(({ name }) => name === command[2]) ?? { name: command[2] ?? '' }) ?? 'POD';
    return `Look at its pod: ${kubectl(`describe pod ${podName}`)}. If it cannot join with its data, replace the member: ${taskCommand(metadata, { replaceMember: { podName } })}.`;
  }
  if (advises('recover quorum')) {
    return `${pods} If most volumes are lost, restore all members: ${restoreCommand(context)}.`;
  }
  if (advises('recover space')) {
    return `Set maintenance.compaction and an early maintenance.defrag.schedule, which also ends the alarm: ${edit}.`;
  }
  if (advises('members')) {
    return pods;
  }
  if (advises('snapshot')) {
    return `If this lasts, take a full snapshot: ${snapshot}.`;
  }
  if (advises('verify')) {
    return `Prove the backups: ${taskCommand(metadata, { prove: {} })}.`;
  }
  const say = resourceSurface();
  const first =
    failure === undefined ? '' : withoutCommands(renderOn(describeCause(failureOn(say, failure)).remedy, say).en);
  const { store = { name: 'default', namespace: operatorNamespace } } = backup.spec;
  const next = failure?.code.startsWith('ETCD_')
    ? `${pods} To correct the address or the credentials: ${edit}.`
    : failure?.code.startsWith('STORE_')
      ? `Look at the store: \`kubectl -n ${store.namespace ?? metadata.namespace} describe etcdstore ${store.name}\`.`
      : `Read the logs of the services: \`kubectl -n ${operatorNamespace} logs -l app.kubernetes.io/name=etcd-ops --all-containers --prefix\`.`;
  return `${first} ${next}`.trim();
}

/** Until a fence is set, it is not known whether the other writer still runs. */
function remedyOfRival({ facts = {} }: Failure, { metadata }: EtcdBackup): string {
  const rehearsal =
    'A rehearsal needs no such EtcdBackup: name the repository in restore.source of its EtcdTask. To back up a second etcd, give its EtcdBackup another metadata.name or spec.store.';
  if (facts['fence'] === undefined) {
    const wait = `kubectl -n ${metadata.namespace} wait etcdbackup/${metadata.name} --for=condition=Ready --timeout=5m`;
    return `If the other writer is gone already, these backups begin by themselves: \`${wait}\`. ${rehearsal}`;
  }
  const order = annotateCommand(metadata, TAKE_OVER, String(facts['fence']));
  const move = `delete its EtcdBackup, and this one takes over within minutes. If the other was stopped in another way, give the order: ${order}.`;
  return facts['side'] === 'displaced'
    ? `This etcd was backed up here first, and the other one has displaced it. If the other is a copy, ${move}`
    : `The two have different histories, so this one stays out even while the other pauses. ${rehearsal} To replace the other etcd, ${move}`;
}

function remedyOfLoss(
  { facts: { before, pin } }: Problem<'keys-lost' | 'cluster-replaced'>,
  context: RemedyContext,
): string {
  const to = before && { timeline: before.timeline, revision: before.revision };
  return `To restore the state before: ${restoreCommand(context, to)}.${acceptance(pin, context)}`;
}

function remedyOfDeletion({ facts }: Problem<'deletion'>, command: readonly string[], context: RemedyContext): string {
  const valueOf = (flag: string): string | undefined =>
    command.includes(flag) ? command[command.indexOf(flag) + 1] : undefined;
  const listOf = (flag: string): string[] | undefined => valueOf(flag)?.split(',');
  const { timeline, revision, name, volumes = [] } = facts;
  const deletion = valueOf('--deletion');
  const objects = {
    namespaces: listOf('--namespace'),
    kinds: listOf('--kind'),
    registryPrefix: valueOf('--registry-prefix'),
  };
  const work: Omit<TaskSpec, 'backupName'> =
    command[0] === 'rollback'
      ? { rollback: { ...objects, to: { timeline, revision } } }
      : { undelete: deletion === undefined ? { prefix: name, from: { timeline, revision } } : { deletion } };
  const endangered = volumes.filter(({ now }) => now === undefined);
  const keep =
    endangered.length === 0
      ? ''
      : `First keep its volumes, in the Kubernetes of this etcd: \`${keepCommands(endangered).map(shellLine).join('; ')}\`. `;
  return `${keep}To undo it: ${taskCommand(context.backup.metadata, work)}.${acceptance(facts.pin, context)}`;
}

/** Returns the advice for a loss that was intended. Releasing the pin that keeps the earlier state ends the alarm. */
function acceptance(pin: string | undefined, { backup }: RemedyContext): string {
  return pin === undefined ? '' : ` If it was meant: ${taskCommand(backup.metadata, { unpin: { pin } })}.`;
}

/**
 * Returns the command that creates a restore task. The StatefulSet's name is guessed from a pod or else the Service, and the task's plan
 * checks it.
 */
function restoreCommand({ backup, members }: RemedyContext, to?: { timeline: number; revision: number }): string {
  const pod = members.map(podOf).find((name) => name !== undefined);
  const statefulSetName = POD.exec(pod ?? '')?.[1] ?? backup.spec.etcd.service?.name ?? 'STATEFULSET';
  return taskCommand(backup.metadata, { restore: { statefulSetName, to } });
}

/** A member of a StatefulSet is reached at `<pod>.<service>`, or else is named like its pod. */
function podOf({ name, peerUrl = '' }: { name: string; peerUrl?: string }): string | undefined {
  return [URL.parse(peerUrl)?.hostname.split('.')[0] ?? '', name].find((word) => POD.test(word));
}
