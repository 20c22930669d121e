import type { LocalizedText } from '@etcd-ops/core';
import {
  describeLocation,
  locateIn,
  REGISTRY_PREFIX,
  returnCommands,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { inEachLanguage, shellLine, shellSequence } from '@etcd-ops/texts';
import { undeleteCommand } from '../undelete-command.ts';
import type { VolumeReport } from './keep-volumes.ts';

/** A step that the user must do by hand, with its commands. The command line and the console show the same steps. */
export interface ManualStep {
  text: LocalizedText;
  commands: string[][];
}

/** Returns a step as one line of English, for replies and for the status of a task. */
export function stepSentence({ text, commands }: ManualStep): string {
  return `${text.en} ${shellSequence(commands.map(shellLine), ' ')}`.trim();
}

const RETAIN_PATCH = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Retain' } });
const lastSegment = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/** Returns the steps that pause GitOps controllers, whose next sync would undo the writes. */
export function pauseSteps({ gitOps = [] }: VolumeReport): ManualStep[] {
  return [...Map.groupBy(gitOps, ({ controller }) => controller)].map(([controller, group]) => ({
    text: {
      en: `${controller} manages these objects, and its next sync reverts everything that differs from Git. Correct Git FIRST, or pause the sync:`,
      zh: `这些对象由 ${controller} 管理，下一次同步会撤销与 Git 不一致的内容。请【先】修正 Git，或将其暂停：`,
    },
    commands: group.map(({ pause }) => pause),
  }));
}

/** Returns the steps for volumes that keep the policy Retain until the user restores their original reclaim policy. */
export function policySteps({ volumes = [], claims = [], replacedClaims = [] }: VolumeReport): ManualStep[] {
  const unrestoredClaims = new Set([...claims, ...replacedClaims].map(({ key }) => key));
  // These volumes stay Retain, because their disk may be gone (`wasReleased`) or GitOps may prune their claim (`keptFrom`).
  const retained = volumes.filter(
    ({ state, wasReleased, keptFrom }) =>
      state !== 'lost' && state !== 'bound' && (wasReleased ?? keptFrom) !== undefined,
  );
  // Volumes that stay Retain for the same reasons share one step.
  return [...Map.groupBy(retained, ({ wasReleased, keptFrom }) => `${wasReleased} ${keptFrom}`).values()].map(
    (group) => {
      const named = group.map((one) => ({ ...one, name: lastSegment(one.key) }));
      const names = named.map(({ name }) => name).join(', ');
      const { wasReleased, keptFrom } = group[0]!;
      const sentences: LocalizedText[] = [];
      if (wasReleased === true) {
        sentences.push({
          en: `UNKNOWN: Kubernetes had already released the volume ${names}, so a provisioner may be deleting the disk. Check in your storage system whether the disk still exists. `,
          zh: `【未知】Kubernetes 此前已释放 ${names}，provisioner 可能正在删除磁盘。请在存储系统中检查磁盘是否还在。`,
        });
      }
      if (keptFrom !== undefined) {
        sentences.push({
          en: `The reclaim policy of ${names} stays Retain, because ${keptFrom} may prune the claim again. Make sure that the application is still defined in Git. `,
          zh: `${keptFrom} 可能再次清理，因此 ${names} 保持 Retain 策略。请确认 Git 中有该应用。`,
        });
      }
      // Suggest restoring the reclaim policy only for volumes whose claim was restored. Without a claim, the policy Delete would erase the
      // volume.
      const commands = returnCommands(
        named.filter(({ state, claim }) => state === 'kept' && !unrestoredClaims.has(claim)),
      );
      if (commands.length > 0) {
        sentences.push({
          en: 'Afterwards, make sure that the claim is bound. Only then restore the original reclaim policy with:',
          zh: '此后，且仅在 PVC 已绑定时，可用此命令恢复原来的回收策略：',
        });
      }
      return {
        text: inEachLanguage((language) => sentences.map((one) => one[language]).join('')),
        commands,
      };
    },
  );
}

/**
 * Returns the manual steps that reattach recreated PersistentVolumeClaims to their old disks.
 * @param flags The flags with which `undelete` connects to the backups and the cluster.
 */
export function oldDiskSteps(
  report: VolumeReport & { timeline?: number | undefined },
  flags: readonly string[],
): ManualStep[] {
  const { replacedClaims = [], registryPrefixes = [REGISTRY_PREFIX], timeline } = report;
  const locate = (key: string): ObjectLocation => locateIn(key, registryPrefixes)!;
  const objectsOf = (keys: readonly string[]): string[] =>
    [...new Set(keys)].map((key) => describeLocation(locate(key)));
  const isStatefulSet = (key: string): boolean => locate(key).kind === 'StatefulSet';
  // The claims of one namespace and revision share one step, because one undelete restores them together.
  return [...Map.groupBy(replacedClaims, ({ key, revision }) => `${locate(key).namespace} ${revision}`).values()].map(
    (group) => {
      const [namespace, { revision }] = [locate(group[0]!.key).namespace!, group[0]!];
      const [claims, users] = [group.map(({ key }) => key), group.flatMap((one) => one.users)];
      const newVolumes = group.flatMap(({ newVolume }) => newVolume ?? []);
      // Delete only the pods that use these claims. Deleting the StatefulSet could also delete the claims of its healthy replicas.
      const pods = group.flatMap((one) =>
        one.users.filter(isStatefulSet).flatMap((set) => podOf(lastSegment(one.key), lastSegment(set))),
      );
      const kubectlDelete = ['kubectl', 'delete', '-n', namespace, '--ignore-not-found'];
      const request = {
        namespace: [namespace],
        kind: objectsOf([...users, ...claims]),
        registryPrefix: registryPrefixes,
        revision,
        ...(timeline !== undefined && { timeline }),
      };
      const [names, oldVolumes] = [claims.map(lastSegment).join(', '), group.map(({ volume }) => volume).join(', ')];
      return {
        text: {
          en: `The claim ${names} in ${namespace} was recreated WITHOUT ITS DATA, which is on ${oldVolumes}. To switch back to the old disk, pause every other workload or controller that uses or creates the claim, and run these commands. The commands do not delete the new disk:`,
          zh: `${namespace} 中的 PVC ${names} 已被重新创建，【不含原数据】；原数据在 ${oldVolumes} 上。若要换回，请先暂停其他使用或创建该 PVC 的程序，再执行以下命令。新磁盘也会保留：`,
        },
        commands: [
          // Protect the new disks, delete the StatefulSets but not their pods, delete the claims and their users, and undelete them.
          ...(newVolumes.length > 0 ? [['kubectl', 'patch', 'pv', ...newVolumes, '-p', RETAIN_PATCH]] : []),
          ...(users.some(isStatefulSet)
            ? [[...kubectlDelete, '--cascade=orphan', ...objectsOf(users.filter(isStatefulSet))]]
            : []),
          [
            ...kubectlDelete,
            ...new Set(pods),
            ...objectsOf([...users.filter((key) => !isStatefulSet(key)), ...claims]),
          ],
          undeleteCommand(request, flags),
        ],
      };
    },
  );
}

/**
 * Returns the pod that uses a claim of a StatefulSet. If the claim is named directly in the pod template, instead of coming from a
 * volumeClaimTemplate, the StatefulSet's first pod is assumed.
 */
function podOf(claim: string, set: string): string {
  // A claim from a template is named `<template>-<set>-<ordinal>`, and its pod `<set>-<ordinal>`.
  const pod = `${set}-${claim.slice(claim.lastIndexOf('-') + 1)}`;
  return `pods/${claim.endsWith(`-${pod}`) ? pod : `${set}-0`}`;
}
