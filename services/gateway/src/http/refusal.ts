import { isEtcdOpsError, type ErrorCode } from '@etcd-ops/core';
import type { FailureTexts } from '@etcd-ops/texts/failures';
import { memoryRemedy } from '@etcd-ops/undo/undelete';
import type { Right } from '@etcd-ops/http-api';
import { ACCESS_REFUSALS } from './access-refusals.ts';
import { USER_REFUSALS } from './user-refusals.ts';

interface RefusalFacts extends FailureTexts {
  status: number;
}

/** The errors of the HTTP server itself. All other errors use the codes of the command line. */
const REFUSALS = {
  ...ACCESS_REFUSALS,
  ...USER_REFUSALS,
  LINK_NEEDED: {
    status: 401,
    message: { en: 'This browser has no access yet', zh: '此浏览器尚无访问权限' },
    why: {
      en: 'Each link to the console can be used only once. A browser also loses its access when the console restarts.',
      zh: '每个链接只能使用一次；控制台重启后，此前获得的访问权限即失效。',
    },
    remedy: {
      en: 'Open the link that the console printed when it started. To get a new link, press Enter in the terminal of `etcd-ops ui`, or start `etcd-ops ui` on the host of the daemon.',
      zh: '请打开启动时打印的链接。如需新链接，可在运行 `etcd-ops ui` 的终端按回车键，或在守护进程旁另行启动 `etcd-ops ui`。',
    },
  },
  OTHER_PAGE: {
    status: 403,
    message: { en: 'This request does not come from the console', zh: '该请求并非来自控制台' },
    why: {
      en: 'A web page other than the console sent the request, or the URL uses a host name other than 127.0.0.1 or localhost.',
      zh: '请求由其他页面发出，或未使用 127.0.0.1 或 localhost 访问本机。',
    },
    remedy: {
      en: 'Paste the link that `etcd-ops ui` printed into the address bar.',
      zh: '请将 `etcd-ops ui` 输出的链接粘贴到地址栏。',
    },
  },
  TOO_MANY_STREAMS: {
    status: 429,
    message: { en: 'Too many live views are open', zh: '打开的实时视图过多' },
    why: {
      en: 'Each signed-in browser can watch etcd for changes in only a limited number of tabs.',
      zh: '每个已登录的浏览器只能在有限数量的标签页中监听 etcd 的变更。',
    },
    remedy: {
      en: 'Close other tabs of the console, then reload this page.',
      zh: '请关闭控制台的其他标签页，然后刷新本页。',
    },
  },
  NOT_FOUND: {
    status: 404,
    message: { en: 'There is nothing at this address', zh: '该地址没有内容' },
    why: { en: 'No page or API route has this path.', zh: '没有对应的页面或 API。' },
    remedy: { en: 'See /api/v1/openapi.json for the API routes.', zh: 'API 列表见 /api/v1/openapi.json。' },
  },
  CLUSTER_NOT_REACHED: {
    status: 404,
    message: { en: 'This console has no connection to the running cluster', zh: '此控制台无法访问运行中的集群' },
    why: {
      en: 'The console can read the backups of this cluster, but cannot connect to its running etcd.',
      zh: '它只能读取该集群的备份。',
    },
    remedy: {
      en: 'To undelete keys, run `etcd-ops undelete`. To see the running cluster here, start `etcd-ops ui` with --endpoints, and add --cluster-name if the store holds the backups of several clusters. To change keys, also add --allow-writes.',
      zh: '找回 key 请运行 `etcd-ops undelete`。如需在此查看运行中的集群，请在启动 `etcd-ops ui` 时指定 --endpoints（有多个集群时另加 --cluster-name）；如需修改，另加 --allow-writes。',
    },
  },
  WRITER_MISSING: {
    status: 404,
    message: {
      en: 'This console can read the backups of this cluster, but cannot connect to its running etcd',
      zh: '此控制台只能访问该集群的备份',
    },
    why: {
      en: 'In a fleet (a multi-cluster installation), an admin must enable access to the running clusters before the console can read or change them.',
      zh: '多集群控制台仅在获得授权后才能读取和修改运行中的集群。',
    },
    remedy: {
      en: 'To undelete keys, run `etcd-ops undelete`. To undelete keys in the console, two settings are needed. On the `gateway` service, set ETCD_OPS_GATEWAY_WRITER_NKEY_FILE to the key file of the NATS user `gateway-writer`. On the restorer service, set ETCD_OPS_UNDELETE_AUTH_DIR to a directory with etcd credentials. If the key file is already set, the log of the `gateway` service shows why NATS rejects that user.',
      zh: '找回 key 请运行 `etcd-ops undelete`。如需在此操作，请为服务 `gateway` 配置 NATS 用户 `gateway-writer`（ETCD_OPS_GATEWAY_WRITER_NKEY_FILE），并为 restorer 提供 etcd 凭据（ETCD_OPS_UNDELETE_AUTH_DIR）。若已配置该用户，请在其日志中查看 NATS 拒绝的原因。',
    },
  },
  NO_CREDENTIAL: {
    status: 404,
    message: {
      en: 'The restorer service, which connects to etcd for the console, has no credentials for this running cluster',
      zh: 'restorer 没有该运行中集群的凭据',
    },
    why: {
      en: 'The restorer service reads the credentials of each cluster from a subdirectory of ETCD_OPS_UNDELETE_AUTH_DIR. It found no usable credentials there for this cluster.',
      zh: 'restorer 从 ETCD_OPS_UNDELETE_AUTH_DIR 的子目录读取各集群的凭据，但没有在其中找到该集群的可用凭据。',
    },
    remedy: {
      en: 'In the directory that ETCD_OPS_UNDELETE_AUTH_DIR names, create a subdirectory with the name of the cluster. Put the etcd addresses into a file named `endpoints` in that subdirectory. Add those of these files that etcd needs: `username`, `password`, `ca.crt`, `tls.crt` and `tls.key`.',
      zh: '请在其中以集群名创建目录，放入 `endpoints`，以及 etcd 需要的 `username`、`password`、`ca.crt`、`tls.crt` 和 `tls.key`。',
    },
  },
  FILE_OF_RESTORER: {
    status: 404,
    message: { en: 'The console of a fleet cannot write snapshot files', zh: '多集群控制台不生成快照文件' },
    why: {
      en: 'In a fleet (a multi-cluster installation), the restorer service writes snapshot files. It saves them on its own host.',
      zh: '快照文件由 restorer 写入其自己的目录。',
    },
    remedy: {
      en: 'Choose a snapshot file on the restore page (POST /api/v1/clusters/{cluster}/restores), or run `etcd-ops restore --to-file`.',
      zh: '请在恢复页面选择快照文件（POST /api/v1/clusters/{cluster}/restores），或运行 `etcd-ops restore --to-file`。',
    },
  },
  WRITES_OFF: {
    status: 403,
    message: { en: 'This console cannot write to the cluster', zh: '此控制台不能写入集群' },
    why: { en: 'The console was started without permission to write to etcd.', zh: '启动时未允许写入。' },
    remedy: {
      en: 'Start `etcd-ops ui` with --allow-writes or --write-username. If you start the console with `up --ui` or `snapshot --ui`, you can use either of these flags, or --write-clusters.',
      zh: '启动 `etcd-ops ui` 时加上 --allow-writes 或 --write-username。`up --ui` 和 `snapshot --ui` 接受同样的参数，以及 --write-clusters。',
    },
  },
  KEY_OWNED: {
    status: 409,
    message: { en: 'The Kubernetes API server manages this key', zh: '此 key 由 Kubernetes API server 管理' },
    why: {
      en: 'The API server caches, validates and encodes its objects, so writing directly to etcd can corrupt them.',
      zh: 'API server 会缓存、校验并编码其对象；绕过它写入可能损坏对象。',
    },
    remedy: { en: 'Change the object with kubectl.', zh: '请用 kubectl 修改该对象。' },
  },
  PLAN_OUTDATED: {
    status: 409,
    message: {
      en: 'The cluster has changed since the plan was made; nothing was written',
      zh: '制定计划后集群已发生变化；未写入任何内容',
    },
    why: {
      en: 'Another client changed some of the selected keys after you previewed the change, or their Kubernetes namespace is still being deleted.',
      zh: '其他客户端修改了其中的 key，或其命名空间仍在删除中。',
    },
    remedy: { en: 'Review the updated list of changes, and confirm it.', zh: '请查看新的计划并重新确认。' },
  },
  LEASE_CHANGED: {
    status: 409,
    message: {
      en: 'The number of keys attached to the lease has changed; nothing was deleted',
      zh: '租约的 key 数量已变化；未删除任何内容',
    },
    why: {
      en: 'Keys were attached to the lease or detached from it after this page was loaded.',
      zh: '显示之后，有 key 加入或离开了该租约。',
    },
    remedy: {
      en: 'Review the keys that are now attached to the lease, and then revoke the lease again.',
      zh: '请查看其 key，然后重新撤销。',
    },
  },
  LEASE_ENDED: {
    status: 409,
    message: { en: 'The lease does not exist; nothing was written', zh: '该租约不存在；未写入任何内容' },
    why: {
      en: 'The lease has expired or was revoked, or its ID is wrong.',
      zh: '租约已到期或已被撤销，或者租约 ID 有误。',
    },
    remedy: { en: 'Write the key with another lease, or without one.', zh: '请改用其他租约写入该 key，或不使用租约。' },
  },
  PLAN_TOO_LARGE: {
    status: 422,
    message: {
      en: 'The selected keys are too many or too large for one plan',
      zh: '所选 key 过多或过大，无法放入一个计划',
    },
    why: {
      en: 'To work out which keys to write, the server must hold all selected keys in memory. They need more than its memory limit allows.',
      zh: '计划需将其全部放入内存，而这超出了服务的内存上限。',
    },
    remedy: {
      en: 'Select fewer keys, for example one namespace or a longer prefix. Alternatively, run `etcd-ops undelete` without --nats on a machine that can read the backups directly.',
      zh: '请选择一个命名空间或更长的前缀，或在能直接读取备份的机器上运行 `etcd-ops undelete`（不加 --nats）。',
    },
  },
  PLANS_BUSY: {
    status: 503,
    message: { en: 'There is not enough memory to plan this request right now', zh: '暂时没有足够的内存来制定此计划' },
    why: {
      en: 'Other requests are currently using the memory that the server has for undeletes and rollbacks.',
      zh: '其他请求正占用服务可用于找回与回滚的内存。',
    },
    remedy: { en: 'Try again in a minute, or select fewer keys.', zh: '请一分钟后重试，或选择更少的 key。' },
  },
  SNAPSHOT_GONE: {
    status: 404,
    message: { en: 'The snapshot file no longer exists', zh: '快照文件已不存在' },
    why: {
      en: 'The console deletes a snapshot file after an hour, or sooner if newer snapshot files are requested.',
      zh: '控制台仅保留最近的快照文件，最长一小时。',
    },
    remedy: { en: 'Request the snapshot file again.', zh: '请重新生成该文件。' },
  },
  FAULT: {
    status: 500,
    message: { en: 'The request failed', zh: '请求失败' },
    why: { en: 'This is a bug in etcd-ops.', zh: '这是 etcd-ops 的程序错误。' },
    remedy: {
      en: 'The cause of the error is shown in the terminal of `etcd-ops ui`. Please report the bug.',
      zh: '原因显示在运行 `etcd-ops ui` 的终端中，请报告该问题。',
    },
  },
} as const satisfies Record<string, RefusalFacts>;

