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

/** Matches a pod name such as `etcd-1`, and captures the name of its StatefulSet. */
const STATEFUL_SET_POD = /^([a-z0-9][-a-z0-9]*)-\d+$/;

/** Returns the sentence that `etcd-ops status` shows for a problem, followed by advice that the user can follow with kubectl alone. */
export function describeForKubectl(problem: HealthProblem, context: RemedyContext): string {
  const { backup, members } = context;
  const isOnHosts =
    backup.spec.etcd.endpoints?.every((endpoint) => !/\.svc\b/.test(endpoint)) === true &&
    members.length > 0 &&
    members.every((member) => podOf(member) === undefined);
  const { message, command } = describeProblem(problem, { language: 'en' });
  // Kubernetes cannot start or replace a member that runs outside of it, so keep the CLI's advice. The exception is `etcd-ops recover
  // space`, which can be done through the EtcdBackup.
  if (isOnHosts && problem.id in ETCD_PROBLEMS && command[2] !== 'space') {
    return problemInOneLine(problem, { language: 'en', cluster: backup.status?.cluster });
  }
  return `${message} ${remedyOf(problem, command.slice(1), context)}`;
}

/**
 * Translates a command that `etcd-ops status` recommends, such as `recover quorum`, into advice that uses kubectl. Most of the advice is
 * selected by the command instead of the problem's id, so that new kinds of problem get advice too.
 */
function remedyOf(problem: HealthProblem, command: readonly string[], context: RemedyContext): string {
  const { backup, members, operatorNamespace } = context;
  const { metadata } = backup;
  const kubectl = (words: string): string => `\`kubectl -n ${metadata.namespace} ${words}\``;
  const editCommand = kubectl(`edit etcdbackup ${metadata.name}`);
  const checkPods = `Check the pods: ${kubectl('get pods -o wide')}.`;
  const snapshotCommand = taskCommand(metadata, { snapshot: {} });
  const failure = 'failure' in problem.facts ? problem.facts.failure : undefined;
  if (failure?.code === 'REPOSITORY_IN_USE') return remedyOfRival(failure, backup);
  switch (problem.id) {
    case 'keys-lost':
    case 'cluster-replaced':
      return remedyOfLoss(problem, context);
    case 'deletion':
      return remedyOfDeletion(problem, command, context);
    case 'more-deletions':
      return `The remaining deletions will be listed after you have undone the deletions that are listed now, or confirmed that they were intended. Check whether a task is waiting for approval: ${kubectl('get etcdtasks')}.`;
    case 'key-wrong':
    case 'nothing-proven':
      return `Set the private key that decrypts the backups in encryption.identity: ${editCommand}.`;
    case 'other-cluster':
    case 'majority-elsewhere':
      return `If this was not intended, correct the spec of the EtcdBackup: ${editCommand}.`;
    case 'settings-weakened': {
      const { pendingSince } = problem.facts;
      const confirmation =
        pendingSince &&
        ` If the change was intended, confirm it: ${annotateCommand(metadata, CONFIRM_RETENTION, pendingSince)}.`;
      return `If this was not intended, correct the spec of the EtcdBackup: ${editCommand}.${confirmation ?? ''}`;
    }
    case 'certificate-expires':
      return `Renew the certificate in its Secret: ${kubectl('get secrets')}.`;
    case 'first-backup':
      return `Wait for the first backup: ${kubectl(`wait etcdbackup/${metadata.name} --for=condition=Ready --timeout=10m`)}.`;
    case 'gap':
    case 'backups-lost':
      return `See what can be restored: ${kubectl('get etcdbackups')}.`;
    case 'no-backup':
    case 'damaged':
    case 'newest-not-restorable':
    case 'proof-failed':
      return `Take a full snapshot while etcd runs: ${snapshotCommand}.`;
    default:
  }
  const advises = (...beginnings: string[]): boolean => beginnings.some((words) => command.join(' ').startsWith(words));
  if (advises('recover member', 'members promote')) {
    // The third word of these commands is the member's name.
    const podName = podOf(members.find(({ name }) => name === command[2]) ?? { name: command[2] ?? '' }) ?? 'POD';
    return `Check the member's pod: ${kubectl(`describe pod ${podName}`)}. If the member cannot rejoin with its data, replace it: ${taskCommand(metadata, { replaceMember: { podName } })}.`;
  }
  if (advises('recover quorum')) {
    return `${checkPods} If most members have lost their volumes, restore all members: ${restoreCommand(context)}.`;
  }
  if (advises('recover space')) {
    return `To free space in etcd, set maintenance.compaction, and set maintenance.defrag.schedule to a time in the near future. Defragmentation also clears the NOSPACE alarm. To edit the spec: ${editCommand}.`;
  }
  if (advises('members')) {
    return checkPods;
  }
  if (advises('snapshot')) {
    return `If the problem persists, take a full snapshot: ${snapshotCommand}.`;
  }
  if (advises('verify')) {
    return `Run a test restore: ${taskCommand(metadata, { prove: {} })}.`;
  }
  // No command has its own advice, so give the advice for the cause of the failure.
  const surface = resourceSurface();
  const causeAdvice =
    failure === undefined
      ? ''
      : withoutCommands(renderOn(describeCause(failureOn(surface, failure)).remedy, surface).en);
  const { store = { name: 'default', namespace: operatorNamespace } } = backup.spec;
  const kubectlAdvice = failure?.code.startsWith('ETCD_')
    ? `${checkPods} To correct the address or the credentials of etcd: ${editCommand}.`
    : failure?.code.startsWith('STORE_')
      ? `Check the store: \`kubectl -n ${store.namespace ?? metadata.namespace} describe etcdstore ${store.name}\`.`
      : `Read the logs of the etcd-ops services: \`kubectl -n ${operatorNamespace} logs -l app.kubernetes.io/name=etcd-ops --all-containers --prefix\`.`;
  return `${causeAdvice} ${kubectlAdvice}`.trim();
}

