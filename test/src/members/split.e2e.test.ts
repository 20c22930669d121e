import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { findBinary, missingBinary } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { CHINESE, Keys, runCli, startBackedUpEtcd, startDaemon } from '../fixture/index.ts';

/** Delays the answers of an endpoint, so that it is never the first one to answer. */
async function slowRelay(endpoint: string): Promise<{ endpoint: string } & Disposable> {
  const server = createServer((client) => {
    const member = connect(Number(new URL(endpoint).port), '127.0.0.1');
    client.on('error', () => member.destroy()).pipe(member);
    member.on('error', () => client.destroy()).on('data', (chunk) => setTimeout(() => client.write(chunk), 100));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { endpoint: `http://127.0.0.1:${port}`, [Symbol.dispose]: () => void server.close() };
}

test('a daemon that restarts during a split stays with its side, and status names the split', async ({ skip }) => {
  for (const name of ['etcd', 'nats-server'] as const) if (findBinary(name) === undefined) skip(missingBinary(name));
  await using cluster = await startBackedUpEtcd({ etcd: { members: 3 }, prepare: (keys) => keys.put('shared', 'v') });
  const { etcd, repository, daemon } = cluster;
  const [forced, ...others] = etcd.members;
  await Promise.all(others.map((member) => member.kill()));
  // Change the peer port. If the other members connected to this one, it would reply that they had been removed.
  await forced!.restart(['--force-new-cluster', '--listen-peer-urls=http://127.0.0.1:0']);
  await new Keys(forced!).put('forced', 'v');
  await cluster.store();
  await daemon.stop();

  await Promise.all(others.map((member) => member.restart()));
  await new Keys(others[0]!).put('stray', 'v');
  using slow = await slowRelay(forced!.endpoint);
  const endpoints = ['--endpoints', [...others.map(({ endpoint }) => endpoint), slow.endpoint].join(',')];
  await using restarted = await startDaemon([...repository.flags, ...endpoints], { stateDir: repository.stateDir });
  await restarted.tasks.store(await new Keys(forced!).put('later', 'v'));
  await restarted.tasks.runTask('full');
  expect((await repository.inventory()).timelines).toMatchObject([{ timeline: 1 }]);

  const status = await repository.run(['status']);
  expect(status.stdout).toMatch(/split brain, with 2 separate clusters.*\(forced, later\).*\(stray\)/s);
  const members = await runCli(['members', ...endpoints], { env: CHINESE });
  expect(members).toMatchObject({ exitCode: 8, stdout: expect.stringMatching(/m1 可以写入.*（forced, later）/) });
});