export type RefusalCode = keyof typeof REFUSALS;

export function isRefusalCode(word: string): word is RefusalCode {
  return Object.hasOwn(REFUSALS, word);
}

/** An error of the gateway itself. Its code selects the HTTP status and the texts. */
export class HttpProblem extends Error {
  readonly code: RefusalCode;
  /** The permission that the session is missing. */
  readonly needs: Right | undefined;
  /** Replaces the usual remedy of the code. */
  remedy: RefusalFacts['remedy'] | undefined;

  constructor(code: RefusalCode, needs?: Right) {
    super(REFUSALS[code].message.en);
    this.code = code;
    this.needs = needs;
  }

  get facts(): RefusalFacts {
    return { ...REFUSALS[this.code], ...(this.remedy && { remedy: this.remedy }) };
  }
}

/**
 * Returns a `catch` handler that replaces the error `errorCode` with the HTTP problem `code`. Use it for errors whose message is written
 * for the command line and does not suit the console.
 */
export function refuseFor(errorCode: ErrorCode, code: RefusalCode): (error: unknown) => never {
  return (error) => {
    if (!isEtcdOpsError(error, errorCode)) throw error;
    const problem = new HttpProblem(code);
    problem.remedy = memoryRemedy(error.facts);
    throw problem;
  };
}
