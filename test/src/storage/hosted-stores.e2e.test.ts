import { randomBytes } from 'node:crypto';
import { openStore } from '@etcd-ops/core';
import { describeObjectStore, describeVersions } from '@etcd-ops/core/testing/store-contract';
import { missingHostedStore, missingServers, skipFor, startEtcd, startHostedStore, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, runCliOk, startDaemon } from '../fixture/index.ts';

const STORES = [
  { name: 'SeaweedFS', buckets: ['plain', 'versioned'] },
  { name: 'Garage', buckets: ['plain'] },
  { name: 'rclone', buckets: ['plain'] },
  { name: 'Ceph', buckets: ['plain', 'versioned'] },
] as const;

for (const { name, buckets } of STORES) {
  describe(`the real ${name}`, skipFor(missingServers() ?? missingHostedStore(name)), () => {
    let server: Awaited<ReturnType<typeof startHostedStore>>;
    beforeSuite(async (owned) => {
      server = owned.use(await startHostedStore(name));
      for (const bucket of buckets) {
        await server.mc('mb', `store/${bucket}`);
        if (bucket === 'versioned') await server.mc('version', 'enable', `store/${bucket}`);
      }
    });

    for (const bucket of buckets) {
      const open = (prefix: string) =>
        openStore({
          provider: 'S3',
          bucket,
          prefix,
          endpoint: server.endpoint,
          credentials: { file: server.credentialsFile },
        });
      describeObjectStore(bucket, () => open('objects'), {
        statsFolders: name === 'SeaweedFS' && bucket === 'versioned',
      });
      if (bucket === 'versioned') describeVersions(bucket, () => open('versions'), { deletions: 'marker' });

      test(`${bucket}: a full in parts and its deltas are stored, checked and restored exactly`, async () => {
        await using scratch = tempDir();
        await using etcd = await startEtcd();
        const keys = new Keys(etcd);
        const storeFlags = [
          `--bucket=s3://${bucket}`,
          '--cluster-name=prod',
          `--store-endpoint=${server.endpoint}`,
          `--store-credentials-file=${server.credentialsFile}`,
        ];
        for (let index = 0; index < 6; index++) await keys.put(`large-${index}`, randomBytes(1_000_000));

        const [stateDir, dataDir] = [scratch.file('state'), scratch.file('restored')];
        await using daemon = await startDaemon([...storeFlags, '--endpoints', etcd.endpoint, '--state-dir', stateDir], {
          stateDir,
        });
        await daemon.tasks.store(await keys.delete('large-3'));
        await keys.put('the-last', 'of-all');
        const { stdout } = await runCliOk(['check', '--no-etcd', ...storeFlags]);
        expect(/WARN +versioning/.test(stdout), stdout).toBe(bucket === 'versioned');
        const stopped = await daemon.stop();
        expect(stopped.exitCode, stopped.stderr).toBe(0);

        await runCliOk(['restore', '--no-bump', ...storeFlags, '--data-dir', dataDir]);
        await using restored = await startEtcd({ dataDir, name: 'default' });
        expect(await new Keys(restored).hashKV()).toEqual(await keys.hashKV());
      });
    }
  });
}
