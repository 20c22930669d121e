import { distinctEtcdVersions, eventually, freePorts, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdMember, findCompactRevision, readMemberSettings } from './index.ts';

test.each(distinctEtcdVersions())('etcd %s reveals its settings and its compact revision', async (version) => {
  await using etcd = await startEtcd({ version, extraFlags: ['--max-txn-ops', '300'] });
  using member = new EtcdMember(etcd.endpoint, { endpoints: etcd.endpoints });
  expect(await readMemberSettings(etcd.endpoint, {}, await member.status())).toMatchObject({
    quotaBytes: 2 ** 31,
    settings: { 'quota-backend-bytes': String(2 ** 31), 'max-txn-ops': '300' },
  });
  for (let count = 0; count < 6; count++) await etcd.etcdctl('put', 'a', 'b');
  expect(await findCompactRevision(member, -1)).toEqual({ compactRevision: -1, revision: 7 });
  let known = -1;
  for (const compactRevision of [2, 5, 7]) {
    await member.compact(compactRevision);
    expect(await findCompactRevision(member, known)).toEqual({ compactRevision, revision: 7 });
    known = compactRevision;
  }

  await etcd.stop();
  // With this flag the client port serves no metrics, as on k3s. Debian's etcd 3.4 does not have the flag.
  const apart = version.startsWith('3.4')
    ? []
    : [`--listen-client-http-urls=http://127.0.0.1:${(await freePorts(1))[0]}`];
  await etcd.members[0]!.spawn(['--quota-backend-bytes=-1', ...apart]);
  using again = new EtcdMember(etcd.endpoint, { endpoints: etcd.endpoints });
  expect(await readMemberSettings(etcd.endpoint, {}, await eventually(() => again.status()))).toMatchObject({
    isQuotaOff: true,
  });
});
