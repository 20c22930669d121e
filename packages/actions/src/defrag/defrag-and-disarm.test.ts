import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ManualClock } from '@etcd-ops/core/testing';
import {
  EtcdMember,
  type EtcdAlarm,
  type EtcdCluster,
  type MemberInfo,
  type MemberStatus,
} from '@etcd-ops/etcd-client';
import { createLogger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { MIB, ModelEtcd } from '../members/testing/model-etcd.ts';
import { defragAndDisarm } from './defrag-and-disarm.ts';

const options = {
  limits: { reclaimBytesMin: MIB, reclaimRatioMin: 0.2, lagEntriesMax: 1_000 },
  defragTimeoutMs: 1_000,
  recoveryTimeoutMs: 1_000,
  requestTimeoutMs: 1_000,
  clock: new ManualClock(0),
  logger: createLogger({ level: 'silent', name: 'test' }),
  signal: new AbortController().signal,
};

/** One member without free pages that has raised NOSPACE. Its metrics are read from `endpoint`. */
function fullCluster(endpoint: string): { cluster: EtcdCluster; alarms: EtcdAlarm[] } {
  const alarms: EtcdAlarm[] = [{ memberId: 1n, kind: 'NOSPACE' }];
  const status: MemberStatus = {
    clusterId: 9n,
    memberId: 1n,
    version: '3.5.16',
    dbBytes: 8 * MIB,
    dbInUseBytes: 8 * MIB,
    leaderId: 1n,
    isLeader: true,
    isLearner: false,
    raftIndex: 5n,
    raftAppliedIndex: 5n,
    raftTerm: 2n,
    revision: 7,
    errors: [],
  };
  const member = {
    endpoint,
    status: () => Promise.resolve({ ...status, errors: alarms.map(() => 'memberID:1 alarm:NOSPACE ') }),
    linearizableRead: () => Promise.resolve({ memberId: 1n, revision: 7 }),
    memberList: () => Promise.resolve([info]),
    // The only request is the one that disarms the alarm.
    request: () => Promise.resolve(alarms.splice(0)),
  };
  const info: MemberInfo = { id: 1n, name: 'm1', isLearner: false, peerUrls: [], clientUrls: [] };
  const cluster = {
    access: { endpoints: [endpoint] },
    members: () => [member],
    alarms: () => Promise.resolve([...alarms]),
    pickForWatch: () => Promise.resolve(member),
  } as unknown as EtcdCluster;
  return { cluster, alarms };
}

test('where nothing can be freed, the alarm is disarmed only if the quota is known to leave space', async () => {
  let quota: string | undefined;
  await using server = createServer((_, answer) => {
    answer.statusCode = quota === undefined ? 404 : 200;
    answer.end(`etcd_server_quota_backend_bytes ${quota}\n`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const tooLittle of [undefined, '8.388608e+06']) {
    quota = tooLittle;
    const full = fullCluster(endpoint);
    await expect(defragAndDisarm(full.cluster, options)).rejects.toMatchObject({ code: 'DEFRAG_REFUSED' });
    expect(full.alarms).toHaveLength(1);
  }
  // The operator has raised the quota.
  quota = '1.6777216e+07';
  const enlarged = fullCluster(endpoint);
  expect(await defragAndDisarm(enlarged.cluster, options)).toMatchObject({ noSpaceAlarmStays: false });
  expect(enlarged.alarms).toEqual([]);
});

test.for([
  [2, []],
  [100, [{ memberId: 1n, kind: 'NOSPACE' }]],
] as const)(
  'after a defragmentation beside a member with %i MiB in use, the alarm ends only if all have space',
  async ([size, alarms]) => {
    using etcd = new ModelEtcd([{ dbBytes: 100 * MIB }, { dbBytes: size * MIB, dbInUseBytes: size * MIB }]);
    etcd.alarms.push({ memberId: 1n, kind: 'NOSPACE' });
    const { access } = etcd.context;
    using member = new EtcdMember(access.endpoints[0]!, access);
    const cluster = { access, members: () => [], alarms: async () => etcd.alarms, pickForWatch: async () => member };
    const report = await defragAndDisarm(cluster as unknown as EtcdCluster, options);
    expect([etcd.alarms, report.noSpaceAlarmStays]).toEqual([alarms, alarms.length > 0]);
  },
);
