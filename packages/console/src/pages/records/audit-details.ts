import type { AuditPage } from '@etcd-ops/http-api';
import type { Language, LocalizedText } from '@etcd-ops/texts';
import { readableKey } from '../keys/readable.ts';
import type { Level } from '../cluster/shown-health.ts';

type About = Readonly<Record<string, unknown>>;

/** The labels of the fields that the gateway records. Any other field is shown under its own name, so that nothing is hidden. */
const LABELS = new Map<string, LocalizedText>(
  Object.entries({
    access: { en: 'Permission', zh: '权限' },
    action: { en: 'Change', zh: '变更' },
    allowDelete: { en: 'May delete', zh: '允许删除' },
    continuesAt: { en: 'New revision', zh: '新 revision' },
    dataDir: { en: 'Data directory', zh: '数据目录' },
    deletes: { en: 'Keys to delete', zh: '要删除的 key' },
    deletion: { en: 'Deletion', zh: '删除记录' },
    directories: { en: 'Data directories', zh: '数据目录' },
    id: { en: 'Lease', zh: '租约' },
    key: { en: 'Key', zh: 'key' },
    keys: { en: 'Keys', zh: 'key' },
    kind: { en: 'Kind', zh: '类型' },
    lastChange: { en: 'Only the last change', zh: '仅最近一次变更' },
    matches: { en: 'Matches', zh: '匹配数' },
    member: { en: 'Member', zh: '成员' },
    name: { en: 'Name', zh: '名称' },
    namespace: { en: 'Namespace', zh: '命名空间' },
    overwrite: { en: 'Overwrite', zh: '覆盖' },
    pin: { en: 'Pin', zh: '固定点' },
    prefix: { en: 'Prefix', zh: '前缀' },
    puts: { en: 'Keys to write', zh: '要写入的 key' },
    reason: { en: 'Reason', zh: '原因' },
    release: { en: 'Helm release', zh: 'Helm release' },
    revision: { en: 'Revision', zh: 'revision' },
    role: { en: 'Role', zh: '角色' },
    secrets: { en: 'Values of Secrets', zh: 'Secret 的 value' },
    task: { en: 'Task', zh: '任务' },
    timeline: { en: 'Timeline', zh: '时间线' },
    toNamespace: { en: 'Target namespace', zh: '目标命名空间' },
    toPrefix: { en: 'Target prefix', zh: '目标前缀' },
    ttl: { en: 'TTL in seconds', zh: 'TTL（秒）' },
    user: { en: 'User', zh: '用户' },
    written: { en: 'Keys written', zh: '已写入的 key' },
  }),
);

/** The words for values of the API, by field and value. A key that is named `true` therefore keeps its name. */
const VALUES = new Map<string, LocalizedText>([
  ...['overwrite', 'lastChange'].flatMap((name): [string, LocalizedText][] => [
    [`${name} true`, { en: 'yes', zh: '是' }],
    [`${name} false`, { en: 'no', zh: '否' }],
  ]),
  ['kind full', { en: 'full snapshot', zh: '全量备份' }],
  ['kind delta', { en: 'delta', zh: '增量备份' }],
  ['kind verify', { en: 'test restore', zh: '恢复测试' }],
  ['kind prefix', { en: 'prefix', zh: '前缀' }],
  ['kind key', { en: 'one key', zh: '单个 key' }],
  ['kind range', { en: 'range', zh: '范围' }],
  ['kind all', { en: 'all keys', zh: '全部 key' }],
  ['access Read', { en: 'read', zh: '读' }],
  ['access Write', { en: 'write', zh: '写' }],
  ['access Readwrite', { en: 'read and write', zh: '读写' }],
  ['action grant', { en: 'grant', zh: '新建' }],
  ['action renew', { en: 'renew', zh: '续期' }],
  ['action revoke', { en: 'revoke', zh: '撤销' }],
  ['action add-user', { en: 'add a user', zh: '新建用户' }],
  ['action set-password', { en: 'set a password', zh: '设置密码' }],
  ['action delete-user', { en: 'delete a user', zh: '删除用户' }],
  ['action give-role', { en: 'grant a role', zh: '授予角色' }],
  ['action take-role', { en: 'revoke a role', zh: '收回角色' }],
  ['action add-role', { en: 'add a role', zh: '新建角色' }],
  ['action delete-role', { en: 'delete a role', zh: '删除角色' }],
  ['action permit', { en: 'grant a permission', zh: '授予权限' }],
  ['action forbid', { en: 'revoke a permission', zh: '收回权限' }],
  ['secrets hide', { en: 'hidden', zh: '已隐藏' }],
  ['allowDelete ', { en: 'nothing that may destroy data', zh: '不含可能销毁数据的删除' }],
]);

interface Outcome<Word> {
  level: Level;
  word: Word;
}

const DONE: Outcome<LocalizedText> = { level: 'fine', word: { en: 'Done', zh: '完成' } };
const REFUSED: Outcome<LocalizedText> = { level: 'look', word: { en: 'Refused', zh: '已拒绝' } };
const FAILED: Outcome<LocalizedText> = { level: 'bad', word: { en: 'Failed', zh: '失败' } };
/** The outcomes of a request that was answered without an error, by its field `result`. */
const RESULTS = new Map<unknown, Outcome<LocalizedText>>([
  ['begun', { level: 'unknown', word: { en: 'Started', zh: '已开始' } }],
  ['partial', { level: 'look', word: { en: 'Partly done', zh: '部分完成' } }],
  ['changed', { level: 'look', word: { en: 'Not written: the keys had changed', zh: '未写入：key 已被修改' } }],
]);

/** Returns the details of an audit entry as pairs of a label and a value. */
export function auditDetails({ result: _result, moment, ...fields }: About, language: Language): [string, string][] {
  const [revision, timeline] = typeof moment === 'string' ? moment.split('@') : [];
  return [['revision', revision] as const, ['timeline', timeline] as const, ...Object.entries(fields)].flatMap(
    ([name, value]): [string, string][] => {
      const values = [value ?? []].flat().map(String);
      if (values.length === 0) return [];
      const words = values.map((one) => VALUES.get(`${name} ${one}`)?.[language] ?? (readableKey(one) || '""'));
      return [[LABELS.get(name)?.[language] ?? name, words.join(', ')]];
    },
  );
}

/** Returns what became of an action. The outcome `ok` alone says only that the request was answered without an error. */
export function auditOutcome(
  { outcome, about = {}, problem }: Pick<AuditPage['actions'][number], 'outcome' | 'about' | 'problem'>,
  language: Language,
): Outcome<string> {
  // Work that had begun has failed, whatever the cause.
  const isRefused = problem?.isRefusal === true && about['result'] !== 'failed';
  const { level, word } = outcome === 'ok' ? (RESULTS.get(about['result']) ?? DONE) : isRefused ? REFUSED : FAILED;
  return { level, word: word[language] };
}
