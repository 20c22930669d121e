import type { ErrorCode, FailureFacts, Surface } from '@etcd-ops/core';
import { plainRangeZh } from '../counts.ts';
import { DAMAGED_ZH } from './damage-sentences-zh.ts';
import { ETCD_ZH } from './etcd-sentences-zh.ts';
import { at, type FailureSentences } from './sentence.ts';
import { STORE_ZH } from './store-sentences-zh.ts';

/** Lists the restorable revisions if the error has them, and points to the command `list`. */
const restorableRangesHint = ({ ranges }: FailureFacts, say: Surface): string =>
  ranges === undefined || ranges === ''
    ? `用 ${say.command('list')} 查看可恢复的范围。`
    : `可恢复的 revision：${ranges}；详见 ${say.command('list')}。`;

const HOST_FILE_PROBLEMS: Readonly<Record<string, string>> = {
  missing: '不存在',
  rights: '当前用户无权读取',
  kind: '不是普通文件',
  size: '过大或过多',
  changing: '一直在变化',
};

// In these tables, `what` and `remedy` may be built from the error's facts. `at` appends a key or path, if the error has one.

/** Failures to find something restorable in a repository. */
const REPOSITORY = {
  REVISION_NOT_RESTORABLE: {
    what: ({ revision, below, above, gapFirst, gapLast }) =>
      [
        revision === undefined ? '该 revision 无法恢复' : `revision ${revision} 无法恢复`,
        ...(gapFirst === undefined ? [] : [`它位于缺口中（${plainRangeZh(gapFirst, gapLast ?? '最新')} 没有备份）`]),
        ...(below === undefined ? [] : [`之前最近可恢复的是 ${below}`]),
        ...(above === undefined ? [] : [`之后最近可恢复的是 ${above}`]),
      ].join('；'),
    why: '没有任何备份链覆盖该 revision。',
    remedy: (facts, say) => {
      const { heldBy, timelines } = facts;
      if (heldBy !== undefined) {
        return `${restorableRangesHint(facts, say)}时间线 ${heldBy} 有该 revision：--timeline ${heldBy}。`;
      }
      return `${restorableRangesHint(facts, say)}${timelines === 1 ? '' : '恢复之前的 revision 属于较早的时间线，请用 --timeline 指定。'}`;
    },
  },
  TIME_NOT_RESTORABLE: {
    what: ({ time, beginsAt }) =>
      (beginsAt === undefined ? '' : `备份始于 ${beginsAt}，`) +
      (time === undefined ? '该时间无法恢复' : `无法恢复到 ${time} 时的状态`),
    why: '备份中没有该时间点的可恢复状态。',
    remedy: restorableRangesHint,
  },
  TIME_UNCERTAIN: {
    what: '该时间的状态未知',
    why: '无法从备份得知 etcd 在所请求的时间处于哪个 revision。',
    remedy: '请用 --revision 选择 revision，或用 --allow-older 接受该时间之前最后一个已知状态；未做任何更改。',
  },
  NEWEST_NOT_RESTORABLE: {
    what: ({ revision, timeline, capturedTo, laterTimeline, gapFirst, gapLast, key }) =>
      [
        revision === undefined ? '无法恢复到最新的备份' : `最新只能恢复到时间线 ${timeline} 的 revision ${revision}`,
        ...(capturedTo === undefined
          ? []
          : [`但备份已到${laterTimeline === undefined ? '' : `时间线 ${laterTimeline} 的`} ${capturedTo}`]),
        ...(gapFirst === undefined
          ? []
          : [gapLast === undefined ? `${gapFirst} 起缺失` : `${plainRangeZh(gapFirst, gapLast)} 缺失`]),
        ...(key === undefined ? [] : [`不可用的对象${at(key)}`]),
      ].join('；'),
    why: '较新的备份无法恢复：中间的对象缺失或损坏。',
    remedy: ({ revision, timeline }) =>
      `找回缺失的对象（仓库副本，或 bucket 中的旧版本）；或明确接受较旧的状态：${revision === undefined ? '' : `--revision ${revision} --timeline ${timeline}，或 `}--allow-older。`,
  },
  LOSS_OPEN: {
    what: '最新的备份是数据丢失之后的状态',
    why: 'etcd 丢失数据后重新启动并已被备份，因此最新的备份中没有这些数据。',
    remedy: '请用 --timeline 选择丢失之前或之后的状态。若属有意清空，可用 `unpin` 结束此状态。',
  },
  NO_BACKUP: {
    what: ({ cluster, timeline, damaged, incomplete, key }) =>
      [
        `集群${cluster === undefined ? '' : ` ${cluster} `}${timeline === undefined ? '' : `的时间线 ${timeline} `}没有完整的全量备份`,
        ...(damaged === undefined || damaged === 0 ? [] : [`已损坏 ${damaged} 个${at(key)}`]),
        ...(incomplete === undefined || incomplete === 0 ? [] : [`不完整 ${incomplete} 个${at(key)}`]),
      ].join('；'),
    why: '仓库中没有可用的全量备份。',
    remedy: ({ nearest, names, damaged, incomplete }, say) => {
      if (nearest !== undefined) return `是否想写 --cluster-name ${nearest}？请检查 --bucket 与 --cluster-name。`;
      if ((damaged ?? 0) !== 0 || (incomplete ?? 0) !== 0) {
        return `趁集群还在，执行 ${say.command('snapshot', '--once', '--like-daemon')} 重新备份，或找回这些文件的完好副本；${say.command('list')} 会列出它们。`;
      }
      const known = names === undefined || names === '' ? '' : `该目录下有：${names}。`;
      return `请检查 --bucket 与 --cluster-name；若从未备份过，请先运行 \`etcd-ops snapshot\`。${known}`;
    },
  },
  HOST_FILES_MISSING: {
    what: ({ host, hosts }) =>
      `备份中没有主机${host === undefined ? '' : ` ${host} `}的文件${hosts === undefined || hosts === '' ? '' : `，只有：${hosts}`}`,
    why: '该时间点之前的全量备份旁没有该主机的文件。',
    remedy: ({ hosts }, say) =>
      hosts === undefined || hosts === ''
        ? `请用 \`snapshot --with-files\` 备份；${say.command('list')} 显示已有的文件。`
        : '用 --files-host 指定其中一台。',
  },
  LIMIT_EXCEEDED: {
    what: ({ key, path }) => `超出大小上限${at(key, path)}`,
    why: '内容超过了保护内存的上限。',
    remedy: '若大小确实正确，请调高提示中的上限。',
  },
  PLANS_BUSY: {
    what: () => '暂时没有足够的内存来制定计划',
    why: '其他请求正占用服务为计划和删除记录保留的内存。',
    remedy: '请一分钟后重试，或选择更少的 key。',
  },
} satisfies Partial<Record<ErrorCode, FailureSentences>>;

