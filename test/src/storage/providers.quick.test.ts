import { writeFile } from 'node:fs/promises';
import { AzureServer, GcsServer, missingServers, OssServer, S3Server, skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { bootRestored, Keys, runCliOk, startKnownCluster } from '../fixture/index.ts';

const BUCKET = 'backups';
const [ID, SECRET] = ['AKIDOFTHETESTS', 'the-secret-of-these-tests'];

/** The slow tier runs real S3 servers and the emulators of Azure and Google; these imitations need no download. */
const PROVIDERS = [
  {
    scheme: 's3',
    start: () => S3Server.start({ accounts: [{ accessKeyId: ID, secretAccessKey: SECRET }], buckets: [BUCKET] }),
    credentials: { accessKeyID: ID, secretAccessKey: SECRET },
  },
  {
    scheme: 'oss',
    start: () => OssServer.start({ accounts: [{ accessKeyId: ID, accessKeySecret: SECRET }], buckets: [BUCKET] }),
    credentials: { accessKeyID: ID, accessKeySecret: SECRET },
  },
  {
    scheme: 'az',
    start: () => AzureServer.start(),
    credentials: { storageAccount: 'account', storageKey: btoa(SECRET) },
  },
  { scheme: 'gs', start: () => GcsServer.start(), credentials: undefined },
];

describe.for(PROVIDERS)('backups in $scheme://', skipFor(missingServers()), ({ scheme, start, credentials }) => {
  test('restore exactly from a full and a delta', async () => {
    await using scratch = tempDir();
    await using owned = new AsyncDisposableStack();
    const server = await start();
    owned.defer(() => server.close());
    const flags = [`--bucket=${scheme}://${BUCKET}`, '--cluster-name=prod', `--store-endpoint=${server.endpoint}`];
    if (credentials !== undefined) {
      await writeFile(scratch.file('credentials.json'), JSON.stringify(credentials));
      flags.push(`--store-credentials-file=${scratch.file('credentials.json')}`);
    }
    await using cluster = await startKnownCluster();
    const { etcd, keys } = cluster;
    const backUp = ['snapshot', '--once', ...flags, '--endpoints', etcd.endpoint, '--state-dir', scratch.file('state')];
    await runCliOk(backUp);
    await keys.delete('/config/new');
    const inDelta = await keys.moment();
    await keys.put('/config/colour', 'white');
    await runCliOk(backUp);

    await using restored = await bootRestored([...flags, '--revision', String(inDelta.revision)]);
    expect(await new Keys(restored).moment()).toEqual(inDelta);
  });
});
