import type { SentWarnings, Warning, WarningFacts, WarningId, Surface } from '@etcd-ops/core';
import { historyCommand, PLAIN_SURFACE } from '@etcd-ops/core/remedy';
import { plainRangeZh } from './counts.ts';
import type { Language, LocalizedText } from './language.ts';
import { withShownTimes } from './shown-zone.ts';

const namedObjects = ({ key, others }: { key: string; others: number }): string =>
  others === 0 ? key : `${key} 等 ${others + 1} 个对象`;

function laterBackups({ laterTimeline, capturedTo, gapFirst, gapLast }: WarningFacts<'moreCaptured'>): string {
  if (laterTimeline !== undefined) {
    return `时间线 ${laterTimeline} 的数据已到 revision ${capturedTo}，但没有可用的全量备份`;
  }
  if (gapLast === undefined) return `直到 revision ${capturedTo} 的对象无法使用`;
  return `缺少 revision ${plainRangeZh(gapFirst, gapLast)}，其后的增量备份已到 ${capturedTo}`;
}

export function whyStateIsUnknownZh(
  facts: WarningFacts<'timeInPause' | 'timeWithoutDeltas' | 'timeAfterBackups'>,
): string {
  const start = `${facts.time} 时的状态未知：`;
  if ('afterTimeline' in facts) return `${start}${facts.from} 至 ${facts.to} 之间的增量备份已过期、缺失或无法读取`;
  if ('after' in facts) {
    return `${start}捕获在 ${facts.from} 至 ${facts.to} 之间中断，其间 etcd 从 revision ${facts.before} 变为 ${facts.after}`;
  }
  const { before, reached, stopped } = facts;
  if (stopped !== undefined) {
    return `${start}备份止于 revision ${before}，而 ${stopped.host} 上的守护进程于 ${stopped.at} 被停止，当时 etcd 仍在运行`;
  }
  return `${start}备份止于 revision ${before}，而 etcd 此后${reached === undefined ? '还有变更' : `已到达 revision ${reached}`}`;
}

const unpackAdvice = (unpack: string[] | undefined, say: Surface): string =>
  unpack === undefined
    ? '这些备份中没有当时的主机文件，请使用你自己保存的配置。'
    : `若持有能解密主机文件的密钥，可用 ${say.command('restore', '--files-to', 'files', ...unpack)} 解出当时的配置。`;

const backupsEnd = ({ revision, endAt }: { revision: number; endAt?: string }): string =>
  `备份止于 revision ${revision}${endAt === undefined ? '' : `（${endAt}）`}`;

const howToStore = ({ hosts = [] }: { hosts?: string[] }): string =>
  hosts.length === 0
    ? '请保留 NATS 的数据，让 etcd-ops 的各项服务运行'
    : `请保留 ${hosts.join('、')} 上的状态目录，在恢复后的 etcd 接受写入之前启动该主机及其 etcd-ops 服务（该服务无需 etcd）`;

type EndFacts = Omit<WarningFacts<'writerSilent'>, 'heard'>;

/** Returns the advice on changes that have not been uploaded. It depends on whether the restore is only planned or already done. */
function adviceOnUnstored(facts: EndFacts, say: Surface): string {
  const { stage, revision, hosts = [] } = facts;
  if (stage === undefined) return '';
  const backlogLocation = hosts.length === 0 ? 'NATS 的数据' : `${hosts.join('、')} 上的状态目录`;
  return {
    planned: `要取回它们，${howToStore(facts)}，排除 ${say.command('status')} 报告的故障，然后重新执行。`,
    restored: `要把它们存入备份，${howToStore(facts)}。`,
    recovered: `恢复后的集群不含 revision ${revision} 之后的变更。若需要它们，请保留 ${backlogLocation}和 etcd 的旧数据。`,
  }[stage];
}

