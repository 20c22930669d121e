import { OssServer, type OssAccount } from '@etcd-ops/test-kit';
import { afterAll, beforeAll } from 'vitest';
import { describeObjectStore } from '../testing/object-store-conformance.ts';
import { describeLocks, describeVersions } from '../testing/versions-conformance.ts';
import type { ObjectStore } from '../common/object-store.ts';
import { remoteStoreOf } from '../remote/open-remote.ts';
import { OssCredentialChain } from './oss-credentials.ts';
import { openOssBucket } from './oss-open.ts';
import type { OssStoreSpec } from '../common/store-spec.ts';

const account: OssAccount = { accessKeyId: 'LTAI0123456789', accessKeySecret: 'the-secret-of-this-test' };

let server: OssServer;
beforeAll(async () => {
  server = await OssServer.start({ accounts: [account], buckets: ['bak-bucket', 'versioned'] });
  Object.assign(server.bucket('versioned'), { versioning: 'Enabled', objectWorm: {}, pageVersionsMax: 20 });
});
afterAll(async () => await server.close());

async function open(more: Partial<OssStoreSpec> = {}): Promise<ObjectStore> {
  const source = { name: 'the test', read: async () => ({ ...account, endpoint: server.endpoint }) };
  const spec: OssStoreSpec = { provider: 'OSS', bucket: 'bak-bucket', ...more };
  return remoteStoreOf(await openOssBucket(spec, { chain: new OssCredentialChain([source]) }), spec);
}

// The same with signature V4: oss-store-faults.test.ts.
describeObjectStore('OSS, signature V1', async () => await open());

for (const [name, more] of [
  ['V1', { prefix: 'v1' }],
  ['V4', { prefix: 'v4', region: 'cn-hangzhou' }],
] as const) {
  const openVersioned = async (): Promise<ObjectStore> => await open({ bucket: 'versioned', ...more });
  describeVersions(`OSS, signature ${name}`, openVersioned, { deletions: 'marker', pageVersions: 20 });
  describeLocks(`OSS, signature ${name}`, openVersioned);
}
