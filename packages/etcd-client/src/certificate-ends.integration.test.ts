import { rmSync } from 'node:fs';
import { createAuthority, freePorts, missingServers, planMembers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { certificateEnds, findUnreadableTlsFile, peerCertificateEnds } from './certificate-ends.ts';

const DAY_MS = 86_400_000;

test('reads when certificates expire, also an expired one of the client, and leaves out a silent endpoint', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) context.skip(reason);
  await using scratch = tempDir();
  const authority = createAuthority(scratch.path, 'etcd');
  const members = await planMembers(1, scratch.path);
  await using etcd = await startEtcd({ members, tls: { ...authority.issue('server'), clientCertAuth: true } });
  const [closed] = await freePorts(1);
  const access = {
    endpoints: [etcd.endpoint, `https://127.0.0.1:${closed}`],
    tls: authority.issue('client', { expired: true }),
    connectTimeoutMs: 60_000,
  };
  const ends = await certificateEnds(access, context.signal);
  expect(ends.map(({ endMs, ...one }) => ({ ...one, days: Math.round((endMs - Date.now()) / DAY_MS) }))).toEqual([
    { certificate: 'client', endpoint: '', days: -1 },
    { certificate: 'server', endpoint: etcd.endpoint, days: 365 },
    { certificate: 'ca', endpoint: etcd.endpoint, days: 365 },
  ]);
  const ofPeers = await peerCertificateEnds([etcd.endpoint, ...etcd.peerUrls], access, context.signal);
  expect(ofPeers.map(({ certificate }) => certificate)).toEqual(['peer', 'ca']);
  expect(findUnreadableTlsFile(access)).toBeUndefined();
  rmSync(access.tls.keyFile);
  expect(findUnreadableTlsFile(access)).toBe(access.tls.keyFile);
  expect(findUnreadableTlsFile({ ...access, endpoints: ['http://127.0.0.1:1'] })).toBeUndefined();
});