/**
 * Returns the advice for a repository that another daemon or fleet writes to. Until this EtcdBackup is fenced, it is unknown whether the
 * other daemon or fleet is still running.
 */
function remedyOfRival({ facts = {} }: Failure, { metadata }: EtcdBackup): string {
  const drillAdvice =
    'If you only want to practise a restore (a recovery drill), you do not need this EtcdBackup: set the repository in restore.source of the EtcdTask instead. To back up a second etcd, give its EtcdBackup a different metadata.name or spec.store.';
  if (facts['fence'] === undefined) {
    const wait = `kubectl -n ${metadata.namespace} wait etcdbackup/${metadata.name} --for=condition=Ready --timeout=5m`;
    return `If the other etcd-ops installation has already stopped, this EtcdBackup starts automatically. To wait for it: \`${wait}\`. ${drillAdvice}`;
  }
  const takeOverCommand = annotateCommand(metadata, TAKE_OVER, String(facts['fence']));
  const takeOverAdvice = `delete the EtcdBackup of the other etcd. This EtcdBackup then takes over within minutes. If you stopped the backups of the other etcd without deleting an EtcdBackup, confirm the takeover: ${takeOverCommand}.`;
  return facts['side'] === 'displaced'
    ? `The repository originally held the backups of this etcd, but another etcd is now backed up to it. If the other etcd is only a copy of this etcd, ${takeOverAdvice}`
    : `The two etcd clusters have diverged histories, so this EtcdBackup stays fenced (blocked from writing backups), even while the backups of the other etcd are paused. ${drillAdvice} To replace the other etcd, ${takeOverAdvice}`;
}

function remedyOfLoss(
  { facts: { before, pin } }: Problem<'keys-lost' | 'cluster-replaced'>,
  context: RemedyContext,
): string {
  const to = before && { timeline: before.timeline, revision: before.revision };
  return `To restore the state before the loss: ${restoreCommand(context, to)}.${adviceToClearAlarm(pin, context)}`;
}

function remedyOfDeletion({ facts }: Problem<'deletion'>, command: readonly string[], context: RemedyContext): string {
  // Build the task from the flags of the `undelete` or `rollback` command that `status` recommends.
  const flagValue = (flag: string): string | undefined =>
    command.includes(flag) ? command[command.indexOf(flag) + 1] : undefined;
  const flagList = (flag: string): string[] | undefined => flagValue(flag)?.split(',');
  const { timeline, revision, name, volumes = [] } = facts;
  const deletion = flagValue('--deletion');
  const objects = {
    namespaces: flagList('--namespace'),
    kinds: flagList('--kind'),
    registryPrefix: flagValue('--registry-prefix'),
  };
  const undoSpec: Omit<TaskSpec, 'backupName'> =
    command[0] === 'rollback'
      ? { rollback: { ...objects, to: { timeline, revision } } }
      : { undelete: deletion === undefined ? { prefix: name, from: { timeline, revision } } : { deletion } };
  const endangered = volumes.filter(({ now }) => now === undefined);
  const protectVolumes =
    endangered.length === 0
      ? ''
      : `First protect the volumes from deletion, in the Kubernetes cluster that uses this etcd: \`${keepCommands(endangered).map(shellLine).join('; ')}\`. `;
  return `${protectVolumes}To undo the deletion: ${taskCommand(context.backup.metadata, undoSpec)}.${adviceToClearAlarm(facts.pin, context)}`;
}

/** Returns the advice for a deletion or loss that was intended. Removing the alarm's pin clears the alarm. */
function adviceToClearAlarm(pin: string | undefined, { backup }: RemedyContext): string {
  return pin === undefined
    ? ''
    : ` If this was intended, clear the alarm: ${taskCommand(backup.metadata, { unpin: { pin } })}.`;
}

/**
 * Returns the command that creates a restore task. The StatefulSet's name is guessed from a pod name, or else from the Service name. The
 * task verifies the guessed name when it plans the restore.
 */
function restoreCommand({ backup, members }: RemedyContext, to?: { timeline: number; revision: number }): string {
  const pod = members.map(podOf).find((name) => name !== undefined);
  const statefulSetName = STATEFUL_SET_POD.exec(pod ?? '')?.[1] ?? backup.spec.etcd.service?.name ?? 'STATEFULSET';
  return taskCommand(backup.metadata, { restore: { statefulSetName, to } });
}

/** Returns the pod of a StatefulSet's member: the first label of a peer URL such as `<pod>.<service>`, or else the member's name. */
function podOf({ name, peerUrl = '' }: { name: string; peerUrl?: string }): string | undefined {
  return [URL.parse(peerUrl)?.hostname.split('.')[0] ?? '', name].find((word) => STATEFUL_SET_POD.test(word));
}
