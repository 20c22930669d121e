import type { ErrorCode } from '@etcd-ops/core';
import { at, type FailureSentences, type Sentence } from './sentence.ts';

const remote = (what: string, why: string, remedy: Sentence): FailureSentences => ({
  what: ({ endpoint }) => `${what}${at(endpoint)}`,
  why,
  remedy,
});

/** Chinese descriptions of the error codes for failures of etcd. */
export const ETCD_ZH = {
  ETCD_UNREACHABLE: remote('无法连接 etcd', '没有建立到 etcd 的连接。', '请检查 endpoints、网络以及 etcd 是否在运行。'),
  ETCD_TLS: {
    what: ({ endpoint, path }) =>
      endpoint === undefined ? `TLS 文件不可用${at(path)}` : `与 etcd 的 TLS 握手失败${at(endpoint)}`,
    why: '证书、CA、私钥或协议（http/https）不匹配。',
    remedy: '请检查 --cacert、--cert、--key、endpoint 的协议，以及证书中的主机名。',
  },
  ETCD_AUTH: {
    what: ({ user, endpoint }) =>
      user === undefined ? `etcd 要求登录${at(endpoint)}` : `etcd 拒绝了用户 ${user}${at(endpoint)}`,
    why: '用户名、密码不正确，或权限不足。',
    remedy: '全量备份需要 root 角色；捕获变更需要整个键空间的读权限。',
  },
  ETCD_COMPACTED: remote(
    '所需的 revision 已被 etcd 压缩',
    'etcd 已压缩该 revision。',
    '请选择更新的 revision。备份无需修复，因为后续备份以下一个全量备份为基础。',
  ),
  ETCD_NO_LEADER: remote(
    '集群没有 leader',
    '集群失去了法定人数（quorum）。',
    '请恢复法定人数：启动已停止的成员，或按 docs/zh/operations/quorum-lost.md 操作。',
  ),
  ETCD_NO_LOGIN: remote(
    '无法登录 etcd',
    '集群没有法定人数（quorum）时，etcd 不校验密码。',
    '请恢复法定人数。若要先做最后一次备份：使用 CN 为 root 的客户端证书（--cert 与 --key，不给用户名；etcd 须以 --client-cert-auth 运行），或停止该成员并复制其整个 member/ 目录（WAL 目录若在别处，也一并复制）。',
  ),
  ETCD_LEARNER: remote(
    '该成员是 learner',
    'learner 不提供快照，也不提供一致性读取。',
    '请改用有投票权的成员的 endpoints；`etcdctl member list` 会列出它们。',
  ),
  ETCD_NAMESPACED: remote(
    '该 endpoint 是带 --namespace 的 gRPC 代理',
    '经由它的 watch 只能看到去掉前缀的部分 key，而快照包含完整的 key，两者无法合成正确的备份。',
    '请改用成员自身的客户端 URL，或不带 --namespace 的代理。',
  ),
  ETCD_CORRUPT: remote(
    'etcd 报告数据损坏（CORRUPT）',
    'etcd 发现各成员的数据不一致，并发出了 CORRUPT 告警。',
    (_, say) =>
      `请给出所有成员的 endpoints。用 ${say.command('members', '--hash')} 找出损坏的成员，再用 \`etcd-ops recover member\` 更换它并解除告警。此前的备份仍可恢复。`,
  ),
  ETCD_WRONG_CLUSTER: remote(
    'endpoints 不属于同一个集群',
    '至少一个 endpoint 属于另一个集群，或成员已分裂为多个集群。',
    '请只列出同一个集群的 endpoints。',
  ),
  ETCD_TIMEOUT: remote('etcd 未及时响应', 'etcd 在超时时间内没有响应。', '请检查 etcd 的负载与所设的超时。'),
  ETCD_FAILED: remote('etcd 返回错误', 'etcd 返回了错误。', '请查看 etcd 的错误信息。'),
  SNAPSHOT_INCOMPLETE: remote(
    '快照数据流不完整',
    '快照数据流在末尾哈希之前中断。',
    '没有上传任何内容。若反复出现，请检查该 etcd 成员的日志以及网络。',
  ),
  UNDELETE_INCOMPLETE: remote(
    '未能全部恢复到运行中的集群',
    '部分内容未能写入、已被其他客户端修改，或写入后又被删除。',
    '请重新执行同一命令：它会列出当前的差异。',
  ),
  KUBERNETES_FAILED: remote(
    '无法使用 Kubernetes 的 API server',
    'API server 没有响应，或不接受所给的凭证。',
    '请确认使用同一 kubeconfig 的 `kubectl get namespaces` 能成功，然后重新执行同一命令。',
  ),
  ROLLBACK_INCOMPLETE: remote(
    '未能在运行中的集群上全部回滚',
    '部分内容未能写入、已被其他客户端修改，或尚未删除完毕。',
    '请重新执行同一命令：它会列出当前的差异。',
  ),
  MEMBER_CHANGE_REFUSED: {
    what: ({ endpoint }) => `成员变更被拒绝${at(endpoint)}`,
    why: '该变更可能使集群失去法定人数（quorum），或 etcd 目前不允许。',
    remedy: (_, say) => `请用 ${say.command('members')} 查看，并先让所有成员恢复健康。`,
  },
  DEFRAG_REFUSED: remote(
    '现在不能做碎片整理',
    '碎片整理会让一个成员暂停，因此需要集群健康、磁盘空间充足，且没有正在进行的全量备份。',
    '请先解决详情中的问题，然后重试。',
  ),
  CLUSTER_FORKED: remote(
    '集群的历史与已捕获的历史分叉',
    '集群当前的历史不是已捕获数据的延续。',
    '下一次备份会开始新的时间线；之前的时间线仍可恢复。',
  ),
} satisfies Partial<Record<ErrorCode, FailureSentences>>;
