import { formatBytes, formatCount, type Language, type LocalizedText, oneLine } from '@etcd-ops/messages';
import { describeFailureIn } from '@etcd-ops/actions';
import { renderFoldedTable } from '../output/folded-table.ts';
import { agreementOf, alarmsOf, divergedMembers, fragmentationOf, lagOf } from './judge-members.ts';
import {
  memberName,
  roleOf,
  votersOf,
  type ClusterFacts,
  type MemberFacts,
  type NamedCluster,
  type Role,
} from './member-facts.ts';
import { describeQuorum } from './quorum.ts';

const HEADINGS: readonly LocalizedText[] = [
  { en: 'cluster', zh: '集群' },
  { en: 'member', zh: '成员' },
  { en: 'id', zh: 'ID' },
  { en: 'role', zh: '角色' },
  { en: 'endpoint', zh: 'endpoint' },
  { en: 'version', zh: '版本' },
  { en: 'size', zh: '大小' },
  { en: 'in use', zh: '已用' },
  { en: 'free', zh: '碎片' },
  { en: 'of quota', zh: '占配额' },
  { en: 'term', zh: 'term' },
  { en: 'index', zh: 'index' },
  { en: 'lag', zh: '落后' },
  { en: 'latency', zh: '延迟' },
  { en: 'HashKV', zh: 'HashKV' },
  { en: 'alarms and errors', zh: '告警与错误' },
];

const ROLES: Readonly<Record<Role, LocalizedText>> = {
  leader: { en: 'leader', zh: 'leader' },
  follower: { en: 'follower', zh: 'follower' },
  learner: { en: 'learner', zh: 'learner' },
  unstarted: { en: 'not started', zh: '未启动' },
  silent: { en: 'no answer', zh: '无响应' },
};

const NO_CLUSTER: LocalizedText = {
  en: 'No cluster is managed, or none has these labels.',
  zh: '没有受管理的集群，或没有集群带有这些标签。',
};

/** Renders one table of all members, then a sentence about each quorum; with several clusters, only about those with problems. */
export function renderMembers(
  clusters: readonly NamedCluster[],
  { language, terminalWidth }: { language: Language; terminalWidth?: number | undefined },
): string {
  if (clusters.length === 0) return NO_CLUSTER[language];
  const isFleet = clusters.some(({ cluster }) => cluster !== undefined);
  const rows = clusters.flatMap((one) => rowsOf(one, language));
  const from = isFleet ? 0 : 1;
  const table = renderFoldedTable(
    HEADINGS.slice(from).map((heading) => heading[language]),
    rows.map((row) => row.slice(from)),
    { keys: isFleet ? 2 : 1, terminalWidth },
  );
  const notes = clusters.flatMap(({ cluster, facts }) => {
    if (facts === undefined) return [];
    const said = notesOf(facts).map((note) => note[language]);
    if (cluster === undefined) return said;
    return said.length === 1 && votersOf(facts.members).healthy === votersOf(facts.members).voters
      ? []
      : said.map((note) => `${cluster}${language === 'zh' ? '：' : ': '}${note}`);
  });
  return [table, ...(notes.length === 0 ? [] : [notes.join('\n')])].join('\n\n');
}

function rowsOf({ cluster = '', facts, failure }: NamedCluster, language: Language): string[][] {
  if (facts === undefined) {
    const row = HEADINGS.map(() => '');
    row[0] = cluster;
    row[row.length - 1] =
      failure === undefined ? '' : (describeFailureIn(language, failure)?.message ?? oneLine(failure.message));
    return [row];
  }
  return facts.members.map((member) => {
    const { status, endpoint, clientUrls, latencyMs, quotaBytes, hash } = member;
    const fragmentation = fragmentationOf(member);
    const lag = lagOf(member, facts.members);
    return [
      cluster,
      memberName(member),
      member.id.toString(16),
      ROLES[roleOf(member)][language],
      endpoint ?? clientUrls[0] ?? '',
      status?.version ?? '',
      status === undefined ? '' : formatBytes(status.dbBytes),
      status === undefined ? '' : formatBytes(status.dbInUseBytes),
      fragmentation === undefined ? '' : `${Math.floor(fragmentation * 100)} %`,
      status === undefined || quotaBytes === undefined || quotaBytes <= 0
        ? ''
        : `${Math.floor((status.dbBytes / quotaBytes) * 100)} % / ${formatBytes(quotaBytes)}`,
      status === undefined ? '' : status.raftTerm.toString(),
      status === undefined ? '' : formatCount(Number(status.raftAppliedIndex)),
      lag === undefined ? '' : formatCount(Number(lag)),
      latencyMs === undefined ? '' : `${latencyMs.toFixed(1)} ms`,
      hash === undefined ? '' : hash.hash.toString(16).padStart(8, '0'),
      troublesOf(member, facts, language).join('; '),
    ];
  });
}

function troublesOf(member: MemberFacts, facts: ClusterFacts, language: Language): string[] {
  const { status, failure } = member;
  const reported = (status?.errors ?? []).filter((error) => !/alarm:/.test(error));
  // Without a leader, the failed read would only repeat that.
  const isNew = failure !== undefined && !(failure.code === 'ETCD_NO_LEADER' && reported.length > 0);
  return [
    ...alarmsOf(member, facts),
    ...reported,
    ...(isNew ? [describeFailureIn(language, failure)?.message ?? oneLine(failure.message)] : []),
  ];
}

function notesOf(facts: ClusterFacts): LocalizedText[] {
  const notes = [describeQuorum(votersOf(facts.members))];
  if (agreementOf(facts.members) === 'different') {
    const [damaged, ...more] = divergedMembers(facts.members);
    const names = [damaged, ...more].join(', ');
    notes.push(
      damaged === undefined
        ? {
            en: 'The members hold different data, and no majority shows which one is damaged.',
            zh: '各成员的数据不一致，且没有多数成员能表明哪一个已损坏。',
          }
        : {
            en: `The members hold different data: ${names} differs from the majority. Replace it with \`etcd-ops recover member ${damaged}\`, and restore nothing from it.`,
            zh: `各成员的数据不一致：${names} 与多数成员不同。请用 \`etcd-ops recover member ${damaged}\` 更换它，且不要用它的数据恢复。`,
          },
    );
  }
  if (facts.alarms.some(({ kind }) => kind === 'NOSPACE')) {
    notes.push({
      en: 'NOSPACE: etcd refuses writes. Make room with `etcd-ops recover space`.',
      zh: 'NOSPACE：etcd 拒绝写入。请用 `etcd-ops recover space` 释放空间。',
    });
  }
  if (facts.alarms.some(({ kind }) => kind === 'CORRUPT')) {
    notes.push({
      en: 'CORRUPT: etcd refuses writes, because its members held different data. `etcd-ops recover member` replaces the damaged one and disarms the alarm.',
      zh: 'CORRUPT：各成员的数据曾不一致，etcd 拒绝写入。请用 `etcd-ops recover member` 更换损坏的成员并解除告警。',
    });
  }
  if (facts.members.some(({ hashRefused }) => hashRefused === true)) {
    notes.push({
      en: 'HashKV was not compared: it needs an etcd user with the role root.',
      zh: '未比较 HashKV：需要具有 root 角色的 etcd 用户。',
    });
  }
  return notes;
}
