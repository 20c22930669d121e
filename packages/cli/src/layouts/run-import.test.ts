import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describeError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { tryCommand } from '../command-line/testing/type-command.ts';
import { importCommand } from './import-command.ts';

const GOLDEN = fileURLToPath(new URL('../../../core/src/formats/bolt/golden/etcd-3.4.23-snapshot.db', import.meta.url));

test('an empty snapshot is called empty, its path and reason are told once, and the others are imported', async () => {
  await using dir = tempDir();
  const empty = dir.file('empty.db');
  writeFileSync(empty, '');
  const files = ['--from-files', GOLDEN, '--from-files', empty];
  const { printed, error } = await tryCommand(importCommand, ...files, '--bucket', dir.file('store'));
  expect(error).toMatchObject({ code: 'OBJECT_DAMAGED' });
  const said = `${printed}\n${describeError(error)}`;
  expect(said).toContain('Imported 1 full snapshot and 0 deltas with 0 changes into');
  expect(said.split(empty)).toHaveLength(2);
  expect(said.match(/is empty/g)).toHaveLength(1);
});
