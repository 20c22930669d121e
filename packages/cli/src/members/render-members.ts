import type { AssessedMember } from '@etcd-ops/health/members';
import type { Role } from '@etcd-ops/health';
import { describeMember, membersNotes, type ListedCluster } from '@etcd-ops/actions/members';
import { COLON, formatBytes, formatCount, type Language, type LocalizedText } from '@etcd-ops/texts';
import { describeFailure } from '@etcd-ops/texts/failures';
import { renderFoldedTable } from '../output/folded-table.ts';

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

const UNKNOWN_ROLE: LocalizedText = { en: 'unknown', zh: '未知' };

const NO_CLUSTER: LocalizedText = {
  en: 'No cluster was found. Either no cluster is configured, or none has the given labels.',
  zh: '没有受管理的集群，或没有集群带有这些标签。',
};

/** Renders a table of all members, and a sentence about the quorum. With several clusters, only those with problems get that sentence. */
export function renderMembers(
  clusters: readonly ListedCluster[],
  { language, terminalWidth }: { language: Language; terminalWidth?: number | undefined },
): string {
  if (clusters.length === 0) return NO_CLUSTER[language];
  const isFleet = clusters.some(({ cluster }) => cluster !== undefined);
  const rows = clusters.flatMap((listed) => rowsOf(listed, language));
  // The first column names the cluster, which only a fleet needs.
  const firstColumn = isFleet ? 0 : 1;
  const table = renderFoldedTable(
    HEADINGS.slice(firstColumn).map((heading) => heading[language]),
    rows.map((row) => row.slice(firstColumn)),
    // The first `keys` columns identify a row, and are repeated if the table is too wide and must be folded.
    { keys: isFleet ? 2 : 1, terminalWidth },
  );
  const notes = clusters.flatMap(({ cluster, assessment, flags }) => {
    if (assessment === undefined) return [];
    const clusterNotes = membersNotes(assessment, flags).map((note) => note[language]);
    if (cluster === undefined) return clusterNotes;
    // A single note is only the sentence about the quorum, so the cluster has no problems.
    return clusterNotes.length === 1 ? [] : clusterNotes.map((note) => `${cluster}${COLON[language]}${note}`);
  });
  return [...(rows.length === 0 ? [] : [table]), ...(notes.length === 0 ? [] : [notes.join('\n')])].join('\n\n');
}

function rowsOf({ cluster = '', assessment, failure }: ListedCluster, language: Language): string[][] {
  // A cluster that could not be read gets a single row, with only its name and the error.
  if (assessment === undefined) {
    const row = HEADINGS.map(() => '');
    row[0] = cluster;
    row[row.length - 1] = failure === undefined ? '' : describeFailure(failure, language).message;
    return [row];
  }
  return assessment.members.map((member) => {
    const { status, endpoint, clientUrls, latencyMs, quotaBytes, hash, lag, state } = member;
    const { name, role, fragmentation } = describeMember(member);
    return [
      cluster,
      name,
      member.id.toString(16),
      (role === 'silent' && state === 'unreachable' ? UNKNOWN_ROLE : ROLES[role])[language],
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
      lag === undefined ? '' : formatCount(lag),
      latencyMs === undefined ? '' : `${latencyMs.toFixed(1)} ms`,
      hash === undefined ? '' : hash.hash.toString(16).padStart(8, '0'),
      describeMemberProblems(member, language).join('; '),
    ];
  });
}

function describeMemberProblems(member: AssessedMember, language: Language): string[] {
  const { status, failure, alarms, sound } = member;
  // etcd also lists its alarms among the errors, but `alarms` already shows them.
  const reported = (status?.errors ?? []).filter((error) => !/alarm:/.test(error));
  // If the member reports errors itself, do not also show that our request failed with "no leader". That would only repeat the member's
  // errors.
  const addsInformation = failure !== undefined && !(failure.code === 'ETCD_NO_LEADER' && reported.length > 0);
  return [
    ...alarms,
    ...(sound.value === 'no' ? [{ en: 'data differs', zh: '数据不一致' }[language]] : []),
    ...reported,
    ...(addsInformation ? [describeFailure(failure, language).message] : []),
  ];
}
