import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import {
  etcdVersions,
  eventually,
  freePorts,
  missingBinary,
  startEtcd,
  tempDir,
  faultProxy,
  useRealTimeouts,
} from '@etcd-ops/test-kit';
import type { EtcdOpsError } from '@etcd-ops/core';
import { EtcdCluster } from './index.ts';
import { orderForSnapshot } from './snapshot-choice.ts';
import { WatchRows } from './testing/index.ts';

const versions = etcdVersions();
const code = (name: string) => expect.objectContaining({ code: name });

test.each(versions)('three members of etcd %s', async (version) => {
  // A leader that is paused for a second stays the leader.
  await using etcd = await startEtcd({ version, members: 3, extraFlags: ['--election-timeout=3000'] });
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  const all = await Promise.all(cluster.members().map((member) => member.status()));
  expect(all.every((status) => status.clusterId === cluster.clusterId)).toBe(true);
  expect(await cluster.memberList()).toHaveLength(3);
  expect(await cluster.alarms()).toEqual([]);
  const leaderAt = all.findIndex((status) => status.isLeader);
  const leader = cluster.members()[leaderAt]!;

  const chosen = await cluster.pickForSnapshot();
  expect(chosen.endpoint).not.toBe(leader.endpoint);
  await cluster.pickForWatch();

  // After a leader change, another member is chosen.
  const heir = (await chosen.status()).memberId;
  await leader.moveLeader(heir);
  await eventually(async () => (await chosen.status()).isLeader);
  expect((await cluster.pickForSnapshot()).endpoint).not.toBe(chosen.endpoint);
  await expect(leader.moveLeader(heir)).rejects.toThrow(leader.endpoint);

  // With one member less, the cluster still has a quorum.
  const other = etcd.members.find(
    (member) => member.endpoint !== chosen.endpoint && member.endpoint !== leader.endpoint,
  )!;
  await other.kill();
  expect((await cluster.pickForSnapshot()).endpoint).toBe(leader.endpoint);
  await using partly = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  expect(partly.clusterId).toBe(cluster.clusterId);

  // Without a quorum, the open watch ends, no linearizable read succeeds, and only a stale snapshot is available.
  const rows = new WatchRows();
  const watch = leader.watch({ startRevision: 1, sink: rows });
  await eventually(() => rows.createdAt.length === 1);
  await etcd.members.find((member) => member.endpoint === chosen.endpoint)!.kill();
  expect(await watch.closed).toMatchObject({ kind: 'error', error: { code: 'ETCD_NO_LEADER' } });
  await expect(cluster.pickForSnapshot()).rejects.toThrow(code('ETCD_NO_LEADER'));
  await expect(cluster.pickForWatch()).rejects.toThrow(code('ETCD_NO_LEADER'));
  const { member: last, stale, headRevision } = await cluster.chooseForSnapshot({ allowStale: true });
  expect(last.endpoint).toBe(leader.endpoint);
  expect({ stale, headRevision }).toEqual({ stale: true, headRevision: 1 });
  let bytes = 0;
  for await (const chunk of last.snapshot()) bytes += chunk.length;
  expect(bytes % 512).toBe(32);
});

test('endpoints of two clusters, and endpoints without an etcd', async (context) => {
  useRealTimeouts();
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  await using one = await startEtcd({ token: 'one' });
  await using other = await startEtcd({ token: 'other' });
  // Also when one of them answers much later than the other.
  other.members[0]!.signal('SIGSTOP');
  const both = EtcdCluster.connect({ endpoints: [one.endpoint, other.endpoint] }, { othersMsMax: 60_000 });
  const refused = expect(both).rejects.toThrow(code('ETCD_WRONG_CLUSTER'));
  await delay(1_500);
  other.members[0]!.signal('SIGCONT');
  await refused;
  const [port] = await freePorts(1);
  await using partly = await EtcdCluster.connect({ endpoints: [`127.0.0.1:${port}`, one.endpoint] });
  expect((await partly.pickForSnapshot()).endpoint).toBe(one.endpoint);
  await expect(EtcdCluster.connect({ endpoints: [`127.0.0.1:${port}`] })).rejects.toThrow(code('ETCD_UNREACHABLE'));
  await expect(EtcdCluster.connect({ endpoints: [] })).rejects.toThrow(code('CONFIG_INVALID'));
  await expect(EtcdCluster.connect({ endpoints: ['ftp://a:1'] })).rejects.toThrow(code('CONFIG_INVALID'));
});