const IN_USE: FailureSentences = {
  what: ({ cluster, host, clusterId }) =>
    cluster === undefined
      ? '仓库正被另一个守护进程使用'
      : `仓库 ${cluster} 正被 ${host} 上的守护进程使用，它备份的是集群 ${clusterId}`,
  why: '另一个守护进程正以同一名称备份它的集群，两者可能不是同一个集群。',
  remedy: ({ minutes }) =>
    `若是另一个集群，请用 --cluster-name 指定单独的名称；若是同一集群，请在那个守护进程上传下一个增量备份后重试。${minutes === undefined ? '' : `若那个守护进程已停止运行，其租约最迟在 ${minutes} 分钟后到期。`}`,
};

/** Failures that concern the state of the backups, or the target of a restore or a mirror. */
const TARGET = {
  REPOSITORY_IN_USE: IN_USE,
  REPOSITORY_GONE: {
    what: () => '存储中的备份已消失',
    why: '本地存储的目录中已没有任何备份，例如其磁盘不再挂载。',
    remedy:
      '请重新挂载磁盘，在此之前新的变更会保留在本机，等待上传。若备份已无法找回，请带上守护进程的参数执行 `etcd-ops snapshot --once` 重新开始；多集群部署则发送 NATS 请求 `etcdops.snapshot`。若有异地副本，请先把它复制回来：docs/zh/operations/copies.md#when-the-first-store-is-lost。',
  },
  CRITICAL_PROBLEM: {
    what: () => '存在严重问题',
    why: '备份不是最新的或无法恢复、etcd 无法工作，或数据已丢失。',
    remedy: '请按命令列出的第一个问题处理。',
  },
  DELETION_ALARM: {
    what: () => '有删除触发了告警',
    why: '该告警尚未确认。删除前的状态仍被固定，不会被自动清理。',
    remedy:
      '若属误删，请用 `etcd-ops undelete --deletion` 撤销；之后用 `etcd-ops unpin` 解除固定，此前的状态便不再受保护，可被清理。',
  },
  NOTIFICATION_REFUSED: {
    what: () => '接收方未接受通知',
    why: '接收方没有响应，或拒绝了这条消息。',
    remedy: '请检查其地址、格式和密钥。',
  },
  KEYS_LOST: {
    what: () => '大部分 key 突然消失，或 endpoints 已属于另一个集群',
    why: '新的全量备份比前一个少了一半以上的 key，或集群 ID 已改变。',
    remedy:
      '若非本意，请恢复到之前的状态（它已被固定，不会被删除）；若是有意为之，请用 `etcd-ops unpin` 取消对旧状态的固定。',
  },
  BACKUP_OF_OTHERS: {
    what: ({ path }) => `最新的备份属于另一个集群${at(path)}`,
    why: '另一个守护进程以同一名称备份了它的集群。',
    remedy: '请用 --timeline 指定本集群的时间线，或加上 --allow-other-cluster；未改动任何内容。',
  },
  TARGET_OCCUPIED: {
    what: ({ path }) => `目标目录不可用，其中已有数据${at(path)}`,
    why: '目标目录已有内容；etcd-ops 绝不覆盖数据。',
    remedy: '请换一个目录，或先把旧目录移走。',
  },
  TARGET_REFUSED: {
    what: ({ path }) => `不允许恢复到该目录${at(path)}`,
    why: '目标不在允许写入的范围内。',
    remedy: '请使用已配置的恢复目录之下的路径。',
  },
  MIRROR_RANGE_OCCUPIED: {
    what: ({ key }) => `目标 etcd 中该镜像的范围已被占用${at(key)}`,
    why: '镜像要写入的 key 范围内已有其他数据，或属于另一个镜像。',
    remedy: '请用 --to-prefix 指定单独的前缀；或用 --replace 使该范围与源一致，源中没有的 key 会被删除。',
  },
  MIRROR_ONTO_SOURCE: {
    what: ({ key }) => `目标 etcd 可能就是源集群本身${at(key)}`,
    why: '镜像到源集群本身会删除其后写入的 key，或反复复制自己的副本。',
    remedy:
      '请检查 --to-endpoints。若目标确为另一个集群（例如由这些备份恢复而来），首次运行镜像时请加上 --other-cluster。',
  },
  MIRROR_RANGE_CHANGED: {
    what: ({ key }) => `其他客户端写入了镜像的 key，镜像已停止${at(key)}`,
    why: '镜像发现了不属于自己的写入；为避免丢失该写入，镜像已停止。',
    remedy:
      '请先停止该客户端，再用 --replace 运行镜像，使该范围重新与源一致；加上 --foreign-writes overwrite 后，镜像会自动覆盖其他客户端写入的任何内容。',
  },
  MIRROR_PROMOTED: {
    what: ({ name }) => `镜像 ${name ?? ''} 已提升为独立集群`,
    why: '目标已交给其客户端使用，镜像不再写入。',
    remedy:
      '无需任何操作。若要重新镜像，请执行 `etcd-ops mirror resume --replace`，这会丢弃提升之后写入目标集群的全部内容。',
  },
  MEMBER_ALONE: {
    what: ({ path }) => `不能单独恢复该成员${at(path)}`,
    why: '单独恢复的成员会与其他成员不一致：它缺少其他成员已达成一致的写入，或起点不同。',
    remedy:
      '若该成员是首次启动，请为 ensure 加上 --initial-cluster-state=existing；若其他成员的数据还在，请用 `etcdctl member remove` 与 `member add` 替换该成员；若全部丢失，请为每个成员加上 --all-members-lost。',
  },
  DATA_DIR_FOREIGN: {
    what: ({ path }) => `该目录不是本集群的数据${at(path)}`,
    why: '目录中的集群 ID 与备份不符，或该目录不是 etcd 数据目录。',
    remedy: '请检查 --data-dir、--bucket 与 --cluster-name；未改动任何内容。',
  },
  DATA_DIR_IN_USE: {
    what: ({ path }) => `数据目录正在被 etcd 使用${at(path)}`,
    why: '有 etcd 或另一个恢复正在使用该数据目录。',
    remedy: '请先停止该 etcd；未改动任何内容。',
  },
  DATA_DIR_BROKEN: {
    what: ({ path }) => `数据目录已损坏${at(path)}`,
    why: 'etcd 无法从该目录启动，或启动后会丢失数据。',
    remedy: '请执行 `etcd-ops ensure --yes`：它会先移走该目录，再从备份恢复。',
  },
} satisfies Partial<Record<ErrorCode, FailureSentences>>;

