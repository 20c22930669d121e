import { shellLine } from '@etcd-ops/texts';
import type { TaskSpec } from '../resources/etcd-task.ts';
import { API_VERSION } from '../resources/fields.ts';

/** Returns a kubectl command that creates an EtcdTask, for the advice in messages. It uses `generateName`, so it can be run again. */
export function taskCommand(
  { namespace, name: backupName }: { namespace: string; name: string | undefined },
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
