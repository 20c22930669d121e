import type { Finding, ProofComparison, VerifyReport } from '@etcd-ops/core';
import { formatNumberOf, type Language } from '@etcd-ops/texts';

export interface VerifyTexts {
  readonly header: readonly [string, string];
  readonly rows: Readonly<
    Record<'cluster' | 'verdict' | 'objects' | 'read' | 'restorable' | 'database' | 'recovery' | 'check', string>
  >;
  readonly verdicts: Readonly<Record<VerifyReport['verdict'] | 'unusable', string>>;
  readonly objects: (report: VerifyReport) => string;
  readonly read: (bytes: string, duration: string) => string;
  readonly range: (from: string, to: string) => string;
  readonly ofTimeline: (range: string, timeline: number) => string;
  readonly nothing: string;
  readonly comma: string;
  readonly database: (facts: {
    size: string;
    revision: string;
    quota: string | undefined;
    isAssumed: boolean;
  }) => string;
  readonly recovery: (facts: { total: string; restore: string; version: string }) => string;
  readonly passed: string;
  readonly chains: string;
  readonly chainHeader: readonly string[];
  readonly provenTo: (revision: string) => string;
  readonly failed: string;
  readonly unproven: string;
  readonly equalTo: (other: ProofComparison['with'], revision: string) => string;
  readonly finding: (finding: Finding) => string;
}

const DEPTHS = {
  en: { quick: 'listing and manifests', read: 'every byte', prove: 'every byte, with a test restore' },
  zh: { quick: '列表与清单', read: '全部字节', prove: '全部字节，并进行了恢复测试' },
} as const;

const KINDS_ZH = { damaged: '损坏', failed: '失败', partial: '不完整', note: '提示' } as const;

/** The Chinese explanation and advice for each finding. The details of a finding follow in English. */
const FINDINGS_ZH: Readonly<Record<Finding['id'], string>> = {
  unusable: '该对象无法使用，恢复会避开它。查明原因之前请保留它。',
  'full-gone': '清单所指的全量备份已不存在。etcd-ops 不会先于清单删除数据，请查明是谁删除的。',
  'no-manifest': '该全量备份没有清单：上传正在进行或已中断。时间足够久后垃圾回收会删除它。',
  'in-doubt': '该对象未通过验证，恢复会尽量避开它。见 docs/zh/operations/proofs.md 的“验证失败”。',
  gap: '这些 revision 已被删除或从未被捕获。请从副本找回，或参阅 docs/zh/operations/retention.md 的“备份丢失”。',
  'no-full': '该时间线还没有全量备份。受管集群会自动补上，否则请手动做一次。',
  foreign: '这些文件不是 etcd-ops 写入的，不会被改动。',
  damaged: '该对象已损坏，恢复会尽量避开它。请查明原因（磁盘、存储或其他写入者），并立即做一次全量备份。',
  gone: '该对象已丢失或被删除，恢复会尽量避开它。请查明原因，并立即做一次全量备份。',
  'leases-damaged': '该租约对象已损坏，恢复时会警告并为相关租约假定 TTL。请查明原因，并立即做一次全量备份。',
  removed: '该对象在校验期间被保留策略删除，已不再需要。',
  unreadable: '在此处无法读取：备份已加密，请用 --identity-file 提供密钥。',
  left: '避开损坏的对象后，仍可恢复的内容如下。',
  differs: '应当一致的内容不一致，不要只依赖这条链。见 docs/zh/operations/proofs.md 的“验证失败”。',
  unproven: '这条链已恢复，但尚未与 etcd 核对；有了集群的下一个全量备份或成员哈希后即可核对。',
  'not-comparable': '它不能用来验证这条链，无需处理。',
  'not-rehearsed': '内存不足，因此没有启动测试用的 etcd。请给该进程更多内存，或在其他主机上验证。',
  'default-quota': '恢复出的数据库超过 etcd 的默认配额，而备份未记录集群的配额。启动时请调大 --quota-backend-bytes。',
  quota:
    '恢复出的数据库超出配额，etcd 会拒绝写入。请调大集群的 --quota-backend-bytes 或删除键；恢复出的集群同样需要更大的配额。',
  boot: 'etcd 未能在恢复结果上提供服务。请恢复到一个目录并在其上启动 etcd，查看完整日志。',
  write: '恢复出的 etcd 拒绝写入。请恢复到一个目录并在其上启动 etcd，再用 `etcdctl alarm list` 查看原因。',
  check: '恢复出的集群可以使用，但未通过你的检查。',
};

