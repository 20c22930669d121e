import { findNatsServer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { askVersion } from '@etcd-ops/local-servers';
import type { InitContext } from './init-context.ts';

/** The launcher of the systemd service downloads programs into this directory, because the unit sets XDG_CACHE_HOME. */
const SERVICE_TOOLS = '/var/cache/etcd-ops';

/**
 * Checks that a host can start its private nats-server, before any key or setting is written. With --plan, a missing nats-server is only a
 * warning, because the launcher script downloads it only for a real run.
 */
export async function requireNatsServer(context: InitContext, hasService: boolean): Promise<void> {
  const { given, draft, environment, warnings } = context;
  if (draft.has('nats')) return;
  const find = (more = {}) => findNatsServer({ ...environment, ...more }).catch(() => undefined);
  const path = await find();
  if (path !== undefined && askVersion('nats-server', path) !== undefined) return;
  // The service's copy of nats-server is accepted without running it. The service's user can modify that file, so root must not execute it.
  if (path === undefined && hasService && (await find({ ETCD_OPS_TOOLS_DIR: SERVICE_TOOLS })) !== undefined) return;
  const triedPath = path ?? environment['ETCD_OPS_NATS_SERVER'];
  const message = {
    en: `Backups need nats-server, and ${triedPath ? `${triedPath} does not run` : 'this host has none'}`,
    zh: `备份需要 nats-server，但${triedPath ? ` ${triedPath} 无法运行` : '本机没有'}`,
  };
  if (given.plan) {
    warnings.push({
      en: `${message.en}. init tries to download nats-server if it is missing, and stops if no working nats-server is available.`,
      zh: `${message.zh}。缺少时 init 会尝试获取；没有可运行的则会停止。`,
    });
    return;
  }
  throw new EtcdOpsError('BINARY_MISSING', {
    message,
    facts: { program: 'nats-server' },
    remedy: {
      en: 'Put nats-server 2.9 or newer into /usr/local/bin, or install etcd-ops from its Debian package, RPM or archive. All three include nats-server. Nothing was changed.',
      zh: '请把 nats-server 2.9 或更新版本放到 /usr/local/bin，或安装自带它的 etcd-ops Debian 软件包、RPM 或压缩包。未改动任何内容。',
    },
  });
}
