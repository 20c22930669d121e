import { writeFileSync } from 'node:fs';
import { missingServers, S3Server, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { ServiceFixture } from './testing/service-fixture.ts';

const ACCOUNT = { accessKeyId: 'AKTEST', secretAccessKey: 'a-secret-of-the-test' };

test(
  'the successes of a store are counted also if its spec refers to a Secret',
  skipFor(missingServers()),
  async () => {
    await using s3 = await S3Server.start({ accounts: [ACCOUNT], buckets: ['backups'] });
    await using secret = tempDir();
    writeFileSync(secret.file('accessKeyID'), ACCOUNT.accessKeyId);
    writeFileSync(secret.file('secretAccessKey'), ACCOUNT.secretAccessKey);
    await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
    const context = await fixture.createContext('test');
    vi.spyOn(context.secrets, 'resolve').mockResolvedValue(secret.path);
    const location = { provider: 'S3', bucket: 'backups', endpoint: s3.endpoint, region: 'us-east-1' } as const;
    const store = await context.openStore({ ...location, credentials: { directory: 'secret://shop/store' } });
    const other = await context.openStore(fixture.spec.store);
    await store.put('a', Buffer.from('a'));
    expect([context.successesOf(store), context.successesOf(other)]).toEqual([1, 0]);
  },
);
