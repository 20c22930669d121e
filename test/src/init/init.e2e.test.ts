import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeClusterRecord } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  missingProduction,
  OTHER_AGE_KEY,
  printedCommands,
  startProduction,
  type Production,
  type UserShell,
} from '../fixture/index.ts';
import { besideMember, configOf, runInit } from './init-machines.ts';

/** Returns the texts of the settings and secrets of a machine, by their paths. */
function filesOf({ home }: UserShell): Record<string, string> {
  const entries = readdirSync(join(home, '.config'), { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')]));
}

describe('init', skipFor(missingProduction()), () => {
  let production: Production;
  let first: UserShell, second: UserShell, desk: UserShell;
  let recoveryKey: string;
  let printed: string;

  beforeSuite(async (owned) => {
    production = owned.use(await startProduction({ withoutDaemons: true, folder: 'etcd' }));
    const { newSeat } = production;
    [first, second, desk] = [newSeat('first'), newSeat('second'), newSeat('desk')];
    recoveryKey = join(first.home, 'etcd-recovery-key.txt');
  });

  const init = (shell: UserShell, flags: readonly string[]) => runInit(production, shell, flags);
  const beside = (index: 0 | 1): string[] => besideMember(production, index);

  async function storedKeys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const { key } of production.store.list('')) keys.push(key);
    return keys;
  }

  test('changes nothing with --plan, or without consent', async () => {
    const plan: unknown = JSON.parse((await init(first, [...beside(0), '--plan', '-o', 'json'])).stdout);
    expect(plan).toMatchObject({ applied: false, role: 'host', isNew: true, recoveryKeyFile: recoveryKey });
    expect(undescribedPaths('init', plan)).toEqual([]);
    expect(await init(first, beside(0))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--yes') });
    expect(readdirSync(first.home)).toEqual(['bin']);
    expect(await storedKeys()).toEqual(['neighbour/notes.txt']);
  });

  test('does not take a folder that it may not read for an empty one', async () => {
    expect(await init(desk, ['--role', 'workstation'])).toMatchObject({ exitCode: 9 });
    expect(await init(desk, [...beside(0), '--cluster-name', 'neighbour', '--plan'])).toMatchObject({ exitCode: 9 });
  });

  test("trusts the system's CAs for the store, and only the given one for etcd", async () => {
    const { bucketFlags, s3, client, network, hosts } = production;
    const env = { ...s3.variables, SSL_CERT_FILE: client.caFile };
    expect((await desk.run(['list', ...bucketFlags, '--cluster-name', 'etcd'], { env })).stderr).toContain('STORE_TLS');
    const tls = ['--cacert', network.variables.SSL_CERT_FILE, '--cert', client.certFile, '--key', client.keyFile];
    const { stdout, stderr } = await desk.run(['members', '--endpoints', hosts[0].member.endpoint, ...tls], { env });
    expect(stdout + stderr).toContain('ETCD_TLS');
  });

  test('ends on the first host with a proven backup and a test message, and shows no secret', async () => {
    const { exitCode, stdout, stderr } = await init(first, [
      ...beside(0),
      '--notify-url',
      `${production.webhookUrl}/the-token`,
      '--yes',
    ]);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toContain('EQUAL');
    expect(production.webhook.calls.map(({ path }) => path)).toEqual(['/the-token']);
    const stored = await storedKeys();
    expect(stored).toEqual(
      expect.arrayContaining([expect.stringMatching(/\.db\.zst\.age$/), expect.stringContaining('/proof/')]),
    );
    const readable =
      stdout + stderr + filesOf(first)[configOf(first)] + String(await production.store.get('etcd/cluster.json'));
    for (const secret of ['the-token', 'AGE-SECRET', production.s3.secret]) expect(readable).not.toContain(secret);
    for (const path of [recoveryKey, ...Object.keys(filesOf(first))]) expect(statSync(path).mode & 0o077).toBe(0);
    printed = printedCommands(stdout).find((command) => command.startsWith('etcd-ops init'))!;
  });

  test('replaces nothing in a second run', async () => {
    const sealed = async () => decodeClusterRecord(await production.store.get('etcd/cluster.json')).hostSecrets;
    const [before, sealedBefore] = [filesOf(first), await sealed()];
    const refused = await init(first, ['--yes', '--notify-url', `${production.webhookUrl}/other`]);
    expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--overwrite') });
    const again = await init(first, ['--yes']);
    expect(again.exitCode, again.stderr).toBe(0);
    expect(filesOf(first)).toEqual(before);
    expect(await sealed()).toBe(sealedBefore);
  });

  test('lets no second host join that would notify nobody', async () => {
    const refused = await init(second, [...beside(1), '--yes']);
    expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/no receiver[^]*--identity-file/) });
    expect(existsSync(configOf(second))).toBe(false);
    const keyless = await init(second, [...beside(1), '--notify-url', production.webhookUrl, '--plan']);
    expect(keyless).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('This machine has no private key') });
  });

  test('gives a second host the same secrets for the recovery key, which it does not keep', async () => {
    await production.hosts[0].keys.put('/shop/cart', 'three apples');
    const { exitCode, stderr } = await init(second, [...beside(1), '--identity-file', recoveryKey, '--yes']);
    expect(exitCode, stderr).toBe(0);
    const [[own, ...ownSecrets], [theirs, ...theirSecrets]] = [
      Object.values(filesOf(second)),
      Object.values(filesOf(first)),
    ];
    expect(ownSecrets).toEqual(theirSecrets);
    expect(own!.match(/age1\w+|preset: \w+|standby: \w+/g)).toEqual(theirs!.match(/age1\w+|preset: \w+|standby: \w+/g));
    expect(ownSecrets.join()).not.toContain(/AGE-SECRET\S+/.exec(readFileSync(recoveryKey, 'utf8'))![0]);
  });

  test('refuses a wrong key, and the backups of another cluster', async () => {
    writeFileSync(join(desk.home, 'wrong.txt'), OTHER_AGE_KEY.identity);
    expect(await init(desk, ['--role', 'workstation', '--identity-file', 'wrong.txt'])).toMatchObject({ exitCode: 13 });
    await using other = await startEtcd();
    const { stderr } = await init(desk, [
      '--role',
      'host',
      '--endpoints',
      other.endpoint,
      '--cluster-name',
      'etcd',
      '--yes',
    ]);
    expect(stderr).toContain('ETCD_WRONG_CLUSTER');
    expect(existsSync(configOf(desk))).toBe(false);
  });

  test('lets a new machine read the backups without flags, after all hosts are lost', async () => {
    await Promise.all(production.hosts.map((host) => host.cutPower()));
    const answers = `--role workstation --identity-file '${recoveryKey}' --config '${configOf(desk)}'`;
    const { exitCode, stderr } = await desk.paste(`${printed} ${answers}`, { env: production.s3.variables }).result;
    expect(exitCode, stderr).toBe(0);
    expect(await desk.run(['get', '/shop/cart'])).toMatchObject({
      stdout: '/shop/cart\nthree apples\n',
      stderr: expect.stringContaining(`Settings from ${configOf(desk)}`),
    });
  });
});
