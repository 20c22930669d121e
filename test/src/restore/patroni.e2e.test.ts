import { spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { findBuiltFile, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, runCliOk } from '../fixture/index.ts';

const PACKAGE = findBuiltFile('patroni');
const NEEDS = skipFor(
  missingServers() ?? (PACKAGE === undefined ? 'no Patroni, which needs Python 3 with pip' : undefined),
);

/** Patroni's client of etcd needs no PostgreSQL. This evaluates each line of its input, and prints the result or the failure. */
const CLIENT = `
import sys
from patroni.dcs import get_dcs
dcs = get_dcs({'scope': 'pg', 'name': sys.argv[1], 'ttl': 600, 'loop_wait': 1, 'retry_timeout': 10, 'etcd3': {'url': sys.argv[2]}})
for line in sys.stdin:
    try:
        print(bool(eval(line)), flush=True)
    except Exception as error:
        print(repr(error), flush=True)
`;

function startPatroni(name: string, endpoint: string) {
  const env = { ...process.env, PYTHONPATH: dirname(PACKAGE!) };
  const child = spawn('python3', ['-c', CLIENT, name, endpoint], { env, stdio: ['pipe', 'pipe', 'ignore'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async call(expression: string): Promise<unknown> {
      child.stdin.write(`dcs.${expression}\n`);
      return (await lines.next()).value;
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}

test('a running Patroni accepts a restored etcd, but not one whose term begins anew', NEEDS, async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const member = etcd.members[0]!;
  using patroni = startPatroni('pg1', etcd.endpoint);
  const write = () => patroni.call('set_config_value("{}")');
  const repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
  const flags = [
    '--name',
    member.name,
    '--initial-cluster',
    `${member.name}=${member.peerUrl}`,
    '--data-dir',
    member.dataDir,
  ];
  const clusterId = async () => /"ClusterID" : \d+/.exec(await etcd.etcdctl('get', 'a', '-w', 'fields'))![0];
  const id = await clusterId();
  expect(await write()).toBe('True');
  await runCliOk(['snapshot', '--once', '--endpoints', etcd.endpoint, ...repository]);

  for (const command of [['restore', '--replace', '--allow-older'], ['restore'], ['ensure'], []]) {
    // Each start is an election, so Patroni sees a term that no backup has.
    await member.kill();
    await member.restart();
    expect(await write()).toBe('True');
    await member.kill();
    if (!command.includes('--replace')) await rm(member.dataDir, { recursive: true });
    if (command.length > 0) {
      await runCliOk([...command, ...repository, ...flags, '--initial-cluster-token', etcd.token]);
    }
    await member.restart();
    expect([await clusterId(), (await write()) === 'True'], command.join(' ')).toEqual([id, command.length > 0]);
  }
});

test('a rollback of its prefix leaves Patroni with its present leader', NEEDS, async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  using former = startPatroni('pg1', etcd.endpoint);
  using leader = startPatroni('pg2', etcd.endpoint);
  const keys = new Keys({ endpoint: etcd.endpoint });
  const storeFlags = ['--bucket', scratch.file('store'), '--cluster-name', 'prod', '--endpoints', etcd.endpoint];
  expect(await former.call('attempt_to_acquire_leader()')).toBe('True');
  const revision = await keys.put('/service/pg/config', '{}');
  await runCliOk(['snapshot', '--once', ...storeFlags]);
  await etcd.etcdctl('del', '/service/pg/leader');
  expect(await leader.call('attempt_to_acquire_leader()')).toBe('True');
  await keys.put('/service/pg/config', '{"ttl":1}');

  const rollback = [
    'rollback',
    '--prefix',
    '/service/pg/',
    '--revision',
    String(revision),
    '--no-pin',
    '--yes',
    ...storeFlags,
  ];
  await runCliOk(rollback);
  expect([await keys.get('/service/pg/config'), await keys.get('/service/pg/leader')]).toEqual(['{}', 'pg2']);
  await runCliOk([...rollback, '--leased-keys', 'renew']);
  expect(await keys.get('/service/pg/leader')).toBe('pg1');
});
