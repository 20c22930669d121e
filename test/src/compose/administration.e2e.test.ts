import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { callApi, listAnswerSchema, restoreAnswerSchema } from '@etcd-ops/bus';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { missingPreviousRelease, PREVIOUS_RELEASE } from '../releases/previous-release.ts';
import { buildImage, buildS3Image, composeProject, IMAGE, type ComposeProject } from './compose-project.ts';
import { ROOT, whyNoCompose } from './docker.ts';
import { dockerOk, MEMBERS, outsideServers, type OutsideServers } from './outside-servers.ts';

const RELEASED_IMAGE = `etcd-ops:test-${PREVIOUS_RELEASE.version}`;
const PREFIX = `etcd-ops-months-${process.pid}`;
const ZONE = 'Asia/Shanghai';
/** The lease of a lost machine expires after three minutes. */
const WAIT = { timeoutMs: 360_000, intervalMs: 3_000 };

/** A project in a folder of its own stands for a machine. */
interface Machine extends ComposeProject {
  folder: string;
  up(): Promise<string>;
  tool(...args: string[]): Promise<string>;
  edit(file: string, old: string | RegExp, text: string): void;
}

function machine(name: string, folder: string, files = ['compose.yaml']): Machine {
  // The shell's zone would take precedence over that of .env.
  const project = composeProject(
    `${PREFIX}-${name}`,
    files.map((file) => join(folder, file)),
    { TZ: undefined },
  );
  return {
    ...project,
    folder,
    up: () => project.run(['up', '--wait'], WAIT.timeoutMs),
    tool: (...args) => project.run(['run', '--rm', '-T', ...args], WAIT.timeoutMs),
    edit: (file, old, text) =>
      writeFileSync(join(folder, file), readFileSync(join(folder, file), 'utf8').replace(old, text)),
  };
}

test(
  'a fleet of the previous release is upgraded, mistyped, given new keys, extended, lost, and restores by a local time',
  { timeout: 2_400_000 },
  async (context) => {
    const reason = missingPreviousRelease() ?? (await whyNoCompose()) ?? (await buildImage()) ?? (await buildS3Image());
    if (reason !== undefined) return context.skip(reason);
    await using scratch = tempDir();
    await using first = machine('first', scratch.file('first'));
    await using second = machine('second', scratch.file('second'), ['compose.yaml', 'compose.second.yaml']);
    await using rebuilt = machine('rebuilt', scratch.file('copy'));
    await using outside = await outsideServers(PREFIX);
    await Promise.all([outside.startS3('old-secret'), outside.startEtcd()]);

    const time = await first.explaining(async () => {
      await installRelease(first, outside, scratch.file('release'));
      await upgrade(first);
      await mistypeWithNewSecret(first, outside);
      await rotateEncryptionKey(first);
      cpSync(first.folder, rebuilt.folder, { recursive: true });
      const billing = `  - { name: billing, endpoints: ['${outside.endpoints[0]}'] }\n`;
      appendFileSync(join(first.folder, 'fleet/clusters.yaml'), billing);
      await first.tool('apply');
      await store(first, outside, 'wanted', 'billing');
      const wantedMs = Date.now() + 1_000;
      await addMachine(first, second, outside);
      await eventually(() => Date.now() > wantedMs + 1_000);
      await first.run(['stop', 'watcher', 'uploader']);
      await outside.etcdctl('put', '/key', 'by the second machine');
      await eventually(
        async () => (await first.tool('cli', 'get', '/key', '--cluster-name=prod')).includes('second machine'),
        WAIT,
      );
      return new Date(wantedMs).toLocaleString('sv', { timeZone: ZONE });
    });
    await first.run(['kill']);
    await second.run(['kill']);

    await rebuilt.explaining(async () => {
      await rebuilt.tool('setup');
      await rebuilt.up();
      await store(rebuilt, outside, 'after the loss');
      await eventually(() => outside.webhookCalls.join().includes('billing is no longer backed up'), WAIT);
      const shown = await rebuilt.tool('--entrypoint=sh', 'cli', '-c', 'etcd-ops status || [ $? = 8 ]');
      expect(shown).toContain('billing is no longer backed up');
      await restoreCluster(rebuilt, outside, time);
    });
  },
);

function unpack(checkout: string, image: string, { folder }: Machine): void {
  mkdirSync(folder, { recursive: true });
  const input = execFileSync(join(checkout, 'tools/release/pack-compose.sh'), [image]);
  execFileSync('tar', ['-xz', '-C', folder], { input });
}

