import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { describe, expect, test } from 'vitest';
import { expectFailure, Keys, startBackedUpEtcd } from '../fixture/index.ts';

describe('encrypted backups', skipFor(missingServers()), () => {
  test('show no key or value, and are restored only with their identity', async () => {
    const identity = await generateX25519Identity();
    await using cluster = await startBackedUpEtcd({
      flags: ['--encryption-recipients', await identityToRecipient(identity)],
      prepare: (keys) => keys.put('/clear-text/full', 'clear-text in the full'),
    });
    const { scratch, keys, repository, store } = cluster;
    await keys.put('/clear-text/delta', 'clear-text in a delta');
    await store();

    const entries = readdirSync(join(repository.bucket, repository.cluster), { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
    expect(files.length).toBeGreaterThan(2);
    expect(files.filter((path) => readFileSync(path).includes('clear-text'))).toEqual([]);

    const file = scratch.file('identity');
    writeFileSync(file, await generateX25519Identity(), { mode: 0o600 });
    const restore = ['restore', '--data-dir', scratch.file('restored'), '--identity-file', file];
    expectFailure(await repository.run(restore), { code: 'IDENTITY_MISSING', exitCode: 13 });
    writeFileSync(file, identity);
    await using restored = await repository.boot(['--identity-file', file]);
    expect(await new Keys(restored).moment()).toEqual(await keys.moment());
  });
});