export const VERIFY_TEXTS: Readonly<Record<Language, VerifyTexts>> = {
  en: {
    header: ['what', 'verified'],
    rows: {
      cluster: 'cluster',
      verdict: 'verdict',
      objects: 'checked',
      read: 'read',
      restorable: 'restorable',
      database: 'database',
      recovery: 'recovery',
      check: 'your check',
    },
    verdicts: {
      sound: 'sound',
      partial: 'sound, but some revisions cannot be restored or read here',
      failed: 'FAILED: the backups do not match each other or etcd',
      unusable: 'FAILED: the restored cluster does not work as expected',
      damaged: 'DAMAGED',
    },
    objects: ({ fulls, deltas, depth }) =>
      `${formatNumberOf(fulls, 'full snapshot')}, ${formatNumberOf(deltas, 'delta')}: ${DEPTHS.en[depth]}`,
    read: (bytes, duration) => `${bytes} in ${duration}`,
    range: (from, to) => `${from} to ${to}`,
    ofTimeline: (range, timeline) => `${range} (timeline ${timeline})`,
    nothing: 'nothing',
    comma: ', ',
    database: ({ size, revision, quota, isAssumed }) => {
      const limit = isAssumed ? `no quota is recorded, etcd's default is ${quota}` : `the quota is ${quota ?? 'off'}`;
      return `${size} when restored at revision ${revision}; ${limit}`;
    },
    recovery: ({ total, restore, version }) =>
      `${total} until the first write to etcd ${version}, of which the restore took ${restore}`,
    passed: 'passed',
    chains: 'Test restores',
    chainHeader: ['outcome', 'revisions', 'equal to', 'restore took', 'full snapshot'],
    provenTo: (revision) => `passed up to ${revision}`,
    failed: 'FAILED',
    unproven: 'restored; not yet compared with etcd',
    equalTo: (other, revision) =>
      `${{ full: 'full snapshot', witness: 'member hash', cluster: 'cluster' }[other]} at ${revision}`,
    finding: ({ kind, what, why, remedy }) => `${kind}: ${what}: ${why}. ${remedy}`.replaceAll('..', '.'),
  },
  zh: {
    header: ['项目', '校验结果'],
    rows: {
      cluster: '集群',
      verdict: '结论',
      objects: '已检查',
      read: '已读取',
      restorable: '可恢复',
      database: '数据库',
      recovery: '恢复时间',
      check: '自定义检查',
    },
    verdicts: {
      sound: '完好',
      partial: '完好，但不能全部恢复，或在此处无法全部读取',
      failed: '失败：应当一致的内容不一致',
      unusable: '失败：恢复后得不到预期的可用集群',
      damaged: '已损坏',
    },
    objects: ({ fulls, deltas, depth }) => `${fulls} 个全量备份、${deltas} 个增量备份：${DEPTHS.zh[depth]}`,
    read: (bytes, duration) => `${bytes}，用时 ${duration}`,
    range: (from, to) => `${from} 至 ${to}`,
    ofTimeline: (range, timeline) => `${range}（时间线 ${timeline}）`,
    nothing: '无',
    comma: '、',
    database: ({ size, revision, quota, isAssumed }) => {
      const limit = isAssumed
        ? `未记录配额，etcd 默认为 ${quota}`
        : quota === undefined
          ? '配额已关闭'
          : `配额 ${quota}`;
      return `恢复到 revision ${revision} 时为 ${size}；${limit}`;
    },
    recovery: ({ total, restore, version }) => `到首次写入 etcd ${version} 用时 ${total}，其中恢复 ${restore}`,
    passed: '通过',
    chains: '恢复测试',
    chainHeader: ['结果', 'revision', '一致于', '恢复耗时', '全量备份'],
    provenTo: (revision) => `通过，验证至 ${revision}`,
    failed: '失败',
    unproven: '已恢复，尚未与 etcd 核对',
    equalTo: (other, revision) => `${{ full: '全量备份', witness: '成员哈希', cluster: '集群' }[other]}（${revision}）`,
    finding: ({ id, kind, what, why }) => `${KINDS_ZH[kind]}：${FINDINGS_ZH[id]}（${what}: ${why}）`,
  },
};
