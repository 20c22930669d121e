import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { distinctEtcdVersions, eventually, runEtcdctl, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdConnection } from './grpc/connection.ts';
import { EtcdCluster } from './index.ts';
import { ByteWriter } from './wire/byte-writer.ts';

const ACTIVATE = 1;
const CORRUPT = 2;
const SOUND = 'the value that all members were given';
const DAMAGED = 'the value that one member has instead';

/** Raises the alarm as etcd's periodic check does when two members differ: without naming a member. */
async function raiseCorruptAlarm(etcd: TestEtcd): Promise<void> {
  using connection = new EtcdConnection(etcd.endpoint, { endpoints: etcd.endpoints });
  const request = new ByteWriter().integer(1, ACTIVATE).integer(3, CORRUPT).finish();
  await connection.unary({ service: 'Maintenance', name: 'Alarm' }, request);
}

/** bbolt has no checksums over its pages, so a member starts with a changed value. */
async function damage(etcd: TestEtcd, member: number): Promise<void> {
  const damaged = etcd.members[member]!;
  // A follower may not have applied the last write yet.
  await runEtcdctl({ version: etcd.version, endpoints: [damaged.endpoint] }, 'get', 'a');
  await damaged.stop();
  const path = join(damaged.dataDir, 'member', 'snap', 'db');
  const bytes = await readFile(path);
  let count = 0;
  for (let at = bytes.indexOf(SOUND); at >= 0; at = bytes.indexOf(SOUND, at + 1), count++) bytes.write(DAMAGED, at);
  expect(count).toBeGreaterThan(0);
  await writeFile(path, bytes);
  await damaged.restart();
}

test.each(distinctEtcdVersions())('a CORRUPT alarm of etcd %s that names no member', async (version) => {
  await using etcd = await startEtcd({ version, members: 3 });
  await etcd.etcdctl('put', 'a', SOUND);
  await damage(etcd, 0);
  // A request is lost if the members elect a leader meanwhile.
  await eventually(() => raiseCorruptAlarm(etcd));
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  await eventually(async () => {
    const all = await Promise.all(cluster.members().map((member) => member.status()));
    return all.every(({ errors }) => errors.some((error) => error.includes('CORRUPT')));
  });
  // Both sound members have to answer within a second of the first one.
  const { member } = await eventually(() => cluster.chooseForSnapshot());
  expect(etcd.endpoints.slice(1)).toContain(member.endpoint);

  const refused = expect.objectContaining({ code: 'ETCD_CORRUPT' });
  for (const endpoints of [[etcd.endpoints[0]!], [etcd.endpoints[1]!], etcd.endpoints.slice(0, 2)]) {
    await using partly = await EtcdCluster.connect({ endpoints });
    await expect(partly.chooseForSnapshot()).rejects.toThrow(refused);
  }
});
