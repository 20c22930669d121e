import { describeError, EtcdOpsError } from '../../base/errors.ts';

/** A library that throws while it loads stays half initialised. Loading it again would hide the cause behind an unrelated error. */
const failures = new Map<string, unknown>();

/** Loads the SDK with this npm name. After a failure, every later call reports the same cause. */
export async function loadSdk<Sdk>(name: string, load: () => Sdk | Promise<Sdk>): Promise<Sdk> {
  if (failures.has(name)) throw loadFailure(name, failures.get(name));
  try {
    return await load();
  } catch (cause) {
    // A file that could not be read has not run, and may be readable later, for example after a shortage of file descriptors.
    if (!(cause instanceof Error && 'path' in cause)) failures.set(name, cause);
    throw loadFailure(name, cause);
  }
}

/** Gives the failure of an SDK an error code, because only errors with a code are reported as problems of the store. */
export function loadFailure(name: string, cause: unknown): EtcdOpsError {
  if (cause instanceof EtcdOpsError) return cause;
  const detail = describeError(cause);
  // This system call fails if a systemd unit forbids AF_NETLINK.
  const needsNetlink = cause instanceof Error && 'syscall' in cause && cause.syscall === 'uv_interface_addresses';
  return new EtcdOpsError('STORE_FAILED', {
    message: {
      en: `The store's SDK (${name}) cannot be loaded: ${detail}`,
      zh: `无法加载存储的 SDK（${name}）：${detail}`,
    },
    remedy: needsNetlink
      ? {
          en: 'The SDK must be allowed to list the network interfaces. Add AF_NETLINK to RestrictAddressFamilies in the systemd unit, as the current units of etcd-ops do, and restart the service.',
          zh: '该 SDK 需要列出网络接口。请像 etcd-ops 当前的单元那样，在 systemd 单元的 RestrictAddressFamilies 中加入 AF_NETLINK，然后重启服务。',
        }
      : {
          en: 'Check that the installation of etcd-ops is complete and readable, and start etcd-ops again.',
          zh: '请检查 etcd-ops 的安装是否完整且可读，然后重新启动 etcd-ops。',
        },
    isFinal: failures.has(name),
  });
}
