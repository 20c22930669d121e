import { spawn, spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { finishKilledRestore } from './finish-killed.ts';
import { MARKER } from './stage-marker.ts';

let home: string;
let members: { member: string; dataDir: string; walDir?: string }[];
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'etcd-ops-finish-'));
  members = ['m1', 'm2'].map((member) => ({ member, dataDir: join(home, member) }));
});
afterEach(async () => {
  await rm(home, { recursive: true });
});

const RESULT = { revision: 7 };

/** Code for another process: restores the members and runs `then` after this many have appeared. */
function restoring(published: number, then: string): string[] {
  const module = join(import.meta.dirname, 'member-stages.ts');
  const script = `
    import { writeFileSync } from 'node:fs';
    import { join } from 'node:path';
    import { MemberStages } from ${JSON.stringify(module)};
    const stages = await MemberStages.prepare(${JSON.stringify(members)}.map(({ member, ...dirs }) => ({ member: { name: member }, ...dirs })));
    for (const { databasePath, member } of stages.members) writeFileSync(databasePath, member.name);
    await stages.sign({ id: 'request', result: ${JSON.stringify(RESULT)} });
    for (const { data } of stages.members.slice(0, ${published})) await data.publish();
    ${then}
  `;
  return ['--input-type=module', '-e', script];
}

function killedAfter(published: number): void {
  const script = restoring(published, `process.kill(process.pid, 'SIGKILL');`);
  const { signal, stderr } = spawnSync(process.execPath, script, { encoding: 'utf8' });
  expect(signal, stderr).toBe('SIGKILL');
}

test.each([1, 2])(
  'is finished when %i of two members had appeared, in missing and in empty directories',
  async (published) => {
    await mkdir(members[1]!.dataDir);
    killedAfter(published);
    // As if an etcd had started from the first one.
    await writeFile(join(home, 'm1/member/snap/db'), 'booted');
    expect(await finishKilledRestore(members, 'request')).toEqual(RESULT);
    expect(await readFile(join(home, 'm1/member/snap/db'), 'utf8')).toBe('booted');
    expect(await readFile(join(home, 'm2/member/snap/db'), 'utf8')).toBe('m2');
    expect(await readdir(home)).toEqual(['m1', 'm2']);
    expect(await readdir(join(home, 'm2'))).toEqual(['member']);
    expect(await finishKilledRestore(members, 'request')).toEqual(RESULT);
  },
);

test('starts again when no member had appeared', async () => {
  killedAfter(0);
  expect(await finishKilledRestore(members, 'request')).toBeUndefined();
  expect(await readdir(home)).toEqual(['m1.part', 'm2.part']);
});

test('gives no result for another request, or when a member directory now belongs to another process', async () => {
  killedAfter(1);
  expect(await finishKilledRestore(members, 'another')).toBeUndefined();
  await rm(join(home, 'm2.part'), { recursive: true });
  await mkdir(join(home, 'm2/member'), { recursive: true });
  expect(await finishKilledRestore(members, 'request')).toBeUndefined();
  expect(await readdir(join(home, 'm2/member'))).toEqual([]);
});

test('is not undone by a suspended process that seemed dead', async () => {
  const then = `
    process.kill(process.pid, 'SIGSTOP');
    await stages.members[1].data.publish().catch((error) => console.log(error.code));
    await stages.discard();
  `;
  const child = spawn(process.execPath, restoring(1, then), { stdio: ['ignore', 'pipe', 'inherit'] });
  const said = text(child.stdout);
  const stateOf = async () => (await readFile(`/proc/${child.pid}/stat`, 'latin1')).split(') ')[1]![0];
  await vi.waitFor(async () => expect(await stateOf()).toBe('T'), { timeout: 60_000 });
  for (const part of ['m1.part', 'm2.part']) {
    const marker = join(home, part, MARKER);
    // What a restore in another container finds after 15 s: no heartbeat.
    await writeFile(marker, JSON.stringify({ ...JSON.parse(await readFile(marker, 'utf8')), pid: undefined }));
  }
  expect(await finishKilledRestore(members, 'request')).toEqual(RESULT);
  child.kill('SIGCONT');
  expect(await said).toBe('TARGET_OCCUPIED\n');
  expect(await readdir(home)).toEqual(['m1', 'm2']);
  for (const name of ['m1', 'm2']) expect(await readFile(join(home, name, 'member/snap/db'), 'utf8')).toBe(name);
});