/** Failures of etcd-ops itself and its environment: usage, NATS, keys, hosts and disks. */
const GENERAL = {
  USAGE: { what: '用法错误', why: '命令行或配置有误。', remedy: '请更正所指的参数；--help-all 列出全部参数。' },
  CONFIG_INVALID: { what: '配置无效', why: '某个配置值缺失、未知或超出范围。', remedy: '请更正所指的设置。' },
  BACKUP_STALE: {
    what: '备份或其验证过旧',
    why: '最新的备份或验证超出了允许的时长。',
    remedy: (_, say) => `请查看 ${say.command('status')}；若未运行，请启动 \`etcd-ops snapshot\`。`,
  },
  NOTHING_TO_DO: { what: '无事可做', why: '没有需要做的工作。', remedy: '无需任何操作。' },
  CLUSTER_SPEC_CHANGED: {
    what: '集群配置已被修改',
    why: '该集群的配置在此期间已被修改。',
    remedy: '请用 `etcd-ops cluster show` 查看后重新编辑。',
  },
  REQUEST_EXPIRED: {
    what: () => '请求已过期',
    why: '在截止时间之前没有任何进程开始执行该请求。',
    remedy: '请启动该 pool 的 restorer（ETCD_OPS_RESTORE_POOL），然后重新请求。',
  },
  BUS_UNREACHABLE: {
    what: ({ path }) => (path === undefined ? '无法连接 NATS' : `该状态目录上没有运行守护进程${at(path)}`),
    why: '没有连上守护进程的 NATS。',
    remedy: ({ path }) =>
      path === undefined
        ? '请检查地址、凭证以及 nats-server 是否在运行。'
        : '请启动 `etcd-ops snapshot`，或用 --state-dir 指定它的状态目录。',
  },
  BUS_FENCED: {
    what: '该集群的事件流中出现了另一个进程写入的消息',
    why: '有两个进程同时写入该事件流。',
    remedy: '若反复出现，请检查是否只配置了一个 owner。',
  },
  BUS_MESSAGE_INVALID: {
    what: '收到的消息不符合格式',
    why: '消息与其定义不符。',
    remedy: '请检查所有服务的版本是否兼容。',
  },
  BUS_VERSION_UNKNOWN: {
    what: 'NATS 中的内容由更新版本的 etcd-ops 写入',
    why: '更新版本的 etcd-ops 写入了本版本无法读取的内容。',
    remedy: '请同时升级该服务或命令；升级之前会跳过无法读取的内容，其余照常处理。',
  },
  BUS_FAILED: { what: 'JetStream 出错', why: 'JetStream 拒绝了请求或发生故障。', remedy: '请查看服务器的信息。' },
  NATS_SECRETS_FAILED: {
    what: ({ place }) => `无法读取或创建 ${place ?? 'NATS 用户的 Secret'}`,
    why: '无法连接 Kubernetes API 服务器，或它拒绝了对 NATS 用户 Secret 的请求。',
    remedy: '请确认命名空间存在，且当前用户有权对该 Secret 执行 get、create 和 patch。',
  },
  PROOF_FAILED: {
    what: ({ step }) => (step === undefined ? '验证失败：应当一致的数据不一致' : '恢复测试未通过'),
    why: '两份应当相同的内容不一致，或恢复测试未通过。',
    remedy: ({ step }) =>
      step === undefined ? '不要依赖所指的对象；请重新做全量备份并检查集群。' : '处理方法见上面的各条结果。',
  },
  IDENTITY_MISSING: {
    what: ({ key }) => `没有可用于解密的密钥${at(key)}`,
    why: '备份已加密，而提供的密钥均无法解密。',
    remedy: '请提供加密时对应的密钥（identity）文件。',
  },
  RECIPIENTS_UNKNOWN: {
    what: () => '无法确定加密备份所用的公钥',
    why: '没有给出公钥，也无法从仓库得知其公钥。',
    remedy:
      '请用 --encryption-recipients 给出公钥，多集群部署中则设置 `encryption`。若不需要加密，请使用 --no-encrypt，多集群部署中则设置 `encrypt: false`。',
  },
  SECRET_UNREADABLE: {
    what: () => '无法读取集群引用的 Kubernetes Secret',
    why: '该 Secret 不存在、无权读取，或 API server 没有响应。',
    remedy: () => '对 EtcdBackup 及其 EtcdStore 执行 `kubectl describe`，可以看到缺少哪个 Secret。',
  },
  IDENTITY_COMMAND_FAILED: {
    what: ({ program }) => `--identity-command 指定的程序执行失败${at(program)}`,
    why: '该程序没有给出密钥，因此无法解密备份。',
    remedy: '请以同一用户手动运行该程序，检查其登录状态、对密钥的权限以及网络。',
  },
  HOST_UNREACHABLE: {
    what: () => '无法访问主机',
    why: 'ssh 未能连上主机，或连接已中断。',
    remedy: '请确认可以用 `ssh` 登录该主机，然后重新执行同一命令。',
  },
  HOST_FAILED: {
    what: () => '主机上的步骤失败',
    why: '主机缺少所需的条件，或某个步骤在其上失败。',
    remedy: '请在该主机上解决问题，然后重新执行同一命令。',
  },
  HOST_UNSUPPORTED: {
    what: () => '不支持该主机运行 etcd 的方式',
    why: '通过 ssh 只能恢复以静态 Pod 或 systemd unit 运行的 etcd。',
    remedy: '请按 docs/operations/distributions.md 操作；未改动任何内容。',
  },
  RECOVERY_RUNNING: {
    what: () => '另一次恢复尚未结束',
    why: '这些主机上的另一次恢复尚未结束。',
    remedy: '请等待其结束。连接中断的命令所持有的锁会在两分钟内释放。',
  },
  BINARY_MISSING: {
    what: ({ program }) => `缺少所需的程序${at(program)}`,
    why: '找不到该程序。',
    remedy: '请安装它，或把它放到 PATH 中。',
  },
  STATE_DIR_LOCKED: {
    what: ({ path }) => `状态目录正被另一个守护进程使用${at(path)}`,
    why: '同一状态目录上已有守护进程。',
    remedy:
      '若是另一个集群，请为它指定单独的 --cluster-name：只换 --state-dir 会让两个集群共用一个仓库。若是同一集群，一个守护进程就够了。',
  },
  FENCE_UNREADABLE: {
    what: ({ path, ownHost }) =>
      `${ownHost === undefined ? '本机' : `主机 ${ownHost} `}已暂停写入仓库，因为无法读取隔离文件${at(path)}`,
    why: '无法读取状态目录中的隔离文件，因此无法确定本机是否可以写入仓库。',
    remedy: '请检查该文件及其目录的权限、磁盘，以及打开文件数的上限。已捕获的变更会保留。',
  },
  BACKUP_RUNNING: {
    what: ({ path }) => `另一个 \`snapshot --once\` 正在运行${at(path)}`,
    why: '它正在备份同一个集群。',
    remedy: '请等待它结束；它生成的全量备份与本次相同。',
  },
  DISK_FAILED: {
    what: ({ path }) => `本地磁盘操作失败${at(path)}`,
    why: '本地磁盘拒绝了操作或发生故障。',
    remedy: '请检查剩余空间、权限以及磁盘是否正常。',
  },
  HOST_FILES_REFUSED: {
    what: ({ path, problem }) => `无法备份主机文件${at(path)}：${HOST_FILE_PROBLEMS[String(problem)] ?? '无法读取'}`,
    why: '--with-files 中的文件必须存在、可读、读取期间不再变化，并且是普通文件、目录或符号链接：单个不超过 16 MiB，总共不超过 32 MiB 和 10000 个。',
    remedy:
      '请修改 --with-files，只指定证书、密钥、配置和清单，或用 --files-exclude 排除该文件；必要时以 root 运行。etcd 的备份不受影响。',
  },
  SPOOL_FULL: {
    what: ({ path }) => `快照暂存目录空间不足${at(path)}`,
    why: '快照上传前需先写入本地磁盘，但磁盘空间不足。',
    remedy: '请释放该磁盘的空间，或将 ETCD_OPS_SPOOL_DIR 设为更大磁盘上的目录。',
  },
  MEMORY_FULL: {
    what: '内存不足',
    why: '该任务会超出服务容器的内存上限。',
    remedy: '请调大该上限。',
  },
  SPOOL_DAMAGED: {
    what: ({ path }) => `暂存的快照文件已损坏${at(path)}`,
    why: '待上传的快照与写入本地磁盘时的内容不一致。',
    remedy: '没有上传任何内容；请检查本机的磁盘和内存。',
  },
  STOP_TIMED_OUT: {
    what: '未能在规定时间内停止',
    why: '停止的时限已到，仍有服务在等待，多半是在等存储、NATS 或 etcd。',
    remedy: (_, say) => `请重新启动；已保存的备份不受影响。${say.command('check')} 可检查 etcd 与存储。`,
  },
  CANCELLED: { what: '操作已取消', why: '操作被取消。', remedy: '若非本意，请重新运行。' },
} satisfies Partial<Record<ErrorCode, FailureSentences>>;

/** The Chinese descriptions of all error codes. The type makes the build fail if a new code has none. */
export const FAILURES_ZH: Readonly<Record<ErrorCode, FailureSentences>> = {
  ...DAMAGED_ZH,
  ...REPOSITORY,
  ...STORE_ZH,
  ...TARGET,
  ...ETCD_ZH,
  ...GENERAL,
};
