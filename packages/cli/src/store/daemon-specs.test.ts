import { chmodSync, mkdirSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { tempDir, withoutRoot } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { withoutMissingFiles } from './daemon-specs.ts';

test('credentials in an inaccessible directory are kept, so that reading them reports the cause', async () => {
  await using dir = tempDir();
  chmodSync(dir.path, 0o755);
  mkdirSync(dir.file('closed'), { mode: 0o600 });
  const keptOf = (folder: string): unknown[] => {
    const [tls, credentials] = [{ caFile: dir.file(folder, 'ca.crt') }, { file: dir.file(folder, 's3.json') }];
    const store = { provider: 'S3', bucket: 'backups', credentials };
    const spec = withoutMissingFiles(
      clusterSpecSchema.parse({ version: 1, name: 'a', endpoints: ['a:2379'], tls, store }),
    );
    return ['tls' in spec, 'credentials' in spec.store];
  };
  using _ = withoutRoot();
  expect(keptOf('closed')).toEqual([true, true]);
  expect(keptOf('absent')).toEqual([false, false]);
});
