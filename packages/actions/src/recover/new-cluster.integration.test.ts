import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { EtcdStandIn } from '@etcd-ops/etcd-client/testing';
import { freePorts, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findNewCluster, type NewClusterState } from './new-cluster.ts';

const NEW = 0xd1c0_0000_0000_0001n;
const { signal } = new AbortController();

/** Looks for the new cluster while one etcd answers on its peer URL as given, and none answers a client. */
async function find(clusterId: bigint | undefined, members: readonly object[]): Promise<NewClusterState> {
  const server = createServer((_, response) => {
    if (clusterId !== undefined) response.setHeader('X-Etcd-Cluster-ID', clusterId.toString(16));
    response.end(JSON.stringify(members));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const [clientPort, deadPort] = await freePorts(2);
    const peerUrls = [(server.address() as AddressInfo).port, deadPort].map((port) => `http://127.0.0.1:${port}`);
    const specs = peerUrls.map((url, index) => ({ name: `m${index + 1}`, peerUrls: [url] }));
    const wanted = { clusterId: NEW, members: specs, startRevision: 7 };
    return await findNewCluster(wanted, { endpoints: [`http://127.0.0.1:${clientPort}`] }, signal);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test('a new member that waits for the others is not taken for an old one', async () => {
  const members = [{ id: 1, peerURLs: ['http://m1:2380'], name: 'm1' }];
  expect(await find(NEW, members)).toBe('starting');
  expect(await find(NEW - 1n, members)).toBe('absent');
});

test('data of the beginning is not added to a new cluster that may have taken writes', async () => {
  expect(await find(NEW, [{ id: 1, clientURLs: ['http://m1:2379'] }, { id: 2 }])).toBe('over');
});

test('an etcd that does not name its cluster is refused, with what to do in either case', async () => {
  await expect(find(undefined, [])).rejects.toMatchObject({
    code: 'DATA_DIR_IN_USE',
    remedy: expect.stringMatching(
      /^If that etcd is an old member, stop it\. A new member .* run the same command again\.$/,
    ),
  });
});

test('a new cluster that runs is not taken for a lost one when the login fails', async () => {
  await using scratch = tempDir();
  await using etcd = await EtcdStandIn.start({ clusters: 1 });
  const passwordFile = scratch.file('password');
  await writeFile(passwordFile, 'of the old cluster');
  const access = { endpoints: [etcd.endpoint(0)], auth: { username: 'root', passwordFile } };
  const wanted = { clusterId: etcd.clusters[0]!.id, members: [], startRevision: 7 };
  expect(await findNewCluster(wanted, access, signal)).toBe('running');
});
