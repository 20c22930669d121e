import { mkdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { registerDaemon } from '@etcd-ops/daemon';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readConfigDigests } from '../daemon/config-digests.ts';
import { findEditedFile, findHostProblems } from './host-problems.ts';

test.for<[string, string[]]>([
  ['max-backups: 30', ['max-backups']],
  ['keep-daily: 7', ['max-backups', 'keep-daily']],
  ['# Reviewed.\nsnapshot:\n  max-backups: "7"', []],
  ['max-backups: 7\ngc:\n  keep-daily: 3', []],
])('the file %j needs a restart for %j', async ([text, settings]) => {
  await using dir = tempDir();
  const [file, stateDir] = [dir.file('config.yaml'), dir.file('state')];
  const store = { provider: 'Local', bucket: dir.path };
  const clusters = [clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: ['etcd.invalid:2379'], store })];
  await writeFile(file, 'max-backups: 7');
  registerDaemon({ stateDir, clusters, config: await readConfigDigests(file) }, {});
  await writeFile(file, text);
  expect(await findEditedFile(stateDir, 'prod')).toEqual(
    settings.length === 0 ? [] : [{ id: 'restart-needed', facts: { file, settings } }],
  );
  expect(await findEditedFile(stateDir, 'other')).toEqual([]);
});

test('what one-off backups have set aside is reported, although no daemon has left a record', async () => {
  await using dir = tempDir();
  mkdirSync(dir.file('nats', 'jetstream.set-aside-1-backlog'), { recursive: true });
  const problems = await findHostProblems(
    {},
    { cluster: 'prod', stateDir: dir.path, disk: undefined, ownStateDir: dir.path },
  );
  expect(problems.map(({ id }) => id)).toEqual(['nats-set-aside']);
});