async function installRelease(first: Machine, outside: OutsideServers, checkout: string): Promise<void> {
  mkdirSync(checkout);
  execFileSync('sh', ['-c', 'git archive "$0" | tar -x -C "$1"', PREVIOUS_RELEASE.commit, checkout], { cwd: ROOT });
  await dockerOk('build', '-t', RELEASED_IMAGE, '-f', join(checkout, 'deploy/Dockerfile'), checkout);
  unpack(checkout, RELEASED_IMAGE, first);
  await first.tool('setup');
  first.edit('.env', "KEY_ID=''", 'KEY_ID=fleet');
  first.edit('.env', "ACCESS_KEY=''", 'ACCESS_KEY=old-secret');
  first.edit('.env', /\{"webhook.*\}/, JSON.stringify({ webhook: { url: outside.webhookUrl } }));
  first.edit('.env', /$/, `ETCD_OPS_NATS_PORT=${outside.natsPort}\nFLEET_NATS_LISTEN=${outside.address}\n`);
  first.edit('fleet/clusters.yaml', 's3://CHANGE-ME', `s3://backups\n    endpoint: ${outside.s3Url}`);
  first.edit('fleet/clusters.yaml', /\[https:\/\/CHANGE-ME.*/s, `${JSON.stringify(outside.endpoints)}\n`);
  await first.up();
  await store(first, outside, 'before the upgrade');
}

/** Writes a value, and waits until the bucket has it. */
async function store(at: Machine, outside: OutsideServers, value: string, cluster = 'prod'): Promise<void> {
  const { header } = JSON.parse(await outside.etcdctl('put', '/key', value, '-w', 'json')) as {
    header: { revision: number };
  };
  await using operator = await at.connect();
  await eventually(async () => {
    const { ranges } = await callApi(operator, 'list', { cluster }, { answer: listAnswerSchema });
    return ranges.some(({ to }) => to >= header.revision);
  }, WAIT);
}

async function upgrade(first: Machine): Promise<void> {
  unpack(ROOT, IMAGE, first);
  first.edit('.env', /^TZ=.*/m, `TZ=${ZONE}`);
  await first.up();
  const status: unknown = JSON.parse(await first.tool('cli', 'status', '-o', 'json'));
  expect(status).toMatchObject({ clusters: [{ schedules: { timezone: 'UTC' } }] });
  const containers = (await first.run(['ps', '-aq'])).trim().split('\n');
  expect(await dockerOk('inspect', '-f', '{{range .Mounts}}{{.Name}} {{end}}', ...containers)).not.toMatch(
    /[0-9a-f]{64}/,
  );
}

async function mistypeWithNewSecret(first: Machine, outside: OutsideServers): Promise<void> {
  const mistake = /clusters\.yaml, line \d+: the cluster prod: there is no setting 'endpoinst'/;
  await outside.startS3('new-secret');
  first.edit('.env', 'old-secret', 'new-secret');
  first.edit('fleet/clusters.yaml', 'endpoints:', 'endpoinst:');
  await expect(first.up()).rejects.toThrow("didn't complete successfully");
  await store(first, outside, 'despite the mistake');
  await eventually(() => mistake.test(outside.webhookCalls.join()), WAIT);
  first.edit('fleet/clusters.yaml', 'endpoinst:', 'endpoints:');
  expect(await first.tool('apply', '--plan')).toContain('Plan only');
  expect(await first.tool('cli', 'status')).toMatch(mistake);
}

async function rotateEncryptionKey(first: Machine): Promise<void> {
  const [key, old] = [join(first.folder, 'keys/key.txt'), join(first.folder, 'keys/old.txt')];
  renameSync(key, old);
  rmSync(join(first.folder, 'fleet/recipients.txt'));
  await first.tool('setup');
  appendFileSync(key, readFileSync(old));
  await first.up();
  expect(await first.tool('cli', 'status')).not.toContain('not applied');
}

async function addMachine(first: Machine, second: Machine, { address }: OutsideServers): Promise<void> {
  await first.tool('setup', 'second-machine', address);
  await first.up();
  renameSync(join(first.folder, 'second-machine'), second.folder);
  await second.tool('setup');
  await second.up();
}

async function restoreCluster(rebuilt: Machine, outside: OutsideServers, time: string): Promise<void> {
  await outside.removeEtcd();
  await using operator = await rebuilt.connect();
  const request = { cluster: 'prod', time, allMembers: true, wait: true };
  const reply = await callApi(operator, 'restore', request, { answer: restoreAnswerSchema, timeoutMs: WAIT.timeoutMs });
  expect(reply, JSON.stringify(reply)).toMatchObject({ state: 'done' });
  const found = await rebuilt.exec('restorer', 'find', '/restored', '-name', 'member', '-printf', '%h\n');
  const dataDirs = found.trim().split('\n').toSorted();
  expect(dataDirs).toHaveLength(MEMBERS.length);
  await outside.startEtcd({ volume: `${PREFIX}-rebuilt_restored`, dataDirs });
  await outside.etcdctl('endpoint', 'health');
  expect(await outside.etcdctl('get', '/key', '--print-value-only')).toBe('wanted');
  await store(rebuilt, outside, 'after the restore');
}
