import { textsHook } from '../base/preferences.ts';
import { count } from '../base/texts-en.ts';

/** Texts of the pages for members, watching, leases and users. */
const EN = {
  members: 'Members',
  allAnswer: (total: number) => (total === 1 ? 'The member responds' : `All ${total} members respond`),
  answerWithProblem: (total: number) =>
    `${total === 1 ? 'The member responds' : `All ${total} members respond`}, but the cluster has a problem`,
  silentMembers: (silent: number, total: number) =>
    `${silent} of ${total} members ${silent === 1 ? 'does' : 'do'} not respond`,
  unasked: (names: string) => `Not checked: ${names}. Add the addresses of these members to --endpoints.`,
  watchTitle: 'Changes as they happen',
  watchPrefix: 'Key prefix',
  watchAllKeys: 'all keys',
  connecting: 'Connecting to the cluster',
  waiting: (revision: string) => `Nothing has changed since revision ${revision}.`,
  reconnecting:
    'The connection was lost. The page reconnects automatically, and then shows the changes that it has missed, or marks the gap.',
  pause: 'Pause',
  resume: (value: number) => (value === 0 ? 'Continue' : `Continue with ${count(value, 'change')}`),
  clear: 'Clear',
  lost: (value: number, from: number, to: number) =>
    `${count(value, 'change')} in revisions ${from.toLocaleString('en')} to ${to.toLocaleString('en')} arrived too fast and ${value === 1 ? 'is' : 'are'} missing here. To read them, run \`etcdctl watch\` with \`--rev ${from}\`.`,
  gap: (from: number, to: number) =>
    `Changes in revisions ${from.toLocaleString('en')} to ${to.toLocaleString('en')} may be missing here, because etcd compacted its history or was restored before this page had read them.`,
  wentBack: (from: number, to: number) =>
    `The revision went back from ${from.toLocaleString('en')} to ${to.toLocaleString('en')}, as it does after a restore. Changes may be missing here, and those below may have been undone.`,
  dropped: (value: number, kept: number) =>
    `This page keeps the newest ${count(kept, 'row')}, and has removed ${count(value, 'older row')}. To keep all changes, run \`etcdctl watch\`.`,
  newestRows: (shown: number, all: number) =>
    `The newest ${shown.toLocaleString('en')} of ${count(all, 'row')} are shown.`,
  emptyValue: 'Empty value',
  notText: 'Binary value',
  showWhole: (bytes: string) => `Show all ${bytes}`,
  revision: 'Revision',
  key: 'Key',
  whatHappened: 'Change',
  seenAt: 'Seen',
  value: 'Value',
  actions: { created: 'Created', changed: 'Changed', deleted: 'Deleted' },
  change: 'Key, change and value',

  leasesTitle: (value: number) => (value === 0 ? 'No leases' : count(value, 'lease')),
  leasesWhy: 'When a lease expires or is revoked, etcd deletes the keys that are attached to it.',
  asOf: (time: string) => `As of ${time}`,
  moreLeases: (value: number) =>
    `${value.toLocaleString('en')} more are not listed. \`etcdctl lease list\` lists all IDs, and you can look up any of them here.`,
  leaseId: 'Lease ID',
  findLease: 'Look up',
  leaseGone: 'This lease does not exist. It may have expired.',
  showAllKeys: (value: number) => `Show all ${count(value, 'key')}`,
  keysOfLease: (id: string) => `Keys of lease ${id}`,
  lease: 'Lease',
  endsIn: 'Expires in',
  of: (seconds: string) => `of ${seconds}`,
  itsKeys: 'Keys',
  renew: 'Renew',
  revoke: 'Revoke',
  revokeTitle: (id: string) => `Revoke lease ${id}`,
  revokeWhy: (value: number) =>
    value === 0
      ? 'No keys are attached to this lease.'
      : `This deletes ${count(value, 'key')}, and cannot be undone in this console.`,
  typeCount: (value: number) => `Type ${value} to confirm`,
  grant: 'Grant a lease',
  grantSeconds: 'Seconds',
  granted: (id: string) =>
    `Lease ${id} is granted. To attach a key to this lease, enter the lease ID when you create the key.`,

  usersTitle: 'Users and roles of etcd',
  enforced: 'Authentication is enabled in etcd.',
  notEnforced:
    'Authentication is disabled, so any client that can reach etcd has full access. To enable it, run `etcdctl auth enable`.',
  users: 'Users',
  roles: 'Roles',
  role: 'Role',
  permissions: 'Permissions',
  noUsers: 'There are no users.',
  noRoles: 'There are no roles.',
  grantAllTitle: (role: string) => `Grant all keys to ${role}`,
  grantAllWhy: (access: string) =>
    `Every user with this role gets the permission “${access}” for all keys, including keys that are created later.`,
  newUser: 'New user',
  newRole: 'New role',
  name: 'Name',
  password: 'Password',
  passwordHint: 'leave empty for certificate login',
  setPassword: 'Set password',
  giveRole: 'Grant a role',
  add: 'Add',
  remove: 'Delete',
  removeNamed: (name: string) => `Delete ${name}`,
  takeNamed: (what: string, from: string) => `Revoke ${what} from ${from}`,
  permit: 'Grant',
  accessOf: { Read: 'Read', Write: 'Write', Readwrite: 'Read and write' },
  kinds: { key: 'one key', prefix: 'prefix', range: 'range', all: 'all keys' },
  whichKeys: 'Which keys',
  upTo: (end: string) => (end === '' ? 'to the end' : `up to ${end}`),
  choose: 'Choose',
  confirmName: (name: string) => `Type ${name} to confirm`,
};