/** Returns the first words of a warning about missing changes. Without `isCertain`, they say "may be missing". */
function unstoredHeadline({ stage }: EndFacts, isCertain: boolean): string {
  if (stage === 'planned' || stage === 'restored') return `${isCertain ? '' : '可能'}缺少最新的变更`;
  return `最新的变更${isCertain ? '' : '可能'}不在备份中`;
}

const megabytes = (bytes: number): string =>
  `${(bytes / 1e6).toLocaleString('en-US', { maximumFractionDigits: bytes < 1e6 ? 3 : 1 })} MB`;

const droppedHistory = ({ revision, rows, bytes }: WarningFacts<'historyCutToSize'>): string =>
  `revision ${revision} 之前的历史不写入数据库（${rows.toLocaleString('en-US')} 条变更，${megabytes(bytes)}）`;

const STILL_IN_BACKUPS = '这些历史仍在备份中，`get`、`diff` 和 `undelete` 均可读取；--keep-history all 会一并恢复。';

const describeQuota = ({ quotaBytes, isQuotaAssumed }: WarningFacts<'historyOverQuota'>): string =>
  `${isQuotaAssumed ? ' etcd 的默认配额' : '配额'} ${megabytes(quotaBytes)}`;

const WITHOUT_LOG =
  '如果该 etcd 是被强制终止的，最后的写入只存在于预写日志（WAL）中，不在此结果中。要找回它们，请复制整个 `member` 目录（单独的 --wal-dir 放到 `member/wal`），再从其中的 `member/snap/db` 恢复。';