test('a host that never answers delays no call', async (context) => {
  useRealTimeouts();
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  await using etcd = await startEtcd();
  await using silent = await faultProxy(etcd.endpoint);
  silent.faults.blackHole = true;
  // The client would wait for the unresponsive endpoint until the end of the test.
  const endpoints = [silent.url, etcd.endpoint];
  await using cluster = await EtcdCluster.connect({ endpoints, connectTimeoutMs: 3_600_000 });
  expect((await cluster.pickForWatch()).endpoint).toBe(etcd.endpoint);
  expect((await cluster.pickForSnapshot()).endpoint).toBe(etcd.endpoint);
  expect(await cluster.memberList()).toHaveLength(1);
});

test('an endpoint that later belongs to another cluster is named, and the others continue', async (context) => {
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  await using dir = tempDir();
  await using own = await startEtcd({ token: 'own' });
  const [clientPort, peerPort] = (await freePorts(2)) as [number, number];
  const endpoint = `http://127.0.0.1:${clientPort}`;
  const warnings: EtcdOpsError[] = [];
  const onWarning = (error: EtcdOpsError) => void warnings.push(error);
  await using cluster = await EtcdCluster.connect({ endpoints: [endpoint, own.endpoint], onWarning });
  const [other, mine] = cluster.members();
  await expect(other!.linearizableRead()).rejects.toThrow(code('ETCD_UNREACHABLE'));

  const plan = { name: 'foreign', clientPort, peerPort, dataDir: dir.file('foreign.etcd') };
  await using foreign = await startEtcd({ token: 'foreign', members: [plan] });
  await using its = await EtcdCluster.connect({ endpoints: foreign.endpoints });
  const named = expect.objectContaining({
    code: 'ETCD_WRONG_CLUSTER',
    message: `${endpoint} belongs to cluster ${its.clusterId.toString(16)}, but ${own.endpoint} to cluster ${cluster.clusterId.toString(16)}`,
  });
  await eventually(async () => {
    const refused = await other!.linearizableRead().catch((error: unknown) => error);
    expect(refused).toEqual(named);
  });
  for (const call of [
    () => other!.hashKV(),
    () => other!.memberList(),
    () => other!.leases(),
    () => other!.alarmList(),
  ]) {
    await expect(call()).rejects.toThrow(named);
  }
  const watched = await other!.watch({ startRevision: 1, sink: new WatchRows() }).closed;
  expect(watched).toMatchObject({ kind: 'error', error: { code: 'ETCD_WRONG_CLUSTER' } });

  expect((await cluster.chooseForSnapshot()).member.endpoint).toBe(mine!.endpoint);
  expect((await cluster.pickForWatch()).endpoint).toBe(mine!.endpoint);
  expect(await cluster.memberList()).toHaveLength(1);
  expect(warnings).not.toHaveLength(0);
  expect(warnings.every((warning) => warning.code === 'ETCD_WRONG_CLUSTER')).toBe(true);
});

test.each(versions)(
  'a member of etcd %s without space serves snapshots only if no other is healthy',
  async (version) => {
    await using etcd = await startEtcd({ version, extraFlags: [`--quota-backend-bytes=${2 * 1024 * 1024}`] });
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const value = 'x'.repeat(100_000);
    await eventually(
      () =>
        etcd.etcdctl('put', 'a', value).then(
          () => false,
          () => true,
        ),
      { intervalMs: 1 },
    );
    const { member, status } = await cluster.chooseForSnapshot();
    expect(status.errors.join()).toContain(`memberID:${status.memberId} alarm:NOSPACE`);
    // Another healthy member is preferred, although this one is the leader.
    const other = { member, status: { ...status, memberId: 1n } };
    const order = orderForSnapshot([{ member, status }, other], await cluster.alarms());
    expect(order.map((one) => one.status.memberId)).toEqual([1n, status.memberId]);
  },
);
