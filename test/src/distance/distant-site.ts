import { writeFileSync } from 'node:fs';
import { computeMembership, openStore, readInventory } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { AGE_KEY } from '../fixture/age-keys.ts';
import { bootRestored } from '../fixture/repository.ts';
import { startS3Bucket } from '../fixture/s3-bucket.ts';
import { writeAgedRepository, type Age } from './aged-repository.ts';
import { CountingLink } from './counting-link.ts';
import { POSITION } from './surviving-backups.ts';

export type DistantSite = Awaited<ReturnType<typeof startDistantSite>>;

/** Starts a mock S3 server with an aged repository, and a simulated network link to it. `flags` make a command use that link. */
export async function startDistantSite(age: Age) {
  await using owned = new AsyncDisposableStack();
  const [s3, dir] = [owned.use(await startS3Bucket()), owned.use(tempDir())];
  // `bootRestored` gives its etcd this id, so commands take that etcd for the cluster that was backed up.
  const token = 'distant';
  const { clusterId } = computeMembership([{ name: 'm1', peerUrls: ['http://127.0.0.1:2380'] }], token);
  const cluster = await writeAgedRepository(age, clusterId, (key, body, modifiedAtMs) => {
    s3.bucket.write(key, { body, modifiedAtMs });
  });
  const link = owned.use(await CountingLink.start(s3.server.endpoint));
  writeFileSync(dir.file('key'), AGE_KEY.identity, { mode: 0o600 });
  const keyFlags = age.encryption === undefined ? [] : ['--identity-file', dir.file('key')];
  const flags = [
    ...s3.flags.map((word) => (word === s3.server.endpoint ? link.endpoint : word)),
    ...['--cluster-name', POSITION.cluster],
  ];
  const store = owned.adopt(await openStore(s3.spec), (used) => used.close?.());
  const inventory = await readInventory(store, POSITION.cluster);
  const kept = owned.move();
  return {
    bucket: s3.bucket,
    cluster,
    inventory,
    link,
    flags,
    keyFlags,
    /** Starts an etcd with the newest state. */
    startEtcd: () => bootRestored([...flags, ...keyFlags, '--initial-cluster-token', token]),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}
