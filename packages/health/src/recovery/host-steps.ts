import type { LocalizedText } from '@etcd-ops/texts';

/** The steps with which `etcd-ops recover --ssh` rebuilds all members. "This machine" is the one that runs the command. */
export const STEPS = {
  'read-disks': { en: 'Copy the old data of each member to this machine.', zh: '把每个成员的旧数据复制到本机。' },
  build: { en: 'Restore the state on this machine, and bump the revision.', zh: '在本机恢复该状态，并提升 revision。' },
  prepare: {
    en: 'Copy the restored data to each host, and verify it.',
    zh: '把恢复的数据复制到各主机，并校验。',
  },
  'restore-files': {
    en: 'Restore the host files (such as certificates and manifests) on empty hosts, and start their kubelets.',
    zh: '写入空白主机的文件，并启动其 kubelet。',
  },
  'stop-kubernetes': {
    en: 'Stop the API servers, controllers and schedulers.',
    zh: '停止 API server、控制器和调度器。',
  },
  'stop-etcd': { en: 'Stop etcd on all hosts.', zh: '停止所有主机上的 etcd。' },
  swap: { en: 'Move the new data into place, and keep the old data.', zh: '换入新数据，并保留旧数据。' },
  'put-back': { en: 'Move the old data back, and keep the new data.', zh: '放回旧数据，并保留新数据。' },
  'start-etcd': { en: "Start etcd with each host's own configuration.", zh: '用各主机自己的配置启动 etcd。' },
  'await-members': { en: 'Wait until all members are running.', zh: '等待全部成员运行。' },
  'start-kubernetes': {
    en: 'Start the API servers, and then the rest of the control plane.',
    zh: '启动 API server，待其就绪后启动其余组件。',
  },
  compare: { en: 'Compare the members, and test a write.', zh: '比较各成员，并测试写入。' },
  'await-backups': { en: 'Wait for the first backup of the new cluster.', zh: '等待新集群的第一个备份。' },
} as const satisfies Record<string, LocalizedText>;
export type StepName = keyof typeof STEPS;
export const STEP_NAMES = Object.keys(STEPS) as [StepName, ...StepName[]];

const STOP = ['stop-kubernetes', 'stop-etcd'] as const;
const START = ['start-etcd', 'await-members', 'start-kubernetes'] as const;
const OBSERVE = ['compare', 'await-backups'] as const;

const STEPS_BY_ACTION = {
  /**
   * The steps of `recover cluster`, which restores from the backups. The slow steps do not depend on the running etcd, so they come before
   * etcd is stopped.
   */
  cluster: ['build', 'prepare', 'restore-files', ...STOP, 'swap', ...START, ...OBSERVE],
  /** The steps of `recover quorum`. The data directories are read only after etcd is stopped, because a running etcd may still write. */
  quorum: [...STOP, 'read-disks', 'build', 'prepare', 'swap', ...START, ...OBSERVE],
  undo: [...STOP, 'put-back', ...START],
} as const satisfies Record<string, readonly StepName[]>;
export type HostAction = keyof typeof STEPS_BY_ACTION;

/** Returns whether the data directory of any host may have been replaced once this step has begun. */
export function hasSwapped(reached: StepName | 'done'): boolean {
  return reached === 'done' || STEP_NAMES.indexOf(reached) >= STEP_NAMES.indexOf('swap');
}

/**
 * Returns the steps that are left after an interruption in the step `reached`. If no data directory has been replaced yet, all steps are
 * repeated, because the old cluster may have accepted more writes. Once the replacement has begun, the data is not restored again, because
 * the new cluster may have accepted writes.
 */
export function stepsLeft(action: HostAction, reached?: StepName): StepName[] {
  const steps: readonly StepName[] = STEPS_BY_ACTION[action];
  if (reached === undefined || !hasSwapped(reached)) return [...steps];
  return steps.slice(Math.min(steps.indexOf(reached), steps.indexOf('start-etcd')));
}
