import type { ReportedDeletion, UndeleteResult } from '@etcd-ops/actions/undelete';
import { LEFT_OUT, type ClaimData, type LeftOutReason } from '@etcd-ops/undo/undelete';
import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

type Vanished = NonNullable<UndeleteResult['vanished']>[number]['reason'];

const keyCount = (count: number): string => formatNumberOf(count, 'key');

/** The texts of `etcd-ops undelete`. Parameters such as `when` and `what` are phrases that are built from other entries of this table. */
const EN = {
  at: (time: string, age: string) => `${time} (${age})`,
  atLatest: (time: string, age: string) => `${time} (${age}) or earlier`,
  noTime: 'an unrecorded time',
  justNow: 'a time after the newest backup',
  snapshotEnd: (revision: string) =>
    `State to restore: revision ${revision}, from the snapshot. Changes made after the snapshot cannot be restored.`,
  named: (when: string, revision: string) =>
    `State to restore: revision ${revision}, as requested, last changed at ${when}.`,
  atTime: (requested: string, when: string, revision: string) =>
    `State to restore: revision ${revision}, for the requested time ${requested}. This revision was written at ${when}.`,
  before: (when: string, revision: string, what: string) =>
    `State to restore: revision ${revision}, at ${when}, just before ${what}.`,
  deletion: {
    transaction: (count, firstKey) =>
      count === 1 ? `${firstKey} was deleted` : `one transaction deleted ${keyCount(count)}, starting with ${firstKey}`,
    series: (count, firstKey) =>
      count === 1
        ? `${firstKey} was deleted`
        : `${keyCount(count)} were deleted in quick succession, starting with ${firstKey}`,
    lease: (count, firstKey) => `an expired or revoked lease removed ${keyCount(count)}, starting with ${firstKey}`,
    object: (count, firstKey) =>
      count > 1 ? `the deletion of ${firstKey} removed ${keyCount(count)}` : `${firstKey} was deleted`,
  } satisfies Record<ReportedDeletion['kind'], (count: number, firstKey: string) => string>,
  guessed:
    'The backups have no timestamps for these revisions, so the start of the deletion was estimated. Check the list below.',
  expiredSince: (count: number) =>
    `Later, an expired or revoked lease removed ${keyCount(count)}. That does not count as a deletion.`,
  earlier:
    'These earlier deletions will not be undone. To include one of them, add the --revision that is shown next to it:',
  earlierLine: (when: string, revision: string, what: string) => `  --revision ${revision}: at ${when}, ${what}`,
  moreDeletions: (count: number) => `... and ${formatNumberOf(count, 'other deletion')}; --show-all lists all`,
  registry: (prefixes: string) => `Kubernetes objects are stored under ${prefixes}.`,
  otherCluster: (backups: string, live: string) =>
    `These are the backups of ANOTHER CLUSTER: they were taken from ${backups}, but the target is ${live}.`,
  guessedTtl: (count: number, firstKey: string, seconds: number) =>
    `The backups do not contain the lease TTL of ${firstKey}${count > 1 ? ` and ${formatCount(count - 1)} more` : ''}, so ${seconds} s is assumed. To set the right TTL, use --lease-unknown-ttl.`,
  stayChanged: (count: number) =>
    `${keyCount(count)} with a newer value ${count === 1 ? 'was' : 'were'} NOT reverted. To revert newer values, add --overwrite.`,
  action: { create: 'undelete', revert: 'revert' },
  withoutOwner: ' (without its owner)',
  headings: {
    action: 'action',
    namespace: 'namespace',
    key: 'key',
    count: 'keys',
    because: 'reason',
    suchAs: 'such as',
    claim: 'claim',
    volume: 'volume',
    data: 'data',
  },
  more: (count: number) => `... and ${formatCount(count)} more; --show-all lists all`,
  leftOut: 'Left out',
  notNeeded: 'Left unchanged',
  routine: (count: number, kinds: string) =>
    `Left to Kubernetes: ${formatNumberOf(count, 'object')} (${kinds}); --show-all lists them.`,
  listsAll: '--show-all lists each of them.',
  because: LEFT_OUT as Record<LeftOutReason, string>,
  notFound: (names: string) => `Neither the backups nor the cluster have ${names}.`,
  hints: {
    changed: 'Add --overwrite to also revert keys whose values have changed.',
    held: 'Running programs may be using these keys for leader election or as locks. Add --leased-keys renew to roll them back too.',
    recreated: 'Add --overwrite to restore the old content of recreated objects.',
    generated: 'Add --generated to also undelete objects that controllers recreate.',
    identity:
      'To restore the old addresses of a recreated Service, delete the Service. Then run this command again with --revision and the revision shown above.',
    finished: 'A finished Job is restored only if you select it by name, as in job/NAME. It then runs again.',
    snapshot: 'If your storage system still has the volume snapshot, import it with a new VolumeSnapshotContent.',
    'no-owner': 'Add --orphans to undelete objects whose owner no longer exists.',
    'no-definition': 'Undelete the CustomResourceDefinition first, with --kind crd --object-name NAME.',
    'encryption-key':
      'Add --encryption-config FILE to check the encryption keys, and to encrypt the objects with the current key.',
    'owner-unknown':
      'Add --encryption-config FILE so that the owners of encrypted objects can be read, or select these objects with --kind and --object-name. Kubernetes deletes a restored object again if its owner is one of the missing encrypted objects.',
    uninstalled: 'Add --overwrite to restore the old state of the Helm release record.',
    'release-unknown':
      'Add --encryption-config FILE so that the state of the Helm release can be read, or pass a --time from before `helm uninstall` was run.',
    'address-unknown': 'Add --encryption-config FILE so that the addresses of encrypted Services can be read.',
    'needs-api': 'Add --kubeconfig FILE to also copy Services, Jobs and Pods.',
    encrypted: "Add --encryption-config FILE to provide the API server's encryption keys.",
  } as Partial<Record<LeftOutReason, string>>,
  accept: (risks: string) => `Add --accept ${risks} to write these objects anyway, at your own risk.`,
  withoutManagers: (count: number, refusal: string) =>
    `The API server did not restore the old field managers of ${formatNumberOf(count, 'object')} (${refusal}). The next server-side apply or helm upgrade needs --force-conflicts.`,
  replacedData: 'NOT IN USE: the new claim is not bound to this volume',
  claims: 'Undelete restores PersistentVolumeClaim objects, but not the data on their disks',
  claimData: {
    kept: 'the volume still exists',
    deleting: 'Kubernetes will delete the volume unless its reclaim policy is set to Retain',
    gone: 'LOST: the volume was deleted',
    taken: 'LOST: the volume belongs to another claim',
    unbound: 'the claim had no volume',
    empty: 'NOT COPIED: the claim gets a new, empty volume',
    unknown: 'unknown: check the disk in your storage system',
  } satisfies Record<ClaimData, string>,
  total: (steps: number, present: number, leftOut: number) =>
    `${keyCount(steps)} to write${present === 0 ? '' : `, ${formatCount(present)} already in the cluster`}${leftOut === 0 ? '' : `, ${formatCount(leftOut)} left out`}.`,
  question: (steps: number, reverted: number, target: string) =>
    `${keyCount(steps)} will be written to ${target}${reverted === 0 ? '' : `, and ${formatCount(reverted)} of them will overwrite newer values`}.`,
  awaitBackups: 'waiting for the backups to catch up with the cluster',
  awaitCollector:
    "waiting a minute for Kubernetes' garbage collector to discover the restored kind; otherwise it would delete the restored resources",
  awaitNamespaces: (names: string) =>
    `waiting until ${names} is deleted, because until then Kubernetes would delete the restored objects`,
  awaitDeletions: (count: number) => `waiting until Kubernetes has removed ${formatNumberOf(count, 'object')}`,
  written: (count: number) => `${keyCount(count)} written.`,
  verified: (written: number, verifiedCount: number) =>
    verifiedCount === written
      ? `${keyCount(written)} restored and verified.`
      : `${keyCount(written)} written, but only ${formatCount(verifiedCount)} could be verified.`,
  changedMeanwhile: 'not written: another client changed it in the meantime',
  blocked: (message: string) => `restored, but its pods are REFUSED: ${message}`,
  refused: (message: string) => `refused: ${message}`,
  changedAgain: 'another client has overwritten it',
  vanished: {
    container: 'deleted again, together with its namespace or CustomResourceDefinition',
    owner: 'deleted again, probably by Kubernetes because its owner is gone',
    lease: 'deleted again, because its lease has ended',
    deleted: 'another client has deleted it again',
  } satisfies Record<Vanished, string>,
};

