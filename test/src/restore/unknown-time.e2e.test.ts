import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JobAnswer, RestoreAnswer } from '@etcd-ops/bus';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, runCli, startDaemon } from '../fixture/index.ts';

/** The state at the start of a pause counts as known for five seconds. */
const INTO_PAUSE_MS = 6_000;
const UNKNOWN = /The state at \S+ is unknown/;

test('a time while the daemon was stopped is restored only by choice', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const repository = new Repository(scratch.file('backups'));
  const keys = new Keys(etcd);
  const flags = [...repository.flags, '--endpoints', etcd.endpoint, '--restore-root', scratch.path];
  await using stopped = await startDaemon(flags, { stateDir: repository.stateDir });
  const before = await keys.put('/order', 'placed');
  await stopped.tasks.store(before);
  await stopped.stop();
  const after = await keys.put('/order', 'paid');
  await sleep(INTO_PAUSE_MS);
  const time = new Date().toISOString();

  const dataDir = scratch.file('restored');
  const restore = ['restore', ...repository.flags, '--data-dir', dataDir];
  const offeredRevisions = async (): Promise<number[]> => {
    const { exitCode, stderr } = await runCli([...restore, '--time', time]);
    expect([exitCode, existsSync(dataDir)], stderr).toEqual([5, false]);
    const commands = stderr.split(`\`etcd-ops ${restore.join(' ')} `).slice(1);
    return commands.map((rest) => Number(/^--revision (\d+) --timeline 1`/.exec(rest)?.[1]));
  };
  expect(await offeredRevisions()).toEqual([before]);

  await using daemon = await startDaemon(flags, { stateDir: repository.stateDir });
  await daemon.tasks.store(after);
  expect(await offeredRevisions()).toEqual([before, after]);
  const older = { revision: before, warnings: expect.arrayContaining([expect.stringMatching(UNKNOWN)]) };
  expect(await repository.json(['restore', '--data-dir', dataDir, '--time', time, '--allow-older'])).toMatchObject(
    older,
  );
  const rollback = ['rollback', '/order', '--plan', '--endpoints', etcd.endpoint, '--time', time];
  expect(await runCli([...rollback, ...repository.flags])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(UNKNOWN),
  });

  const ask = async <Answer = RestoreAnswer>(subject: string, fields: object): Promise<Answer> =>
    (
      await daemon.tasks.bus.nc.request(`etcdops.${subject}`, JSON.stringify(fields), { timeout: 120_000 })
    ).json<Answer>();
  const request = { cluster: repository.cluster, time, dataDir: scratch.file('requested') };
  const choices = [before, after].map((revision) => ({ revision, request: { revision, dataDir: request.dataDir } }));
  const refused = { error: { code: 'TIME_UNCERTAIN', choices } };
  expect(await ask('plan', request)).toMatchObject(refused);
  const reply = await ask('restore', { ...request, wait: true });
  expect(reply).toMatchObject({ state: 'failed', ...refused });
  const chosen = await ask('restore', reply.error!.choices![1]!.request!);
  expect(chosen).toMatchObject({ state: 'done', summary: { revision: after } });
  const allowed = await ask('restore', { ...request, dataDir: scratch.file('older'), allowOlder: true, wait: true });
  for (const answer of [allowed, await ask<JobAnswer>('job', { id: allowed.id })]) {
    expect(answer).toMatchObject({ state: 'done', warnings: older.warnings, summary: { revision: before } });
  }
  const read = await ask('get', { cluster: repository.cluster, time, key: '/order' });
  expect(read).toMatchObject({ warnings: older.warnings });
});

test('a time whose deltas have expired is written back only by choice', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const repository = new Repository(scratch.file('backups'));
  const keys = new Keys(etcd);
  const flags = [...repository.flags, '--endpoints', etcd.endpoint];
  await keys.put('/invoice', 'open');
  const before = await keys.put('/order', 'placed');
  await using daemon = await startDaemon(flags, { stateDir: repository.stateDir });
  await repository.reaches(before);
  await daemon.tasks.store(await keys.put('/order', 'paid'));
  await sleep(INTO_PAUSE_MS);
  const time = new Date().toISOString();
  const after = await keys.put('/order', 'shipped');
  await daemon.tasks.store(after);
  await repository.json(['backup', '--endpoints', etcd.endpoint]);
  const { deltas } = (await readInventory(new LocalStore(repository.bucket), repository.cluster)).timelines[0]!;
  for (const { key } of deltas) rmSync(join(repository.bucket, key));

  const restore = ['restore', ...repository.flags, '--data-dir', scratch.file('restored'), '--time', time];
  const rollback = ['rollback', '/order', '/invoice', ...flags, '--time', time];
  for (const command of [restore, [...rollback, '--yes']]) {
    const { exitCode, stderr } = await runCli(command);
    const offered = `\`etcd-ops ${command.slice(0, 3).join(' ')} [^\`]* --revision (\\d+) --timeline 1\``;
    const revisions = [...stderr.matchAll(new RegExp(offered, 'g'))].map((match) => Number(match[1]));
    expect([exitCode, revisions], stderr).toEqual([5, [before, after]]);
  }
  expect([existsSync(scratch.file('restored')), await keys.revision()]).toEqual([false, after]);
  const shown = { exitCode: 0, stdout: expect.stringMatching(UNKNOWN) };
  expect(await runCli([...rollback, '--plan', '--yes'])).toMatchObject(shown);
  expect(await runCli([...rollback, '--yes', '--allow-older'])).toMatchObject(shown);
  expect(await keys.revision()).toBeGreaterThan(after);
  expect(await runCli([...restore, '--allow-older'])).toMatchObject({ exitCode: 0 });
});
