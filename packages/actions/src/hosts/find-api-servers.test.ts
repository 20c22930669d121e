import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { inspectKubernetes } from './find-api-servers.ts';
import type { MemberHost } from './member-host.ts';
import { folderHost, missingHostPrograms } from './testing/folder-host.ts';

describe('the search for the keys of Kubernetes', skipFor(missingHostPrograms()), () => {
  test.for([
    { what: 'other keys', db: '/app/key\u0010', found: undefined },
    { what: 'a missing database', found: undefined },
    { what: 'a lease', db: '/registry/masterleases/192.0.2.7\u0010', found: ['192.0.2.7'] },
    { what: 'the timeout of coreutils', db: '', status: 124, found: [] },
    { what: 'the timeout of BusyBox', db: '', status: 143, found: [] },
  ])('gives $found for $what', async ({ db, status, found }, { signal }) => {
    await using scratch = tempDir();
    const shell = folderHost(scratch.path);
    if (db !== undefined) shell.write('data/member/snap/db', db);
    if (status !== undefined) shell.write('bin/timeout', `#!/bin/sh\nexit ${status}\n`);
    const host = {
      shell,
      dataDir: scratch.file('data'),
      peerUrls: [],
      facts: { services: [] },
    } as unknown as MemberHost;
    expect(await inspectKubernetes([host], [], signal)).toEqual({
      isKubernetes: found !== undefined,
      otherApiServers: found,
    });
  });

  test('does not take a rebuilt host without an API server for another host', async ({ signal }) => {
    await using scratch = tempDir();
    const shell = folderHost(scratch.path);
    const leases = ['192.0.2.1', '192.0.2.2', '192.0.2.7'].map((address) => `/registry/masterleases/${address}\u0010`);
    shell.write('data/member/snap/db', leases.join(''));
    shell.write('bin/ip', '#!/bin/sh\necho "2: eth0 inet 192.0.2.1/24"\n');
    const host = {
      shell,
      dataDir: scratch.file('data'),
      peerUrls: ['https://192.0.2.2:2380'],
      facts: { services: [] },
    };
    const { otherApiServers } = await inspectKubernetes([host as unknown as MemberHost], [], signal);
    expect(otherApiServers).toEqual(['192.0.2.7']);
  });
});
