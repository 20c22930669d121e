import type { AuditPage } from '@etcd-ops/http-api';
import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

type Unlisted = NonNullable<AuditPage['actions'][number]['unlisted']>;

const EN = {
  title: 'Audit log',
  stored:
    'The audit log records who signed in, who saw a value and who made a change, in all consoles of this daemon or fleet. Entries are kept for 90 days, up to 32 MiB. The values themselves are never recorded.',
  recent:
    'The audit log lists who has signed in, seen a value or made a change. It has the last 1,000 entries since this console started. The values themselves are never recorded.',
  nothing: 'Nothing is recorded yet.',
  noMatch: 'No entry matches the filter.',
  user: 'User',
  cluster: 'Cluster',
  key: 'Key',
  keyHint: 'a key, or a part of it',
  keyFilterWhy:
    'For a whole key, the list includes entries that may cover it without naming it, such as a snapshot file or the rollback of its prefix.',
  filter: 'Filter',
  showAll: 'Show all entries',
  columns: ['Time', 'User', 'Cluster', 'Action', 'Details', 'Outcome'],
  byLink: 'by link',
  older: 'Show older entries',
  saw: 'Saw',
  atRevisions: (revisions: readonly number[]) =>
    revisions.length === 0
      ? 'at an unknown revision'
      : `at revision${revisions.length === 1 ? '' : 's'} ${revisions.join(', ')}`,
  sawNone: 'No value was shown',
  sawAll: 'Received all values of this revision',
  moreKeys: (keys: number) => count(keys, 'more key'),
  unlisted: ({ values, from, to }: Unlisted) =>
    `Saw ${count(values, 'more value')}${from === undefined ? '' : ` of revisions ${from} to ${to}`}, too many to list`,
  /** The labels of audited actions, keyed by the HTTP method and the end of the route. They do not say whether the action succeeded. */
  actions: {
    'POST session': 'Sign in',
    'GET open': 'Open a link',
    'DELETE session': 'Sign out',
    'GET oidc': 'Begin a single sign-on',
    'GET callback': 'Sign in with single sign-on',
    'GET value': 'Read a value',
    'GET secret-value': 'Read a Secret',
    'GET history': 'Read the history of a key',
    'GET watch': 'Watch keys',
    'POST value-keys': 'Search values',
    'POST return': 'Undelete keys',
    'POST rollback-plan': 'Preview a rollback',
    'POST rollback': 'Roll keys back',
    'POST writes': 'Change keys',
    'POST prefix-deletions': 'Delete a prefix',
    'POST leases': 'Change a lease',
    'GET users': 'Read the users of etcd',
    'POST users': 'Change a user or role of etcd',
    'POST host-restore-plan': 'Plan a restore on hosts',
    'POST tasks': 'Run a task',
    'POST backups': 'Take a named backup',
    'POST pins': 'Pin a point in time',
    'DELETE :pin': 'Release a pin',
    'POST restore-plan': 'Plan a restore',
    'POST restores': 'Restore',
    'POST host-restores': 'Restore on a host',
    'GET snapshot': 'Request a snapshot file',
    'GET file': 'Download a snapshot file',
  } as Record<string, string>,
};

const ZH: typeof EN = {
  title: '审计日志',
  stored: '所有控制台 90 天内的登录、value 查看和修改，最多 32 MiB。从不记录 value。',
  recent: '本控制台启动以来的登录、value 查看和修改，保留最近 1,000 条。从不记录 value。',
  nothing: '尚无记录。',
  noMatch: '没有符合筛选条件的记录。',
  user: '用户',
  cluster: '集群',
  key: 'Key',
  keyHint: 'key 或其一部分',
  keyFilterWhy: '输入完整的 key 时，还会列出未写明但可能涵盖它的记录，例如快照文件或对其前缀的回滚。',
  filter: '筛选',
  showAll: '显示全部记录',
  columns: ['时间', '用户', '集群', '操作', '对象', '结果'],
  byLink: '通过链接',
  older: '显示更早的记录',
  saw: '查看了',
  atRevisions: (revisions) => (revisions.length === 0 ? '（revision 未知）' : `（revision ${revisions.join('、')}）`),
  sawNone: '未显示任何 value',
  sawAll: '获得了该 revision 的全部 value',
  moreKeys: (keys) => `另外 ${keys} 个 key`,
  unlisted: ({ values, from, to }) =>
    `另查看了 ${values} 个 value${from === undefined ? '' : `（revision ${from} 至 ${to}）`}，数量过多，未逐一列出`,
  actions: {
    'POST session': '登录',
    'GET open': '打开链接',
    'DELETE session': '退出登录',
    'GET oidc': '发起单点登录',
    'GET callback': '通过单点登录进入',
    'GET value': '读取 value',
    'GET secret-value': '读取 Secret',
    'GET history': '读取历史',
    'GET watch': '监听 key',
    'POST value-keys': '搜索 value',
    'POST return': '找回 key',
    'POST rollback-plan': '预览回滚',
    'POST rollback': '回滚 key',
    'POST writes': '修改 key',
    'POST prefix-deletions': '删除前缀',
    'POST leases': '修改租约',
    'GET users': '读取 etcd 用户',
    'POST users': '修改 etcd 用户或角色',
    'POST host-restore-plan': '规划各主机上的恢复',
    'POST tasks': '运行任务',
    'POST backups': '创建命名备份',
    'POST pins': '固定时间点',
    'DELETE :pin': '取消固定',
    'POST restore-plan': '规划恢复',
    'POST restores': '恢复',
    'POST host-restores': '在主机上恢复',
    'GET snapshot': '写出快照文件',
    'GET file': '下载快照文件',
  },
};

export const useAuditTexts = textsHook({ en: EN, zh: ZH });
