import { textsHook } from '../base/preferences.ts';

const EN = {
  tasksTitle: (running: number, failed: number) =>
    `${running === 0 ? 'No tasks' : running === 1 ? '1 task' : `${running} tasks`} running, ${failed === 0 ? 'none' : failed} failed`,
  tasksWhy: 'This page shows the most recent task of each kind for each cluster.',
  moreTasks: (count: number) =>
    `${count} older tasks are not shown here. You can find each of them on the page of its cluster.`,
};

const ZH: typeof EN = {
  tasksTitle: (running, failed) => `${running} 个任务运行中，${failed} 个失败`,
  tasksWhy: '各集群每类任务的最近一次。',
  moreTasks: (count) => `另有 ${count} 个较早的任务，见各集群的页面。`,
};

export const useRecordTexts = textsHook({ en: EN, zh: ZH });
