import { EtcdOpsError } from '@etcd-ops/core';

/**
 * Parses the listen address of `--http`.
 * @throws EtcdOpsError USAGE unless it is host:port.
 */
export function parseAddress(address: string): { host: string; port: number } {
  const separator = address.lastIndexOf(':');
  const port = Number(address.slice(separator + 1));
  if (separator < 1 || !Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `--http ${address} is not host:port`, zh: `--http ${address} 不是 host:port 的形式` },
      remedy: {
        en: 'Write the address like 127.0.0.1:9100; port 0 selects any free port.',
        zh: '请写成 127.0.0.1:9100；端口 0 表示任一空闲端口。',
      },
    });
  }
  return { host: address.slice(0, separator).replace(/^\[(.*)\]$/, '$1'), port };
}
