import { mkdirSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { refuseMistakenFolders } from './refuse-mistaken-folders.ts';

test.for(['store', 'destination'])('a mistaken %s is refused unless it is registered or has backups', async (role) => {
  await using dir = tempDir();
  const sound = { version: 1, name: 'prod', endpoints: ['a:2379'], store: { provider: 'Local', bucket: '/backups' } };
  const store = { provider: 'Local', bucket: dir.path, mistakenFor: 'nas:/export' };
  const spec = clusterSpecSchema.parse({
    ...sound,
    ...(role === 'store' ? { store } : { destinations: [{ name: 'far', store }] }),
  });
  mkdirSync(dir.file('other/t00000001'), { recursive: true });
  expect(() => refuseMistakenFolders(spec, clusterSpecSchema.parse(sound))).toThrow('not to nas:/export');
  expect(() => refuseMistakenFolders(spec, spec)).not.toThrow();
  mkdirSync(dir.file('prod/t00000001'), { recursive: true });
  expect(() => refuseMistakenFolders(spec)).not.toThrow();
});
