/** Asks `status` and the console on each host, in each state of the daemons and of the store. */
import { open as openFile, utimes, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { readConnectionFile, startPrivateServer } from '@etcd-ops/bus';
import { readStandbys } from '@etcd-ops/core';
import type { ClusterVerdict } from '@etcd-ops/http-api';
import { eventually, freePorts, skipFor } from '@etcd-ops/test-kit';
import type { Browser, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { checkPage } from '../console/check-pages.ts';
import { missingBrowser, openBrowser } from '../console/open-browser.ts';
import { enterUi, type RunningUi } from '../console/start-ui.ts';
import { beforeSuite, missingProduction, startProduction, type Production, type UserShell } from '../fixture/index.ts';

const WAIT = { timeoutMs: 120_000 };
const HOSTS = ['standby', 'workstation'] as const;

interface Status {
  problems: { id: string }[];
  clusters: { problems: { id: string }[] }[];
}

describe('the verdict on each host', skipFor(missingProduction() ?? missingBrowser()), () => {
  let site: Production;
  let browser: Browser;
  let shells: Record<(typeof HOSTS)[number] | 'first', UserShell>;
  let consoles: Record<keyof typeof shells, RunningUi>;

  beforeSuite(async (owned) => {
    site = owned.use(await startProduction());
    // With one standby, it is certain which host takes over.
    await site.hosts[2].daemon.stop();
    shells = { first: site.hosts[0].shell, standby: site.hosts[1].shell, workstation: site.shell('newMachine') };
    const open = async (shell: UserShell) => owned.use(await enterUi(shell.start(['ui'])));
    consoles = {
      first: await open(shells.first),
      standby: await open(shells.standby),
      workstation: await open(shells.workstation),
    };
    browser = owned.use(await openBrowser());
  });

  /** Returns the exit code of `status`, and the ids of its problems. */
  async function statusAt(shell: UserShell, ...flags: string[]): Promise<string> {
    const { stdout, exitCode } = await shell.run(['status', '-o', 'json', ...flags]);
    const status = JSON.parse(stdout) as Status;
    return [exitCode, ...[status, ...status.clusters].flatMap(({ problems }) => problems.map(({ id }) => id))].join(
      ' ',
    );
  }
  const verdictAt = (host: keyof typeof consoles) => consoles[host].ask<ClusterVerdict>('clusters/prod/verdict');
  const untilVerdict = (host: keyof typeof consoles, expected: object) =>
    eventually(async () => expect(await verdictAt(host)).toMatchObject(expected), WAIT);
  const untilHeadline = (shown: Page, name: RegExp) =>
    shown.getByRole('heading', { level: 1, name }).waitFor({ timeout: WAIT.timeoutMs });
  const untilWarning = (shown: Page, text: RegExp) =>
    shown.getByRole('list', { name: 'Problems' }).getByText(text).waitFor({ timeout: WAIT.timeoutMs });

  /** Expects that the text of `status` has one error, and guesses nothing about a daemon. */
  async function expectOnly(shell: UserShell, error: RegExp, exitCode: number, flags: string[] = []): Promise<void> {
    const result = await shell.run(['status', ...flags]);
    const text = result.stdout + result.stderr;
    expect(text.match(error), text).toHaveLength(1);
    expect(text).not.toMatch(/no (?:active )?daemon|do not respond|etcd-ops snapshot/i);
    expect(result.exitCode).toBe(exitCode);
  }

  test('while another host is active, the console gives the verdict of status and names that host', async () => {
    for (const host of HOSTS) expect(await statusAt(shells[host])).toBe('0');
    const writer = { host: hostname() };
    expect(await verdictAt('standby')).toMatchObject({ verdict: 'well', problems: [], writer });
    expect(await verdictAt('workstation')).toMatchObject({ verdict: 'well', problems: [], writer });
    const page = await consoles.standby.open(browser, '#/timeline');
    await untilHeadline(page, /^All is well/);
    await page.getByText(`The active daemon is on ${hostname()}`).waitFor();
    const options = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };
    const chinese = await consoles.workstation.open(browser, '#/timeline', options);
    await untilHeadline(chinese, /^一切正常/);
    await checkPage(chinese, 'workstation-zh');
  });

  test('wrong or missing credentials are the only problem', async () => {
    const file = site.scratch.file('credentials.json');
    const flags = ['--cluster-name', 'prod', '--store-credentials-file', file];
    await expectOnly(shells.workstation, /STORE_CREDENTIALS/g, 9, flags);
    await writeFile(file, JSON.stringify({ accessKeyID: 'unknown', secretAccessKey: 'wrong', region: 'us-east-1' }));
    await expectOnly(shells.workstation, /STORE_[A-Z]+/g, 9, flags);
  });

  test('a NATS server that refuses the login or is unreachable is named once', async () => {
    const { url } = (await readConnectionFile(site.hosts[0].stateDir))!;
    expect(await statusAt(shells.workstation, '--nats', url)).toBe('10 services-unknown');
    await expectOnly(shells.workstation, /rejected the credentials/g, 10, ['--nats', url]);
    const closed = ['--nats', `nats://127.0.0.1:${(await freePorts(1))[0]}`];
    expect(await statusAt(shells.workstation, ...closed)).toBe('10 no-daemon');
    await expectOnly(shells.workstation, /Connecting to NATS/g, 10, closed);
  });

  test('beside the active daemon, one that is starting is no problem, and one that is stuck is a warning', async () => {
    const stateDir = site.scratch.file('starting');
    await using _server = await startPrivateServer({ stateDir });
    const flags = ['--cluster-name', 'prod', '--state-dir', stateDir];
    expect(await statusAt(shells.workstation, ...flags)).toBe('0');
    await utimes(join(stateDir, 'nats.json'), 0, 0);
    expect(await statusAt(shells.workstation, ...flags)).toBe('0 standby-down');
  });

  test('a store that denies access is the only problem, until it is readable again', async () => {
    const page = await consoles.standby.open(browser, '#/timeline');
    await untilHeadline(page, /^All is well/);
    const { policy } = site.s3.server;
    site.s3.server.policy = { ...policy!, Statement: [] };
    try {
      for (const host of HOSTS) {
        expect(await statusAt(shells[host], '--cluster-name', 'prod')).toBe('9 store-unreadable');
        await expectOnly(shells[host], /STORE_DENIED/g, 9, ['--cluster-name', 'prod']);
        await untilVerdict(host, { verdict: 'warning', problems: [{ id: 'store-unreadable' }] });
      }
      await untilWarning(page, /^The backups cannot be read from here/);
      expect(await page.getByText(/STORE_DENIED/).count()).toBe(1);
    } finally {
      site.s3.server.policy = policy;
    }
    await untilHeadline(page, /^All is well/);
  });

  test('a handover is no critical problem, and the consoles follow it', async () => {
    const [first, second] = site.hosts;
    await using connection = await openFile(join(first.stateDir, 'nats.json'));
    const startedMs = (await connection.stat()).mtimeMs;
    await first.daemon.stop();
    expect((await connection.stat()).mtimeMs, 'the daemon shows that it is stopping').toBeGreaterThan(startedMs);
    const seen: string[] = [];
    for (let isChanging = true; isChanging;) {
      const [status, { verdict }] = await Promise.all([statusAt(second.shell), verdictAt('standby')]);
      seen.push(status, verdict);
      isChanging = /^\d+ daemon-changing$/.test(status);
    }
    const allowed = ['0 daemon-changing', '0', 'warning', 'well', 'unknown'];
    expect(seen.filter((one) => !allowed.includes(one))).toEqual([]);
    await first.restartDaemon();
    await untilVerdict('standby', { verdict: 'well' });
    const former = await consoles.first.open(browser, '#/timeline?cluster=prod');
    await untilHeadline(former, /^All is well/);
    await former.getByText(/^The daemon on this host is not active/).waitFor();
    await former.getByRole('slider', { name: 'Point in time' }).waitFor();
    await checkPage(former, 'after-handover');
    // This console was started while its daemon was a standby.
    const latter = await consoles.standby.open(browser, '#/backups?cluster=prod');
    await latter.getByRole('button', { name: 'Back up now' }).waitFor();
    await using named = await enterUi(first.shell.start(['ui', '--state-dir', first.stateDir]));
    expect(await named.ask('clusters/prod/timeline')).toHaveProperty('newest');
  });

  test('when all daemons have stopped, each host warns at once', async () => {
    const page = await consoles.standby.open(browser, '#/timeline');
    for (const host of site.hosts.slice(0, 2)) await host.daemon.stop();
    expect(await readStandbys(site.store, 'prod')).toMatchObject([{ canCapture: false }]);
    for (const host of HOSTS) {
      expect(await statusAt(shells[host])).toBe('0 no-daemon');
      await untilVerdict(host, { verdict: 'warning', problems: [{ id: 'no-daemon' }] });
    }
    const { stdout, stderr } = await shells.workstation.run(['status']);
    expect(stdout).toContain(`The daemon on ${hostname()} has stopped`);
    expect(stdout + stderr).not.toContain('this host');
    await untilWarning(page, /^No daemon responds/);
  });
});
