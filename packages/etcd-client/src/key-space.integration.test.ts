import {
  distinctEtcdVersions,
  eventually,
  findBinary,
  freePorts,
  spawnGuarded,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdCluster } from './etcd-cluster.ts';

async function requireWholeKeySpace(endpoint: string): Promise<void> {
  await using cluster = await eventually(() => EtcdCluster.connect({ endpoints: [endpoint] }));
  await (await cluster.pickForWatch()).requireWholeKeySpace();
}

test.each(distinctEtcdVersions())('of etcd %s, only a proxy with a namespace is refused', async (version) => {
  await using etcd = await startEtcd({ version });
  await using scratch = tempDir();
  await using proxies = new AsyncDisposableStack();
  const startProxy = async (...flags: string[]): Promise<string> => {
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const addressFlags = [
      `--endpoints=${etcd.endpoint}`,
      `--listen-addr=${address}`,
      `--advertise-client-url=${address}`,
    ];
    const words = ['grpc-proxy', 'start', ...addressFlags, `--data-dir=${scratch.path}`, ...flags];
    const proxy = await spawnGuarded(findBinary('etcd', version)!, words);
    proxies.defer(() => proxy.kill());
    return `http://${address}`;
  };
  await requireWholeKeySpace(etcd.endpoint);
  await requireWholeKeySpace(await startProxy());
  const namespaced = await startProxy('--namespace=team/');
  await expect(requireWholeKeySpace(namespaced)).rejects.toMatchObject({ code: 'ETCD_NAMESPACED' });
  expect(await etcd.etcdctl('get', '', '--prefix', '-w', 'fields')).toContain('"Revision" : 1\n');
});
