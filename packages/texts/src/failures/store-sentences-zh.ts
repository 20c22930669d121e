import type { ErrorCode } from '@etcd-ops/core';
import { at, type FailureSentences } from './sentence.ts';

const NEEDS_RIGHTS = '运行 etcd-ops 的用户需要备份目录的读、写和进入权限。';

/** Remedies for a store in a local folder, by the error code of the operating system. */
const LOCAL_REMEDIES: Readonly<Record<string, string>> = {
  ENOSPC: '文件系统已满：请释放空间，或减少保留的备份（max-backups）。',
  EDQUOT: '磁盘配额已用尽：请调高配额，或减少保留的备份（max-backups）。',
  EACCES: NEEDS_RIGHTS,
  EPERM: NEEDS_RIGHTS,
  EROFS: '文件系统是只读的：请重新以可写方式挂载，或在内核日志中查找原因。',
  EIO: '磁盘出现故障：请查看内核日志，并且不要再信任其中的数据。',
  EMFILE: '打开的文件过多：请调高进程的上限（ulimit -n）。',
  ENFILE: '本机打开的文件过多。',
  ENOTDIR: '需要目录的位置上有一个文件：请将其移走。',
  ESTALE: '网络文件系统丢失了该目录：请重新挂载。',
};

/** Chinese descriptions of the error codes for failures of the object store. */
export const STORE_ZH = {
  STORE_NOT_FOUND: {
    what: ({ key }) => `对象不存在${at(key)}`,
    why: '存储中没有该对象。',
    remedy: (_, say) => `请检查 --bucket 与 --cluster-name；${say.command('list')} 会列出已有的备份。`,
  },
  STORE_EXISTS: {
    what: ({ key }) => `同名但内容不同的对象已存在${at(key)}`,
    why: '另一个守护进程或多集群部署正在写入该仓库。',
    remedy: '请为每个集群使用各自的名称。',
  },
  STORE_FAILED: {
    what: ({ key, foreignAnswer }) =>
      foreignAnswer === undefined ? `存储操作失败${at(key)}` : '应答的不是对象存储，而是登录页、网关或其他服务',
    why: '存储拒绝了请求或发生故障。',
    remedy: ({ foreignAnswer, systemError }) =>
      foreignAnswer === undefined
        ? (LOCAL_REMEDIES[systemError ?? ''] ?? '请检查存储是否可达、有权限且未满。')
        : '请检查 --store-endpoint（含端口）、--store-addressing，以及存储之前的代理与登录页。',
  },
  STORE_REFUSED: {
    what: ({ key }) => `存储不接受该请求${at(key)}`,
    why: '存储拒绝了该请求，重试也不会成功。',
    remedy: '请查看存储返回的信息；docs/zh/operations/storage.md 列出了各服务的差异。',
  },
  REMOVAL_INCOMPLETE: {
    what: '无法确认该时间点之前的备份已全部删除',
    why: '部分应删除的数据仍在使用中或受到保护。',
    remedy: '报告列出了仍在使用或受保护的内容。请停止使用这些备份或解除其保护，再重新执行同一命令。',
  },
  STORE_NO_BUCKET: {
    what: 'bucket 不存在',
    why: 'bucket 不存在，或位于其他地域或 endpoint。',
    remedy: '请检查 --bucket、--store-region 与 --store-endpoint；etcd-ops 不会创建 bucket。',
  },
  STORE_DENIED: {
    what: ({ key }) => `没有存储权限${at(key)}`,
    why: '凭证有效，但没有执行该请求的权限。',
    remedy: '请授予 docs/zh/operations/storage.md 所列的权限；对象锁（object lock）会阻止任何用户删除。',
  },
  STORE_CREDENTIALS: {
    what: ({ credentialsFrom }) =>
      `存储凭证不可用${credentialsFrom === undefined ? '' : `（来自 ${credentialsFrom}）`}`,
    why: '没有凭证，或凭证错误、已吊销、已过期。',
    remedy:
      '请检查凭证目录、文件或 profile；文件更新后无需重启。从 Kubernetes Secret 复制的值需要用 `base64 -d` 解码。',
  },
  STORE_TLS: {
    what: '与存储的 TLS 握手失败',
    why: '存储的证书不受信任，或握手失败。',
    remedy: ({ speaks }) =>
      speaks === 'http'
        ? '该存储使用明文 HTTP：请在 --store-endpoint 中写明 http://host:port。'
        : '请用 --store-cacert 指定其 CA，并使用证书中所含的主机名。',
  },
  STORE_CLOCK_SKEW: {
    what: '本机与存储的时钟相差过大',
    why: '时钟相差过大，签名请求被拒绝。',
    remedy: '请校准本机时钟（NTP）。',
  },
  STORE_UNREACHABLE: {
    what: '无法连接存储',
    why: '没有建立到存储的连接，或连接中断。',
    remedy: '请检查 --store-endpoint、网络、代理以及存储是否在运行。',
  },
  STORE_BUSY: {
    what: '存储繁忙',
    why: '存储要求减少请求，或暂时不可用。',
    remedy: '若反复出现，请降低 --upload-bandwidth 或减少每个 bucket 的集群数。',
  },
  STORE_UNSAFE: {
    what: '存储不适合保存备份',
    why: '存储或其设置可能自行丢失或改变备份。',
    remedy: '请修改所指出的设置，或更换存储。',
  },
  STORE_KEY_INVALID: {
    what: ({ key }) => `对象名无效${at(key)}`,
    why: '对象名含有不允许的字符或过长。',
    remedy: '只使用字母、数字、点、横线、下划线和 =。',
  },
} satisfies Partial<Record<ErrorCode, FailureSentences>>;
