import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { expectFailure, runCli, untilServing } from '../fixture/index.ts';
import { expectStep } from '../recover/printed-commands.ts';

/** AlarmRequest: action ACTIVATE (1), alarm CORRUPT (2), no member. */
const RAISE_CORRUPT = Buffer.from([0x08, 1, 0x18, 2]);
const SOUND = 'x'.repeat(64);

/** Returns the words of the last command in a text. */
function printedCommand(text: string): string[] {
  return [...text.matchAll(/`etcd-ops ([^`]+)`/g)].at(-1)![1]!.split(' ');
}

async function damage(member: TestEtcd['members'][number]): Promise<void> {
  await member.stop();
  const database = join(member.dataDir, 'member', 'snap', 'db');
  await writeFile(database, (await readFile(database, 'latin1')).replaceAll(SOUND, 'y'.repeat(64)), 'latin1');
  await member.restart();
}

describe('members with other data', skipFor(missingServers()), () => {
  test('the printed commands end the alarm CORRUPT of a single member if it equals its backups, and else rebuild it', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const where = ['--endpoints', etcd.endpoint, '--bucket', scratch.path, '--cluster-name', 'prod'];
    const raise = async (): Promise<void> => {
      using member = new EtcdMember(etcd.endpoint, { endpoints: [] });
      await member.request({ service: 'Maintenance', name: 'Alarm' }, RAISE_CORRUPT);
    };
    await etcd.etcdctl('put', 'marked', SOUND);
    expect(await runCli(['snapshot', '--once', ...where])).toMatchObject({ exitCode: 0 });
    await raise();
    const repair = printedCommand((await runCli(['members', ...where])).stdout);
    expect(await runCli(repair)).toMatchObject({ exitCode: 0 });
    await etcd.etcdctl('put', 'later', 'v');

    await damage(etcd.members[0]!);
    await raise();
    const refused = await runCli(repair);
    expectFailure(refused, { code: 'PROOF_FAILED', exitCode: 11, says: /differs from the backups/ });
    const pathFlags = ['--data-dir', scratch.file('made'), '--start-data-dir', etcd.dataDir];
    const running = await runCli([...printedCommand(refused.stderr), ...pathFlags]);
    expectStep(running, /^Stop etcd/);
    await etcd.kill();
    const made = await runCli([...printedCommand(running.stderr), '--yes', '-o', 'json']);
    expect(made.stderr).toMatch(/is not used: its data differs from the backups/);
    // The log has checksums, and still holds the write that followed the backup.
    expect(JSON.parse(made.stdout)).toMatchObject({ revision: 3 });
  });

  test('a single backup comes from the majority, and fails without one', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ members: 3 });
    await etcd.etcdctl('put', 'marked', SOUND);
    const endpoints = ['--endpoints', etcd.endpoint];
    const members = async (): Promise<{ hashes: string; members: { id: string }[] }> =>
      (JSON.parse((await runCli(['members', ...endpoints, '-o', 'json'])).stdout) as { clusters: never[] })
        .clusters[0]!;
    await untilServing(etcd.endpoints);
    expect((await members()).hashes).toBe('equal');
    await damage(etcd.members[0]!);
    await untilServing(etcd.endpoints);
    const found = await members();
    expect(found.hashes).toBe('different');
    const damaged = found.members[0]!.id;
    const once = ['snapshot', '--once', ...endpoints, '--bucket', scratch.path, '--cluster-name', 'prod'];
    expect(await runCli(once)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('backup-from-majority') });
    const { timelines } = await readInventory(new LocalStore(scratch.path), 'prod');
    expect(timelines.flatMap(({ fulls }) => fulls.map(({ manifest }) => manifest.memberId))).toEqual([
      expect.not.stringMatching(damaged),
    ]);

    await etcd.members[2]!.kill();
    await untilServing(etcd.endpoints.slice(0, 2));
    const refused = await runCli(once);
    expect(refused).toMatchObject({ exitCode: 11, stderr: expect.stringContaining('hold different data') });

    // The damaged member is the last one that lives.
    await etcd.members[1]!.kill();
    const { stderr } = await runCli(['recover', 'quorum', ...once.slice(2)]);
    expect(stderr).toContain(
      `the last state of ${etcd.endpoint} is not backed up, because its data differs from the backups`,
    );
  });
});
