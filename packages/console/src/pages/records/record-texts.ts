import { usePreferences } from '../base/preferences.ts';

const EN = {
  tasksTitle: (running: number, failed: number) =>
    `${running === 0 ? 'No task runs' : running === 1 ? '1 task runs' : `${running} tasks run`}, ${failed === 0 ? 'none has' : failed === 1 ? '1 has' : `${failed} have`} failed`,
  tasksWhy: 'The last task of each kind, for each cluster.',
  moreTasks: (count: number) => `${count} older ones are on the pages of their clusters.`,
  auditTitle: 'What was done in the console',
  stored:
    'Sign-ins, reads of values and changes in all consoles of this fleet, for 90 days. Values are never recorded.',
  recent: 'Sign-ins, reads of values and changes since this console started. Values are never recorded.',
  nothing: 'Nothing is recorded yet.',
  columns: ['Time', 'User', 'Cluster', 'Action', 'About', 'Outcome'],
  byLink: 'by link',
  ok: 'Done',
  older: 'Show older ones',
  /** By the method and the end of the route. */
  actions: {
    'POST session': 'Signed in',
    'DELETE session': 'Signed out',
    'GET oidc': 'Went to the provider',
    'GET callback': 'Signed in at the provider',
    'GET value': 'Read a value',
    'GET secret-value': 'Read a Secret',
    'GET history': 'Read a history',
    'GET watch': 'Watched keys',
    'POST value-keys': 'Searched values',
    'POST return': 'Undeleted keys',
    'POST rollback': 'Rolled keys back',
    'POST writes': 'Changed keys',
    'POST tasks': 'Started a task',
    'POST pins': 'Pinned a moment',
    'DELETE :pin': 'Released a pin',
    'POST restore-plan': 'Planned a restore',
    'POST restores': 'Started a restore',
    'POST host-restores': 'Started a restore on a host',
    'GET snapshot': 'Had a snapshot file written',
    'GET file': 'Downloaded a snapshot file',
  } as Record<string, string>,
};

const ZH: typeof EN = {
  tasksTitle: (running, failed) => `${running} 个任务运行中，${failed} 个失败`,
  tasksWhy: '各集群每类任务的最近一次。',
  moreTasks: (count) => `另有 ${count} 个较早的任务，见各集群的页面。`,
  auditTitle: '控制台操作记录',
  stored: '所有控制台 90 天内的登录、value 读取和修改。从不记录 value。',
  recent: '本控制台启动以来的登录、value 读取和修改。从不记录 value。',
  nothing: '尚无记录。',
  columns: ['时间', '用户', '集群', '操作', '对象', '结果'],
  byLink: '通过链接',
  ok: '完成',
  older: '显示更早的记录',
  actions: {
    'POST session': '登录',
    'DELETE session': '退出登录',
    'GET oidc': '前往登录服务',
    'GET callback': '通过登录服务登录',
    'GET value': '读取 value',
    'GET secret-value': '读取 Secret',
    'GET history': '读取历史',
    'GET watch': 'watch key',
    'POST value-keys': '搜索 value',
    'POST return': '找回 key',
    'POST rollback': '回滚 key',
    'POST writes': '修改 key',
    'POST tasks': '启动任务',
    'POST pins': '固定时刻',
    'DELETE :pin': '取消固定',
    'POST restore-plan': '规划恢复',
    'POST restores': '开始恢复',
    'POST host-restores': '在主机上开始恢复',
    'GET snapshot': '写出快照文件',
    'GET file': '下载快照文件',
  },
};

export function useRecordTexts(): typeof EN {
  return usePreferences().language === 'zh' ? ZH : EN;
}