/** The Chinese text of each warning. The English texts are in `base/warnings.ts` in core. */
const WARNINGS_ZH: { readonly [Id in WarningId]: (facts: WarningFacts<Id>, say: Surface) => string } = {
  markedForRemoval: ({ count, key }) =>
    `所需的对象中有 ${count} 个已标记为待删除，包括 ${key}：如需保留该 revision，请用 pin 固定。`,
  onlyPrefixes: ({ prefixes, count }) =>
    `数据库只包含 ${prefixes.join('、')} 之下的 ${count} 个 key，不含历史。只保留有权访问这些 key 的 etcd 用户和角色。`,
  passwordsWithheld: ({ users }, say) =>
    `以下用户的密码还能访问原集群的其他 key，因此在恢复出的数据库中无法用任何密码登录：${users.join('、')}。要为其中某个用户设置新密码，请在恢复时加上 ${say.option('keep-password', `${users.includes('root') ? 'root' : users[0]}=FILE`)}。`,
  pinnedWhileMarked: ({ count }) =>
    `其中 ${count} 个对象此前已标记为待删除，正在进行的垃圾回收可能仍会删除它们。请在一分钟后运行 \`list\`，确认该 revision 仍可恢复。`,
  recordNotRenewed: ({ problem }) => `目标仍保留旧的 cluster.json，其中可能有已停用的密钥：${problem}`,
  damagedNotUsed: ({ key, problem }) => `${key} 已损坏，未使用：${problem}`,
  doubtedNotUsed: (facts) => `未使用 ${namedObjects(facts)}：它未通过验证（${facts.reason}）。`,
  doubtedNeeded: (facts) =>
    `该计划需要 ${namedObjects(facts)}，但它未通过验证（${facts.reason}）。详见 \`verify --prove\`。`,
  moreCaptured: (facts) =>
    `备份中还有更新的内容：${laterBackups(facts)}${facts.unusable === '' ? '' : `：${facts.unusable}`}。`,
  clusterRunning: ({ cluster, revision }) =>
    `集群 ${cluster} 正在运行。用此恢复替换其数据，会丢弃 revision ${revision} 之后的所有写入。`,
  clusterStateUnknown: ({ cluster, revision }) =>
    `无法确定集群 ${cluster} 是否仍在接受写入。用此恢复替换其数据，会丢弃 revision ${revision} 之后的任何写入。`,
  newerHidden: ({ timeline, revision }, say) =>
    `还有更新的备份：bucket 的历史版本中，已被删除的备份到达时间线 ${timeline} 的 revision ${revision}。读取方法见 ${say.command('check')}。`,
  changesNotStored: (facts, say) => {
    const { timeline, revision, captured, reached, isPaused, reason, hosts = [] } = facts;
    const where = hosts.length === 0 ? 'NATS 中' : `${hosts.join(' 或 ')} 上`;
    const advice = adviceOnUnstored(facts, say);
    const whereabouts =
      facts.stage === 'recovered' ? '' : `变更可能仍在 ${where}等待上传，也可能只存在于 etcd 自己的数据中。`;
    if (reached !== undefined) {
      return `${unstoredHeadline(facts, true)}：etcd 在 ${reached.at} 已到达 revision ${reached.revision}，而${backupsEnd(facts)}${reason && `；原因：${reason}`}。${whereabouts}${advice}`;
    }
    if (isPaused === true) {
      return `${unstoredHeadline(facts, false)}：捕获已暂停（${reason}），${backupsEnd(facts)}。${whereabouts}${advice}`;
    }
    const missing =
      captured === undefined
        ? `revision ${revision} 之后捕获的内容`
        : captured.timeline === timeline
          ? `revision ${revision + 1} 至 ${captured.revision} 已被捕获，但`
          : `时间线 ${captured.timeline} 已捕获到 revision ${captured.revision}，但`;
    return `${unstoredHeadline(facts, captured !== undefined)}：${missing}尚未上传（${reason}）。${advice}`;
  },
  writerUnreachable: ({ cluster, place, reason, heard, stage }) => {
    const advice =
      stage === 'planned' || stage === 'restored'
        ? '守护进程或多集群部署恢复运行后会上传它们，因此请在恢复后的 etcd 接受写入之前启动它。'
        : '';
    return `${cluster} 最新的变更可能仍在 ${place} 中等待上传，因而不在此结果中（${reason}）。${advice}${heard === undefined ? '' : `${heard.host} 上的守护进程最后一次活动是在 ${heard.at}。`}`;
  },
  writerSilent: (facts, say) =>
    `${facts.heard.host} 上的守护进程最后一次活动是在 ${facts.heard.at}，${backupsEnd(facts)}。之后若有变更，它们可能仍在等待上传，也可能只存在于 etcd 自己的数据中。${adviceOnUnstored(facts, say)}`,
  writerWithoutEtcd: (facts) =>
    `${facts.heard.host} 上的守护进程最后一次收到 etcd 的响应是在 ${facts.heard.at}，早于它自己的重启；${backupsEnd(facts)}。若 etcd 在该守护进程停止期间接受过写入，这些写入只存在于 etcd 自己的数据中。`,
  clocksDiffer: ({ host, aheadSeconds }) =>
    `【时间可能不准】变更的时间由 ${host} 记录，而它的时钟比存储${aheadSeconds > 0 ? '快' : '慢'} ${Math.abs(aheadSeconds)} 秒。若存储的时钟准确，该状态就比所给的时间${aheadSeconds > 0 ? '早' : '晚'}这么多。请查看变更，并改用 --revision。`,
  afterDeletion: ({ time, timeline, revision }, say) =>
    `【该状态在一次删除之后】这次删除于 ${time} 触发了告警。删除前的状态是时间线 ${timeline} 的 revision ${revision}，被删除的内容见 ${say.command('deleted')}。`,
  versionsNotSeen: ({ code }) => `无法确定是否有更新的备份被删除：未能列出 bucket 的版本（${code}）。`,
  revisionInOtherTimelines: ({ others, revision, timeline }) =>
    `时间线 ${others} 也有 revision ${revision}；此处为最新的时间线 ${timeline} 中的那个。可用 --timeline 指定其他时间线。`,
  fullCut: ({ full, revision }) =>
    `revision ${full} 的全量备份截取到 ${revision}：其间结束的租约未知，用户与权限为 ${full} 时的状态。`,
  usersChangedLater: ({ time }) =>
    `用户、角色或密码在 ${time} 之前已有变更，而该状态中仍是变更前的内容：请在启动后重做这些变更。`,
  passwordsKept: ({ users }) => `${users.join('、')} 使用所给的密码，而不是备份中的密码。恢复每个成员时都要指定它。`,
  authEnabledLater: ({ time }) =>
    `该状态【无需密码】即可访问，而集群在 ${time} 之前已启用认证。请在启动后检查用户，并执行 \`etcdctl auth enable\`。`,
  newerTimelineEmpty: ({ newer, timeline }) => `时间线 ${newer} 已开始，但尚无内容：这是时间线 ${timeline} 的末尾。`,
  otherMembers: ({ restored, recorded, flags }) =>
    `本次恢复的成员（${restored}）与集群原有的成员（${recorded}）不同。要恢复原有成员，请给出：${flags}`,
  wouldBeRefused: ({ problemZh }) => `此恢复将被拒绝：${problemZh}`,
  newerTimelineTooYoung: ({ newer, timeline }) =>
    `当时时间线 ${newer} 已开始，但其中没有已知早于该时间的内容：这是时间线 ${timeline}。`,
  timesEncrypted: ({ key }) => `${key} 中的时间已加密：加上 --identity-file 后，该时间可能对应更晚的 revision。`,
  timeUncertain: ({ first, last, from, to, timeline, isCatchUp }, say) => {
    const cause = isCatchUp ? '它们是在捕获中断或一段空闲之后被一并捕获的。' : '';
    const history = historyCommand(say, from, last, timeline);
    const ofTimeline = timeline === undefined ? '' : ` --timeline ${timeline}`;
    return `【该状态可能早于所请求的时间】revision ${first} 至 ${last} 的确切时间未知，只知道在 ${from} 与 ${to} 之间。${cause}所选的是它们全部写入之前的状态。若要选择其中之一，请用 ${history} 查找，再用该 revision 代替时间。--revision ${last}${ofTimeline} 包含全部这些变更。`;
  },
  timeInPause: (facts, say) => {
    const { from, timeline, before, after } = facts;
    const history = historyCommand(say, from, after, timeline);
    return `${whyStateIsUnknownZh(facts)}。所选的是中断之前的状态，即 revision ${before}。要列出中断期间的变更，请执行 ${history}。`;
  },
  timeWithoutDeltas: (facts) =>
    `${whyStateIsUnknownZh(facts)}。所选的是 ${facts.from} 时的状态，即 revision ${facts.before}。`,
  timeAfterBackups: (facts) =>
    `${whyStateIsUnknownZh(facts)}。所选的是 revision ${facts.before}，它可能早于所请求的状态。`,
  timeAfterLastCapture: ({ time, last }) =>
    `${time} 晚于最后一次备份（${last}）：这是该次备份时的状态；之后的更改不在备份中。`,
  namespacesTerminating: ({ names }) =>
    `在此状态下，命名空间 ${names.join('、')} 处于 Terminating：Kubernetes 会继续删除它及其全部对象。--before-delete-namespace ${names[0]} 可恢复到其删除之前。`,
  encryptionKeysMissing: ({ keys, isCertain, unpack }, say) =>
    `该状态中的 Secret 或其他对象需要加密密钥 ${keys.join('、')}，而${isCertain ? '有 API server 缺少它' : '集群已不再使用它'}。每个 API server 的 EncryptionConfiguration 都包含它之后，Kubernetes 才能读取这些对象。${unpackAdvice(unpack, say)}`,
  encryptionKeysUnchecked: ({ keys, unpack }, say) =>
    `该状态中的 Secret 或其他对象需要加密密钥 ${keys.join('、')}。无法确定 API server 是否仍有该密钥。${unpackAdvice(unpack, say)}`,
  kubernetesSearchFailed: () =>
    '未能检查该状态。若它属于 Kubernetes，则可能需要已停用的加密密钥，或含有正在删除的命名空间。',
  encryptionKeysUnread: ({ timeline, revision }, say) =>
    `该状态太大，此处未查找其中已停用的 Kubernetes 加密密钥。${say.command('restore', '--plan', '--timeline', String(timeline), '--revision', String(revision))} 会列出它们。`,
  raftTermFalls: () => 'raft term 将重新计数。若集群 ID 不变，请重启会拒绝较低 term 的客户端，如 Patroni。',
  v2KeysLost: ({ names, host, save }) =>
    `v2 API 的 key（${names.join(', ') || '如有'}）不在任何备份中，恢复后的集群也没有它们。请${host === undefined ? '' : `在 ${host} 上`}用 \`${save}\` 保存。`,
  certificatesExpired: ({ host, paths }) =>
    `${host} 的 ${paths.join('、')} 中的证书已过期。恢复之后，请在该主机上运行 \`sudo kubeadm certs renew all\`。`,
  leasesDropped: ({ count }) => `已丢弃 ${count} 个租约：原先绑定它们的 key 不会过期。`,
  leaseTtlsUnknown: ({ count, seconds }) =>
    `备份中没有 ${count} 个租约的 TTL：按 ${seconds} 秒处理，届时若没有客户端续期，其 key 就会过期。可用 --lease-unknown-ttl 另行设置。`,
  leaseSearchFailed: ({ key, problem }) => `无法在 ${key} 中查找租约的 TTL：${problem}`,
  historyCutToSize: (facts) =>
    `${droppedHistory(facts)}，以使数据库保持备份所示的大小：备份没有记录集群在该 revision 时压缩到了何处。${STILL_IN_BACKUPS}`,
  historyCutToQuota: (facts) => `${droppedHistory(facts)}，否则配额之内没有可供写入的空间。${STILL_IN_BACKUPS}`,
  historyOverQuota: (facts) =>
    `数据库为 ${megabytes(facts.bytes)}，超过了${describeQuota(facts)}，etcd 将拒绝写入。请少保留一些历史（--keep-history），或用 --quota-backend-bytes=${facts.neededBytes} 启动 etcd。`,
  liveKeysOverQuota: (facts) =>
    `仅现存的 key 就占 ${megabytes(facts.bytes)}，超过了${describeQuota(facts)}。除非以更高的配额启动，否则 etcd 将拒绝写入：--quota-backend-bytes=${facts.neededBytes}。`,
  diskTooSmall: ({ path, neededBytes, freeBytes }) =>
    `恢复约需 ${megabytes(neededBytes)}，而 ${path} 所在的磁盘只有 ${megabytes(freeBytes)} 可用。请腾出空间，或指定其他磁盘上的目录。`,
  temporaryFilesLeft: ({ path, problem }) => `无法删除 ${path} 旁的临时文件：${problem}`,
  formerName: ({ former, cluster }) => `这些是 ${former} 的备份：其目录被复制或改名为 ${cluster}。`,
  plannedByNames: () => '仅依据对象名称：尚未读取任何对象。',
  logEndTorn: ({ path, rule }) => `${path}：最后一条记录未写完整（${rule}）；etcd 会将其截掉`,
  raftSnapshotDamaged: ({ path, rule }) => `${path} 已损坏（${rule}）；etcd 会改用前一个`,
  hashNotChecked: () => '未校验哈希，只检查了文件的结构。',
  nothingReplaced: ({ path }) => `${path} 中原本没有数据。请确认它就是 etcd 的数据目录。`,
  backlogIncluded: ({ path, first, last }) =>
    `revision ${first} 至 ${last} 此前不在备份中，它们取自守护进程的状态目录 ${path}。`,
  backlogLeftOut: ({ path, revision }) =>
    `守护进程的状态目录 ${path} 中 revision ${revision} 之后的变更无法使用，不会恢复。`,
  backlogDiverged: ({ path }) => `守护进程的状态目录 ${path} 中有无法接续备份历史的变更，它们不会恢复。`,
  backlogSetAside: ({ path }, say) =>
    `守护进程已把部分捕获的变更移到别处，备份中可能没有它们，它们也不会恢复。可运行 ${say.command('inspect', path)} 查看。`,
  oldDataAhead: ({ revision, restored }) =>
    `旧数据已到 revision ${revision}，而备份止于 revision ${restored}。此后若有写入，它们只存在于被移开的旧数据中。`,
  oldDataDamaged: ({ problem }) => `旧数据已损坏（${problem}），其中可能有备份中没有的写入。旧数据会被移开。`,
  logMissing: () => `文件旁没有日志：${WITHOUT_LOG}`,
  logEmpty: ({ walDir }) => `${walDir} 中没有日志：${WITHOUT_LOG}`,
  logUnusable: ({ problem }) => `无法使用文件旁的日志（${problem}）：${WITHOUT_LOG}`,
  logApplied: ({ requests, revision }) =>
    `文件旁的日志比数据库多 ${requests} 个请求：已全部应用，直到 revision ${revision}。`,
  logTxnsInDoubt: ({ count }) =>
    `日志中有 ${count} 个事务，该 etcd 较早的补丁版本会接受，较新的会拒绝。文件中没有记录补丁版本，因此可能已被确认的写入均已应用。可用 \`restore --from-version\` 指明版本。`,
  logOutcomesUnknown: ({ count }) =>
    `无法从日志得知 etcd 如何处理了其中 ${count} 个请求（如读取失败的事务）。若 etcd 的处理不同，其后的 revision 与条件写入也会不同：请检查最新的 key。`,
  logAuthChangesLost: ({ count }) => `日志中有 ${count} 处用户或角色的更改无法应用：请检查。`,
  sizeUncertain: ({ problem }) => `数据库大小只是估计值，因为无法读取所需的备份：${problem}`,
  metaPageInvalid: () => '两个 meta 页中有一个无效：某次提交被中断。etcd 仍能打开该文件。',
  alarmHeld: ({ alarm, member }) => `其中有成员 ${member} 的告警 ${alarm}；恢复时会将其清除。`,
  logRecordTorn: ({ path, offset, rule }) =>
    `${path}：第 ${offset} 字节处的最后一条记录未写完整（${rule}）；etcd 会将其截掉。`,
  v2WritesInLog: ({ count }) =>
    `日志中有 ${count} 次 v2 API 的写入：v3 备份不包含这些数据；可用 etcd-ops v2 export 读取。`,
  v2KeysStored: ({ count, examples }) =>
    `v2 存储中有用户的 ${count} 个 key（${examples}）：v3 备份不包含这些数据；可用 etcd-ops v2 export 读取。`,
  noTrailingHash: () =>
    '文件末尾没有 SHA-256，与从数据目录拷贝的 db 文件相同：只能检查其结构，恢复时需加 --skip-hash-check。',
  fullOfManifestUnusable: ({ full, bytes }) =>
    `对应的全量备份 ${full} ${bytes === undefined ? '不存在' : `大小不符：${bytes} 字节`}。`,
};

function chineseText({ id, facts }: { id: string; facts: object }, say = PLAIN_SURFACE): string | undefined {
  if (!Object.hasOwn(WARNINGS_ZH, id)) return undefined;
  return (WARNINGS_ZH[id as WarningId] as (facts: object, say: Surface) => string)(facts, say);
}

export function warningTexts(warning: Warning, say = PLAIN_SURFACE): LocalizedText {
  return { en: withShownTimes(warning.textOn(say)), zh: withShownTimes(chineseText(warning, say) ?? warning.text) };
}

/** Translates the warnings of a response. Warnings stay in English if an older service sent no ids, or a newer service sent unknown ids. */
export function sentWarningsIn(language: Language, { warnings, warningFacts = [] }: SentWarnings): string[] {
  return warnings.map((text, index) => {
    const sentFacts = warningFacts[index];
    return withShownTimes({ en: text, zh: (sentFacts && chineseText(sentFacts)) ?? text }[language]);
  });
}
