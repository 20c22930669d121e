import { writeFileSync } from 'node:fs';
import { freePorts, natsOrSkip, tempDir } from '@etcd-ops/test-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { applyCommand } from './apply-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import { findTargets } from '../members/members-targets.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { runApply } from './run-apply.ts';
import type { ApplyOptions } from './apply-flags.ts';

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

const CLOSED = `127.0.0.1:${(await freePorts(1))[0]}`;
const PROD = `clusters: [{ name: prod, endpoints: ['${CLOSED}'], store: { provider: Local, bucket: /b } }]\n`;

async function apply(...line: string[]): Promise<void> {
  const read = await readCommandLine(applyCommand, line, {});
  if (read.kind === 'help') throw new Error('help was asked for');
  await runApply(read.options as unknown as ApplyOptions);
}

test('with --wait, apply waits for a NATS that starts later, and says what for', async (context) => {
  await using scratch = tempDir();
  await using nats = await natsOrSkip(context);
  await nats.stop();
  const config = scratch.file('clusters.yaml');
  writeFileSync(config, PROD);

  const notes: string[] = [];
  const waiting = Promise.withResolvers<void>();
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    notes.push(String(text));
    if (notes.join('').includes('waiting for NATS')) waiting.resolve();
    return true;
  });
  const output: string[] = [];
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => output.push(String(text)) > 0);

  const where = ['--config', config, '--nats', nats.url];
  await expect(apply(...where)).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
  expect(notes).toEqual([]);

  const applied = apply(...where, '--wait', '5m');
  await Promise.race([waiting.promise, applied]);
  await nats.start();
  await applied;
  expect(notes[0]).toMatch(
    /^etcd-ops: waiting for NATS, up to 300 s: Connecting to NATS at nats:\/\/127\.0\.0\.1:\d+: /,
  );
  expect(output.join('')).toMatch(/^\+ cluster prod: new\n.*\n1 cluster; new: prod\n$/m);

  // Another host may have its certificates elsewhere.
  const store = optionsOfStore({ provider: 'Local', bucket: 'default.bak' });
  await using found = await findTargets({ ...store, nats: [nats.url], cacert: '/own/ca.crt' });
  const access = { endpoints: [CLOSED], tls: { caFile: '/own/ca.crt' } };
  expect(found.targets).toMatchObject([{ cluster: 'prod', access }]);
});

test.for([
  ['notifications: { command: [/bin/true] }', true],
  ['preset: recommended', false],
] as const)(
  'a file with "%s" gets the warning that its alerts are not applied: %s',
  async ([line, isWarned], context) => {
    await using scratch = tempDir();
    await using nats = await natsOrSkip(context);
    writeFileSync(scratch.file('clusters.yaml'), `${line}\nclusters: []\n`);
    const notes = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await apply('--config', scratch.file('clusters.yaml'), '--nats', nats.url);
    expect(notes.mock.calls.join().includes('ETCD_OPS_SCHEDULER_NOTIFICATIONS')).toBe(isWarned);
  },
);

test('apply warns about a new cluster that does not respond, and under Compose always about a loopback address', async (context) => {
  await using scratch = tempDir();
  await using nats = await natsOrSkip(context);
  writeFileSync(scratch.file('clusters.yaml'), PROD);
  const notes = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const warnings = async (): Promise<string> => {
    notes.mockClear();
    await apply('--config', scratch.file('clusters.yaml'), '--nats', nats.url);
    return notes.mock.calls.join();
  };
  const first = await warnings();
  expect(first).toMatch(new RegExp(`prod: etcd cannot be backed up .*ECONNREFUSED ${CLOSED}`));
  expect(first).not.toContain('Docker host');
  expect(await warnings()).toBe('');
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'docker compose run --rm cli');
  expect(await warnings()).toContain(`prod: In a container, ${CLOSED} is the container itself`);
});