export type AdminTexts = typeof EN;

const formatNumber = (value: number): string => value.toLocaleString('zh-CN');

const ZH: AdminTexts = {
  members: '成员',
  allAnswer: (total) => `全部 ${total} 个成员均有响应`,
  answerWithProblem: (total) => `全部 ${total} 个成员均有响应，但集群存在问题`,
  silentMembers: (silent, total) => `${total} 个成员中有 ${silent} 个无响应`,
  unasked: (names) => `未查询：${names}。请用 --endpoints 一并指定其地址。`,
  watchTitle: '实时变更',
  watchPrefix: 'Key 前缀',
  watchAllKeys: '全部 key',
  connecting: '正在连接集群',
  waiting: (revision) => `自 revision ${revision} 以来没有变更。`,
  reconnecting: '连接已断开，正在自动重连。重连后会补上期间的变更，或标出缺失之处。',
  pause: '暂停',
  resume: (value) => (value === 0 ? '继续' : `继续，有 ${formatNumber(value)} 处变更`),
  clear: '清空',
  lost: (value, from, to) =>
    `变更过快，此处缺少 revision ${formatNumber(from)} 至 ${formatNumber(to)} 中的 ${formatNumber(value)} 处变更。如需读取，请运行 \`etcdctl watch\` 并加上 \`--rev ${from}\`。`,
  gap: (from, to) =>
    `此处可能缺少 revision ${formatNumber(from)} 至 ${formatNumber(to)} 的变更，因为在本页读取之前，etcd 已压缩历史或已被恢复。`,
  wentBack: (from, to) =>
    `Revision 从 ${formatNumber(from)} 退回到 ${formatNumber(to)}，通常是因为集群被恢复。此处可能缺少变更，下方的变更也可能已被撤销。`,
  dropped: (value, kept) =>
    `本页只保留最新的 ${formatNumber(kept)} 行，已移除更早的 ${formatNumber(value)} 行。如需保留全部变更，请运行 \`etcdctl watch\`。`,
  newestRows: (shown, all) => `共 ${formatNumber(all)} 行，当前显示最新的 ${formatNumber(shown)} 行。`,
  emptyValue: '空 value',
  notText: '二进制 value',
  showWhole: (bytes) => `显示全部 ${bytes}`,
  revision: 'Revision',
  key: 'Key',
  whatHappened: '变更',
  seenAt: '收到时间',
  value: 'Value',
  actions: { created: '创建', changed: '变更', deleted: '删除' },
  change: 'Key、变更与 value',

  leasesTitle: (value) => (value === 0 ? '没有租约' : `${formatNumber(value)} 个租约`),
  leasesWhy: '租约到期后，etcd 会删除其 key。',
  asOf: (time) => `截至 ${time}`,
  moreLeases: (value) =>
    `另有 ${formatNumber(value)} 个未列出。\`etcdctl lease list\` 可列出全部 ID，并可在此按 ID 查找。`,
  leaseId: '租约 ID',
  findLease: '查找',
  leaseGone: '该租约不存在，可能已经到期。',
  showAllKeys: (value) => `显示全部 ${formatNumber(value)} 个 key`,
  keysOfLease: (id) => `租约 ${id} 的 key`,
  lease: '租约',
  endsIn: '剩余',
  of: (seconds) => `共 ${seconds}`,
  itsKeys: 'Key',
  renew: '续期',
  revoke: '撤销',
  revokeTitle: (id) => `撤销租约 ${id}`,
  revokeWhy: (value) => (value === 0 ? '它没有 key。' : `这会删除 ${formatNumber(value)} 个 key，且无法在此恢复。`),
  typeCount: (value) => `输入 ${value} 以确认`,
  grant: '新建租约',
  grantSeconds: '秒数',
  granted: (id) => `已新建租约 ${id}。新建 key 时可使用它。`,

  usersTitle: 'etcd 的用户与角色',
  enforced: 'etcd 已启用认证。',
  notEnforced: 'etcd 未启用认证：任何能访问它的客户端都拥有全部权限。可用 `etcdctl auth enable` 启用认证。',
  users: '用户',
  roles: '角色',
  role: '角色',
  permissions: '权限',
  noUsers: '没有用户。',
  noRoles: '没有角色。',
  grantAllTitle: (role) => `将全部 key 授予 ${role}`,
  grantAllWhy: (access) => `拥有此角色的所有用户都将获得对全部 key 的“${access}”权限，包括以后创建的 key。`,
  newUser: '新建用户',
  newRole: '新建角色',
  name: '名称',
  password: '密码',
  passwordHint: '留空：使用证书登录',
  setPassword: '设置密码',
  giveRole: '授予角色',
  add: '添加',
  remove: '删除',
  removeNamed: (name) => `删除 ${name}`,
  takeNamed: (what, from) => `从 ${from} 收回 ${what}`,
  permit: '授权',
  accessOf: { Read: '读', Write: '写', Readwrite: '读写' },
  kinds: { key: '单个 key', prefix: '前缀', range: '范围', all: '全部 key' },
  whichKeys: '范围',
  upTo: (end) => (end === '' ? '直至末尾' : `至 ${end}`),
  choose: '请选择',
  confirmName: (name) => `输入 ${name} 以确认`,
};

export const useAdminTexts = textsHook({ en: EN, zh: ZH });
