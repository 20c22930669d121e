import { mkdirSync, writeFileSync } from 'node:fs';
import { LocalStore } from '@etcd-ops/core';
import { UnflushedMark } from '@etcd-ops/daemon';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { resolveInSource } from '../mirror/backups-of.ts';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand, withOptions } from '../command-line/testing/type-command.ts';
import { diffCommand } from '../moments/diff-command.ts';
import { getCommand } from '../moments/get-command.ts';
import { historyCommand } from '../moments/history-command.ts';
import { pinCommand } from '../retention/pin-command.ts';
import { restoreCommand } from '../restore/restore-command.ts';
import { usageCommand } from '../moments/usage-command.ts';
import type { RunnableCommand } from '../options/define-command.ts';
import { flushCaptured, growingBackups } from './flush-captured.ts';
import type { CapturedBy } from './request-flush.ts';

test('a daemon that has stopped leaves nothing to flush, unlike one that has died or lacked the store', async () => {
  await using dir = tempDir();
  const flush = (capturedBy?: CapturedBy) => {
    const options = { clusterName: 'prod', ...(capturedBy && { capturedBy }) };
    return growingBackups(new LocalStore(dir.path), options).flush({ kind: 'latest' });
  };
  for (const capturedBy of [undefined, {}, { stateDir: dir.path }]) expect(await flush(capturedBy)).toBeUndefined();
  await new UnflushedMark(dir.path, 'prod').set();
  expect(await flush({ stateDir: dir.path })).toMatchObject({ unreachable: dir.path, leftAt: expect.any(String) });
  await new UnflushedMark(dir.path, 'prod').clear();
  writeFileSync(dir.file('nats.json'), '{}');
  expect(await flush({ stateDir: dir.path })).toMatchObject({ unreachable: dir.path });
});

test('a fleet that cannot be asked is named', async () => {
  await using dir = tempDir();
  // The missing file ends the attempt before anything is dialled.
  const nats = { nats: ['nats://nats.invalid:4222'], natsCreds: dir.file('missing.creds') };
  expect(await flushCaptured({ capturedBy: { nats }, clusterName: 'prod' }, {})).toMatchObject({
    unreachable: 'NATS',
    reason: expect.stringContaining('missing.creds'),
  });
});

test.for<[string, RunnableCommand]>([
  ['restore --plan', restoreCommand],
  ['pin latest --reason test', pinCommand],
  ['get k1', getCommand],
  ['history k1', historyCommand],
  ['diff 22@2 latest', diffCommand],
  ['usage', usageCommand],
])('%s asks the daemon for its changes, and names one that does not answer', async ([line, command]) => {
  await using backups = await forkedBackups();
  const stateDir = backups.scratch.file('dead-daemon');
  mkdirSync(stateDir);
  writeFileSync(`${stateDir}/nats.json`, '{}');
  const notes: unknown[] = [];
  const run: RunnableCommand['run'] = (...call) => {
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => notes.push(text) > 0);
    return command.run(...call);
  };
  const onHost = withOptions(
    { ...command, run },
    { capturedBy: { stateDir }, cacheDir: backups.scratch.file('cache') },
  );
  const printed = await typeCommand(onHost, ...line.split(' ').slice(1), ...backups.flags);
  expect(printed + notes.join('')).toContain('dead-daemon');
});

test('a mirror learns which changes its backups may lack', async ({ signal }) => {
  await using backups = await forkedBackups();
  const { repository, scratch } = backups;
  writeFileSync(scratch.file('nats.json'), '{}');
  const source = { store: repository.store, readInventory: () => repository.inventory() };
  const options = { clusterName: 'test', capturedBy: { stateDir: scratch.path } };
  const resolved = await resolveInSource(source as never, { kind: 'latest' }, options as never, signal);
  expect(resolved.backups.unstored).toMatchObject({ unreachable: scratch.path });
});

test('only a restore of the old timeline says what that lacks', async () => {
  await using backups = await forkedBackups();
  const former = { timeline: 1, revision: 900, at: new Date().toISOString() };
  await backups.repository.addWriter({ host: 'cp1', endpoints: [], timeline: 2, headRevision: 1, former });
  const plan = (...flags: string[]) => typeCommand(restoreCommand, '--plan', ...flags, ...backups.flags.slice(0, -2));
  expect(await plan('--timeline', '1')).toContain('had reached revision 900');
  const newest = await plan();
  expect(newest).not.toContain('MISSING');
  expect(newest).not.toContain('state directory');
});
