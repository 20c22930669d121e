import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { knownHistory, runCliOk } from '../fixture/index.ts';

test('every command that takes a snapshot file finds it in a compressed tar', skipFor(missingServers()), async () => {
  const { snapshot, moments } = await knownHistory();
  await using scratch = tempDir();
  copyFileSync(snapshot, scratch.file('snapshot'));
  writeFileSync(scratch.file('cluster.rkestate'), '{}');
  const archive = scratch.file('backup.tgz');
  execFileSync('tar', ['-czf', archive, '-C', scratch.path, 'cluster.rkestate', 'snapshot']);
  const json = async (...args: string[]): Promise<unknown> =>
    JSON.parse((await runCliOk([...args, '-o', 'json'])).stdout);
  const { revision } = moments.head;

  const restored = await json('restore', '--from-file', archive, '--data-dir', scratch.file('data'));
  expect(restored).toMatchObject({ revision, full: { key: archive } });
  expect(await json('hash', archive)).toMatchObject({ revision });
  expect(await json('inspect', archive)).toMatchObject({ revision, trailingHash: 'right' });
  expect(await json('usage', '--from-file', archive)).toMatchObject({ revision });
  expect(await json('import', '--from-files', archive, '--bucket', scratch.file('store'))).toMatchObject({ fulls: 1 });
});