const ZH: typeof EN = {
  at: (time, age) => `${time}（${age}）`,
  atLatest: (time, age) => `${time}（${age}）或更早`,
  noTime: '未记录的时间',
  justNow: '最新备份之后的时间',
  snapshotEnd: (revision) => `恢复到快照中的状态，revision ${revision}。快照之后写入的内容无法找回。`,
  named: (when, revision) => `恢复到所指定的状态：revision ${revision}，最后变更于 ${when}。`,
  atTime: (requested, when, revision) => `恢复到所指定时间 ${requested} 的状态：revision ${revision}，写入于 ${when}。`,
  before: (when, revision, what) => `恢复到 revision ${revision}，时间为 ${when}，即以下删除发生之前：${what}。`,
  deletion: {
    transaction: (count, firstKey) =>
      count === 1 ? `${firstKey} 被删除` : `一个事务删除了 ${formatCount(count)} 个 key，第一个是 ${firstKey}`,
    series: (count, firstKey) => `${formatCount(count)} 个 key 被接连删除，第一个是 ${firstKey}`,
    lease: (count, firstKey) => `${formatCount(count)} 个 key 因租约过期或被撤销而被移除，第一个是 ${firstKey}`,
    object: (count, firstKey) =>
      count > 1 ? `删除 ${firstKey} 时移除了 ${formatCount(count)} 个 key` : `${firstKey} 被删除`,
  },
  guessed: '此处没有时间记录，这次删除的起点是按 revision 推断的。请核对下面的列表。',
  expiredSince: (count) => `此后有 ${formatCount(count)} 个 key 随租约消失，这不算删除。`,
  earlier: '更早的删除不会撤销；可用 --revision 回到某次删除之前：',
  earlierLine: (when, revision, what) => `  --revision ${revision}：${when}，${what}`,
  moreDeletions: (count) => `……另有 ${formatCount(count)} 次删除；--show-all 列出全部`,
  registry: (prefixes) => `Kubernetes 对象位于 ${prefixes} 之下。`,
  otherCluster: (backups, live) => `这些备份属于【另一个集群】：备份来自 ${backups}，而目标集群是 ${live}。`,
  guessedTtl: (count, firstKey, seconds) =>
    `备份中没有 ${firstKey}${count > 1 ? ` 等 ${formatCount(count)} 个 key` : ''} 的租约 TTL。${seconds} 秒只是猜测；可用 --lease-unknown-ttl 指定正确的值。`,
  stayChanged: (count) => `${formatCount(count)} 个 key 已有更新的值，【未】还原；--overwrite 可将其还原。`,
  action: { create: '找回', revert: '还原' },
  withoutOwner: '（去除属主）',
  headings: {
    action: '操作',
    namespace: '命名空间',
    key: 'key',
    count: '数量',
    because: '原因',
    suchAs: '例如',
    claim: 'PVC',
    volume: '卷',
    data: '数据',
  },
  more: (count) => `……另有 ${formatCount(count)} 个；--show-all 列出全部`,
  leftOut: '不找回',
  notNeeded: '保持现状',
  routine: (count, kinds) => `留给 Kubernetes 处理：${formatCount(count)} 个对象（${kinds}）；--show-all 可列出。`,
  listsAll: '--show-all 可逐一列出。',
  because: {
    changed: '此后已更改',
    recreated: '此后已重新创建，内容不同',
    identity: '此后已重新创建，无法套用旧内容',
    volume: '现有的 PVC 和 PV 绝不会被覆盖',
    busy: '其他客户端在持续修改它',
    terminating: '仍在删除中',
    lease: '绑定了租约',
    held: '此后已被其他有效租约占用',
    generated: '控制器会重新生成',
    ephemeral: '只有运行中的进程能续期',
    event: '事件仅记录过去',
    allocation: '由 API server 修复',
    'deleted-then': '当时已开始删除，备份中没有更早的值',
    'no-namespace': '其命名空间不存在，备份中也没有',
    'no-definition': '其 CustomResourceDefinition 不存在',
    uninstalled: '这条 Helm 记录表明该 release 已卸载',
    'release-unknown': '加密使得无法判断这条 Helm 记录是否已标记为卸载',
    'no-owner': '其属主已不存在，Kubernetes 会将其删除',
    'encryption-key': '无法确认 API server 仍持有其加密密钥',
    'api-version': '无法确认 API server 仍能读取其 API 版本',
    address: '其 Service IP 或 NodePort 已被其他 Service 占用',
    'owner-unknown': '它随后被删除，加密使得无法判断它是否为从属对象',
    'address-unknown': '其地址可能已被较新的加密 Service 占用',
    encrypted: '没有 API server 的密钥便无法读取',
    immutable: 'Kubernetes 不允许该字段改回',
    infrastructure: '它描述的是机器或磁盘的现状',
    protected: 'etcd-ops 绝不写入它',
    kept: '已指定保留',
    finished: '已运行结束，恢复后会再次运行',
    snapshot: '无法取回原内容，恢复后会以旧名称重新创建快照',
    'no-object': '不是 API server 可接受的对象',
    'not-copied': '属于整个集群或某个 Helm release，不予复制',
    'needs-api': '只有 API server 能创建它的副本',
    refused: 'API server 拒绝读取它',
  },
  notFound: (names) => `备份和集群中都没有 ${names}。`,
  hints: {
    changed: '--overwrite 可同时还原此后被修改的 key。',
    held: '运行中的程序可能正以 leader 或锁的形式持有这些 key。--leased-keys renew 会将它们一并回滚。',
    recreated: '--overwrite 可让重新创建的对象恢复旧内容。',
    generated: '--generated 可同时找回控制器会重新生成的对象。',
    identity: '重新创建的 Service 可先删除，再用 --revision 指定此时间点，即可恢复原地址。',
    finished: '已结束的 Job 只有在按名称指定时（如 job/NAME）才会再次运行。',
    snapshot: '若存储系统中仍有该快照，可用新的 VolumeSnapshotContent 导入。',
    'no-owner': '--orphans 可找回属主已不存在的对象。',
    'no-definition': '请先找回其定义：--kind crd --object-name NAME。',
    'encryption-key': '--encryption-config FILE 可校验密钥，并用当前密钥重新加密。',
    'owner-unknown':
      '--encryption-config FILE 可读出加密对象的属主；也可用 --kind 和 --object-name 指定它们。只要它们仍然缺失，Kubernetes 就会删除以它们为属主的已恢复对象。',
    uninstalled: '--overwrite 可让 Helm release 的记录恢复原状态。',
    'release-unknown':
      '--encryption-config FILE 可读出 Helm release 的状态；也可用 --time 指定 `helm uninstall` 之前的时间点。',
    'address-unknown': '--encryption-config FILE 可读出加密 Service 的地址。',
    'needs-api': '--kubeconfig FILE 可一并复制 Service、Job 和 Pod。',
    encrypted: '可用 --encryption-config FILE 提供 API server 的密钥。',
  },
  accept: (risks) => `--accept ${risks} 可强制写入，风险自负。`,
  withoutManagers: (count, refusal) =>
    `API server 未恢复 ${formatCount(count)} 个对象原来的字段管理者（${refusal}）。下一次 server-side apply 或 helm upgrade 需要 --force-conflicts。`,
  replacedData: '未被使用：新的 PVC 没有绑定此卷',
  claims: 'undelete 写入的是 PVC 对象，而不是磁盘上的数据',
  claimData: {
    kept: '卷仍然存在',
    deleting: '除非将回收策略改为 Retain，否则 Kubernetes 会删除该卷',
    gone: '已丢失：卷已被删除',
    taken: '已丢失：卷已属于其他 PVC',
    unbound: '原本没有卷',
    empty: '未复制：将获得新的空卷',
    unknown: '未知：请在存储系统中检查磁盘',
  },
  total: (steps, present, leftOut) =>
    `将写入 ${formatCount(steps)} 个 key${present === 0 ? '' : `，${formatCount(present)} 个已存在`}${leftOut === 0 ? '' : `，${formatCount(leftOut)} 个不写入`}。`,
  question: (steps, reverted, target) =>
    `将向 ${target} 写入 ${formatCount(steps)} 个 key${reverted === 0 ? '' : `，其中 ${formatCount(reverted)} 个会覆盖此后写入的内容`}。`,
  awaitBackups: '正在等待备份追上集群的最新变更',
  awaitCollector: '等待约一分钟，直到垃圾回收器得知恢复的资源类型：否则它会删除这些资源',
  awaitNamespaces: (names) => `正在等待 ${names} 删除完成：在此之前，Kubernetes 会删除写入的对象`,
  awaitDeletions: (count) => `正在等待 Kubernetes 删除 ${formatCount(count)} 个对象`,
  written: (count) => `已写入 ${formatCount(count)} 个 key。`,
  verified: (written, verifiedCount) =>
    verifiedCount === written
      ? `已恢复并验证 ${formatCount(written)} 个 key。`
      : `已写入 ${formatCount(written)} 个 key，但只有 ${formatCount(verifiedCount)} 个通过验证。`,
  changedMeanwhile: '未写入：期间被其他客户端修改',
  blocked: (message) => `已找回，但其 Pod【被拒绝】：${message}`,
  refused: (message) => `被拒绝：${message}`,
  changedAgain: '已被其他客户端覆盖',
  vanished: {
    container: '已随其命名空间或 CRD 再次被删除',
    owner: '已再次被删除，很可能是 Kubernetes 因其属主已不存在而删除的',
    lease: '已再次被删除：租约已结束',
    deleted: '已被其他客户端再次删除',
  },
};

export type UndeleteTexts = typeof EN;
export const UNDELETE_TEXTS: Record<Language, UndeleteTexts> = { en: EN, zh: ZH };
