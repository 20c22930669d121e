import { shellLine } from '@etcd-ops/texts';
import type { TaskSpec } from '../resources/etcd-task.ts';
import { API_VERSION } from '../resources/fields.ts';

/** Returns the command that creates a task for a backup. Its name is generated, so the command also serves the next accident. */
export function taskCommand(
  { namespace, name: backupName }: { namespace: string; name: string },
  work: Omit<TaskSpec, 'backupName'>,
): string {
  const type = Object.keys(work)[0]!.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  const task = {
    apiVersion: API_VERSION,
    kind: 'EtcdTask',
    metadata: { generateName: `${type}-` },
    spec: { backupName, ...work },
  };
  return `\`${shellLine(['printf', '%s', JSON.stringify(task)])} | kubectl -n ${namespace} create -f -\``;
}
