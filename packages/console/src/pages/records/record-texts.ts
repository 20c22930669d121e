import { textsHook } from '../base/preferences.ts';

const EN = {
  tasksTitle: (running: number, failed: number) =>
    `${running === 0 ? 'No tasks' : running === 1 ? '1 task' : `${running} tasks`} running, ${failed === 0 ? 'none' : failed} failed`,
  tasksWhy:
    'This page shows the most recent task of each kind for each cluster, and up to ten of its failed restores from the last 24 hours.',
  moreTasks: (count: number) => `${count} more ${count === 1 ? 'task is' : 'tasks are'} not shown.`,
  showMoreTasks: 'Show more',
};

const ZH: typeof EN = {
  tasksTitle: (running, failed) => `${running} 个任务运行中，${failed} 个失败`,
  tasksWhy: '各集群每类任务的最近一次，以及过去 24 小时内失败的恢复（每个集群最多十次）。',
  moreTasks: (count) => `另有 ${count} 个任务未显示。`,
  showMoreTasks: '显示更多',
};

export const useRecordTexts = textsHook({ en: EN, zh: ZH });
