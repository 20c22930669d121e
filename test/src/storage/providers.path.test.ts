import { writeFile } from 'node:fs/promises';
import { AzureServer, GcsServer, missingServers, OssServer, S3Server, skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { bootRestored, Keys, knownHistory, runCliOk } from '../fixture/index.ts';

const BUCKET = 'backups';
const [ID, SECRET] = ['AKIDOFTHETESTS', 'the-secret-of-these-tests'];

/** These mock servers need no download. Other slow tests run a daemon against real S3 servers and the Azure and Google emulators. */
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
    const storeFlags = [`bucket=${scheme}://${BUCKET}`, `store-endpoint=${server.endpoint}`];
    if (credentials !== undefined) {
      await writeFile(scratch.file('credentials.json'), JSON.stringify(credentials));
      storeFlags.push(`store-credentials-file=${scratch.file('credentials.json')}`);
    }
    const { repository, moments } = await knownHistory();
    await runCliOk(['copy', ...repository.flags, ...storeFlags.map((flag) => `--to-${flag}`)]);

    const flags = [...storeFlags.map((flag) => `--${flag}`), `--cluster-name=${repository.cluster}`];
    await using restored = await bootRestored([...flags, `--revision=${moments.deleted.revision}`]);
    expect(await new Keys(restored).moment()).toEqual(moments.deleted);
  });
});
