import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readInventory, readRetentionRecords } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { eventually, skipFor, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  connectTasks,
  missingProduction,
  printedCommands,
  SHELL_NAMES,
  startProduction,
  type Production,
  type UserShell,
} from '../fixture/index.ts';

/** Half a year from now, so that no defragmentation begins during the test. */
const FAR_MONTH = ((new Date().getUTCMonth() + 6) % 12) + 1;
const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'restorer', 'maintainer'];

interface Status {
  services?: Record<string, boolean>;
  clusters: { next?: Record<string, string>; failures: unknown[] }[];
}

describe('status, and the commands that it prints', skipFor(missingProduction()), () => {
  let site: Production;
  let revision: number;

  beforeSuite(async (owned) => {
    const flags = ['--timezone', 'Asia/Shanghai', '--defrag-schedule', `0 0 1 ${FAR_MONTH} *`];
    site = owned.use(await startProduction({ flags }));
    revision = await site.hosts[0].keys.revision();
  });

  async function documentAt(shell: UserShell): Promise<Status> {
    const document = JSON.parse((await shell.run(['status', '-o', 'json'])).stdout) as Status;
    expect(undescribedPaths('status', document)).toEqual([]);
    return document;
  }
  async function outputOf(shell: UserShell, line: string, expectedCode = 0): Promise<string> {
    const { exitCode, stdout, stderr } = await shell.paste(line).result;
    expect(exitCode, `${line}\n${stdout}${stderr}`).toBe(expectedCode);
    return stdout;
  }
  const restorable = (): RegExp => new RegExp(`^restorable +until .*, revision ${revision}$`, 'm');
  const pins = async () => (await readRetentionRecords(site.store, 'prod')).pins.map(({ record }) => record);
  /** A shell in a shipped pod, whose home cannot be written and whose image names the state directory. */
  const podOf = (role: 'active' | 'standby'): UserShell =>
    site.newSeat(`pod-${role}`, {
      ...site.s3.variables,
      HOME: '/nonexistent',
      XDG_STATE_HOME: '',
      XDG_CACHE_HOME: '',
      ETCD_OPS_STATE_DIR: site.host(role).stateDir,
    });

  test('beside the active daemon it has the capture and the next tasks', async () => {
    await using tasks = await connectTasks(site.host('active'), 'prod');
    // The watcher reports on its own time.
    await tasks.untilStatus(
      ({ owner }) => owner?.capture?.revision === revision && owner.capture.headRevision === revision,
    );
    const { services, clusters } = await documentAt(site.shell('active'));
    expect(services).toEqual(Object.fromEntries(SERVICES.map((name) => [name, true])));
    expect(clusters).toMatchObject([
      {
        cluster: 'prod',
        lag: { revisions: 0, seconds: 0 },
        failures: [],
        repository: { restorable: { to: revision } },
      },
    ]);
    expect(Object.keys(clusters[0]!.next ?? {})).toEqual(['full', 'delta', 'gc', 'defrag']);
    // Midnight in Shanghai.
    expect(clusters[0]!.next?.['defrag']).toMatch(/T16:00:00\.000Z$/);
    const verbose = await outputOf(site.shell('active'), 'etcd-ops status --verbose');
    expect(verbose).toMatch(new RegExp(`captured +revision ${revision} of timeline 1; up to date with etcd`));
  });

  test.each(SHELL_NAMES)('all is well from the shell %s', async (name) => {
    const output = await outputOf(site.shell(name), 'etcd-ops status');
    expect(output).toMatch(/^prod: all is well\n/);
    expect(output).toMatch(restorable());
    expect(/^daemon +on /m.test(output)).toBe(name !== 'active');
  });

  test.each(['active', 'standby'] as const)('the %s pod needs no flag but the key', async (role) => {
    const pod = podOf(role);
    expect(await documentAt(pod)).toMatchObject({ problems: [], clusters: [{ cluster: 'prod', problems: [] }] });
    expect(await outputOf(pod, 'etcd-ops members')).toContain('m3');
    expect(
      await outputOf(pod, `cat ${site.identityFile} | etcd-ops get /past/joined --identity-file /dev/stdin`),
    ).toContain('m3');
    expect(existsSync(join(site.host(role).stateDir, 'command-cache'))).toBe(true);
  });

  test.each(['status', 'list'])('%s answers a wrong name with the right one', async (command) => {
    const { stdout, stderr, exitCode } = await site.shell('newMachine').run([command, '--cluster-name', 'Prod']);
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain('s3://backups has the backups of prod');
    expect(stdout).not.toContain('NOTHING');
  });

  test('every shell gets a command that undoes a deletion, and sees its alarm end', async () => {
    const { keys } = site.hosts[0];
    for (const part of ['a', 'b', 'c']) {
      revision = await keys.putAll(
        Array.from({ length: 100 }, (_, index) => [`/shop/${part}${index}`, 'sold'] as const),
      );
    }
    await site.stored(revision);
    await keys.deletePrefix('/shop/');
    await using tasks = await connectTasks(site.host('active'), 'prod');
    await tasks.untilStatus(({ deletions }) => deletions !== undefined);
    const keyless = await outputOf(site.shell('standby'), 'etcd-ops status', 8);
    expect(keyless).toContain('add --identity-file');
    expect(keyless).not.toContain('/shop/');
    for (const name of SHELL_NAMES) {
      const shell = site.shell(name);
      const key = 'ETCD_OPS_IDENTITY_FILE' in shell.env ? '' : ` --identity-file ${site.identityFile}`;
      const output = await outputOf(shell, `etcd-ops status${key}`, 8);
      expect(output, name).toContain('keys below /shop/');
      const [command] = printedCommands(output);
      expect(command).toMatch(/^etcd-ops undelete /);
      await outputOf(shell, `${command} ${name === SHELL_NAMES.at(-1) ? '--yes' : '--plan'}`);
    }
    expect(await keys.list('/shop/')).toHaveLength(300);
    expect((await pins()).filter(({ undone }) => undone !== undefined)).toHaveLength(1);
    expect(await outputOf(site.shell('newMachine'), 'etcd-ops status')).toMatch(/^prod: all is well\n/);
  });

  test('a key from a pipe serves a command that needs it twice', async () => {
    const piped = `cat ${site.identityFile} | etcd-ops undelete /past/founded --identity-file /dev/stdin --yes`;
    await site.stored(await site.hosts[0].keys.delete('/past/founded'));
    await outputOf(podOf('standby'), piped);
  });

  test('a restore with other members prints the flags for the recorded ones', async () => {
    const shell = site.shell('newMachine');
    const [, flags] =
      /To restore the original members, give: (.*)/.exec(await outputOf(shell, 'etcd-ops restore --plan')) ?? [];
    expect(flags).toContain(site.initialCluster);
    expect(await outputOf(shell, `etcd-ops restore ${flags}`)).not.toContain('different members');
    expect(existsSync(join(shell.home, 'm3.etcd', 'member'))).toBe(true);
  });

  test('a further full is taken beside a standby with the settings of the daemon', async () => {
    const output = await outputOf(podOf('standby'), 'etcd-ops snapshot --once --like-daemon');
    expect(await site.store.stat(/prod\/t\S+\.age/.exec(output)![0])).toBeDefined();
  });

  test('beside a frozen daemon, the bucket says what can be restored', async () => {
    useRealTimeouts();
    const { daemon, keys } = site.host('active');
    await site.stored((revision = await keys.revision()));
    daemon.child.kill('SIGSTOP');
    const { stdout, exitCode } = await podOf('active')
      .run(['status'])
      .finally(() => daemon.child.kill('SIGCONT'));
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^prod: 1 problem\n\nWARNING .*No daemon responds/);
    expect(stdout).toMatch(restorable());
  });

  test('beside a dead member, the others are used, and a safety backup reaches the bucket under writes', async () => {
    const [{ keys }, , { member, shell }] = site.hosts;
    const record = await site.store.get('prod/cluster.json');
    const fulls = async () => (await readInventory(site.store, 'prod')).timelines.flatMap((one) => one.fulls);
    const before = await fulls();
    await member.kill();
    await eventually(() => keys.put('/busy', 'begun'));
    expect(await outputOf(shell, 'etcd-ops get /busy --live')).toContain('begun');
    const writes = setInterval(() => void keys.put('/busy', 'yes').catch(() => undefined), 50);
    await outputOf(site.shell('workstation'), 'etcd-ops members remove m3 --yes').finally(() => clearInterval(writes));
    expect((await fulls()).slice(before.length)).toContainEqual(
      expect.objectContaining({
        manifest: expect.objectContaining({ cause: 'request', encryption: expect.anything() }),
      }),
    );
    expect(await site.store.get('prod/cluster.json')).toEqual(record);
  });

  test('without etcd, it leads to the recovery, also when the daemons are gone', async () => {
    const [first, second] = site.hosts;
    await site.stored((revision = await first.keys.put('/last', 'write')));
    await Promise.all([first.member.kill(), second.member.kill()]);
    {
      await using tasks = await connectTasks(first, 'prod');
      await tasks.untilStatus(({ failures = [] }) => failures.some(({ of }) => of === 'capture'));
    }
    const [cluster] = (await documentAt(first.shell)).clusters;
    expect(cluster!.failures).toContainEqual(expect.objectContaining({ of: 'capture', remedy: expect.any(String) }));
    await Promise.all(site.hosts.map((host) => host.cutPower()));
    for (const shell of [first.shell, second.shell, site.shell('workstation'), site.shell('newMachine')]) {
      const { stdout, exitCode } = await shell.run(['status']);
      // The outage is a warning for its first 25 s.
      expect(exitCode).toBe(stdout.includes('CRITICAL') ? 8 : 0);
      expect(stdout).toMatch(restorable());
      expect(printedCommands(stdout)[0], stdout).toMatch(/^etcd-ops recover quorum /);
    }
    const shell = site.shell('newMachine');
    const [command] = printedCommands((await shell.run(['status'])).stdout);
    // Without a survivor, the repair first lets the operator confirm the recorded members.
    const { stderr } = await shell.paste(`${command} --plan`).result;
    await outputOf(shell, `${/`(etcd-ops recover quorum .*)`/.exec(stderr)?.[1] ?? command} --plan`);
  });
});
