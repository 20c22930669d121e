import type { Language, LocalizedText } from '@etcd-ops/texts';
import { readableKey } from '../keys/readable.ts';

type About = Readonly<Record<string, unknown>>;

/** The labels of the fields that the gateway records. Any other field is shown under its own name, so that nothing is hidden. */
const LABELS = new Map<string, LocalizedText>(
  Object.entries({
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
  ['overwrite true', { en: 'yes', zh: '是' }],
  ['overwrite false', { en: 'no', zh: '否' }],
  ['secrets hide', { en: 'hidden', zh: '已隐藏' }],
  ['allowDelete ', { en: 'nothing that may destroy data', zh: '不含可能销毁数据的删除' }],
]);

const DONE: LocalizedText = { en: 'Done', zh: '完成' };
/** The outcomes of a request that succeeded, by its field `result`. */
const RESULTS = new Map<unknown, LocalizedText>([
  ['begun', { en: 'Started', zh: '已开始' }],
  ['changed', { en: 'Not written: the keys had changed', zh: '未写入：key 已被修改' }],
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
export function auditOutcome(outcome: string, { result }: About, language: Language): string {
  return outcome === 'ok' ? (RESULTS.get(result) ?? DONE)[language] : outcome;
}
