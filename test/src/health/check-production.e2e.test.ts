import { readdirSync } from 'node:fs';
import type { DescribedProblem } from '@etcd-ops/health';
import { listProofs } from '@etcd-ops/core';
import { registerDaemon } from '@etcd-ops/daemon';
import { undescribedPaths } from '@etcd-ops/docs';
import { eventually, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { checkPage } from '../console/check-pages.ts';
import { missingBrowser, openBrowser } from '../console/open-browser.ts';
import { startUi } from '../console/start-ui.ts';
import {
  beforeSuite,
  missingProduction,
  printedCommands,
  startProduction,
  type Production,
  type ShellName,
} from '../fixture/index.ts';
import { recordedSnapshots, storeChain } from '../restore/recorded-repository.ts';

interface Checked {
  findings: { level: string; id: string; code?: string }[];
  problems: DescribedProblem[];
}

const WIDE = { viewport: { width: 1360, height: 900 } };
const NARROW_CHINESE = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };

describe('`check` and the console, where the daemons have no private key', skipFor(missingProduction()), () => {
  let production: Production;

  beforeSuite(async (owned) => {
    production = owned.use(await startProduction());
  });

  async function check(shell: ShellName, ...flags: string[]) {
    const { stdout, stderr, exitCode } = await production.shell(shell).run(['check', '-o', 'json', ...flags]);
    expect(stdout, stderr).not.toBe('');
    const checked = JSON.parse(stdout) as Checked;
    expect(undescribedPaths('check', checked)).toEqual([]);
    return { ...checked, exitCode, ids: checked.problems.map(({ id }) => id) };
  }

  const chainProofs = async () => (await listProofs(production.store, 'prod')).filter(({ proof }) => proof === 'chain');

  test('all is well from each shell, and an encrypted full logs no warning', async () => {
    await production.runTask('full');
    for (const shell of ['active', 'standby', 'workstation'] as const) {
      expect(await check(shell), shell).toMatchObject({ problems: [], exitCode: 0 });
    }
    expect(production.host('active').log()).not.toContain('"event":"edge-');
  });

  test('backups of another cluster fail the check, and the probe leaves no file', async () => {
    const folder = production.scratch.file('other');
    await storeChain(folder, await recordedSnapshots());
    const { findings, exitCode } = await check('workstation', '--bucket', folder);
    expect(findings.filter(({ level }) => level === 'fail')).toMatchObject([
      { id: 'backup.origin', code: 'ETCD_WRONG_CLUSTER' },
    ]);
    expect(exitCode).toBe(8);
    expect(findings.filter(({ level }) => level === 'ok').map(({ id }) => id)).toEqual(
      expect.arrayContaining([
        'etcd.quorum',
        'etcd.rights',
        'etcd.clock',
        'store.write',
        'store.conditional',
        'store.delete',
      ]),
    );
    expect(readdirSync(`${folder}/prod`).filter((name) => name.startsWith('check-'))).toEqual([]);
  });

  test('nothing is proven until another host records a proof, which further attempts do not cover', async () => {
    await production.runTask('verify');
    const { stdout } = await production.shell('workstation').run(['check']);
    expect(stdout).toMatch(/WARNING .*: Test restores cannot run/);
    const proof = await production.shell('workstation').paste(printedCommands(stdout).at(-1)!).result;
    expect(proof.exitCode, proof.stderr).toBe(0);
    await production.runTask('verify');
    expect((await check('active')).ids).toEqual([]);
    expect(production.host('active').log()).not.toContain('VERIFY:');
  });

  test('a daemon that has just stopped is only a warning; with the key, it proves at once', async () => {
    await production.store.delete((await chainProofs()).map(({ key }) => key));
    await production.runTask('verify');
    for (const host of production.hosts.toReversed()) await host.daemon.stop();
    expect(await check('workstation')).toMatchObject({ ids: ['no-daemon', 'nothing-proven'], exitCode: 0 });
    expect((await check('workstation', '--fail-on-critical')).exitCode).toBe(0);
    const stateDir = production.scratch.file('standby-state');
    const readMessage = async () => (await check('workstation', '--state-dir', stateDir)).problems[0]!.message;
    expect(await readMessage()).toMatch(/^The daemon on \S+ has stopped/);
    // The process of this test stands in for a standby that cannot take over.
    registerDaemon({ stateDir, clusters: [], isStandby: true }, {});
    // A standby is given some time to become active after a clean stop.
    expect(await readMessage()).toMatch(/is a standby|until it restarts or a standby becomes active/);

    await production.hosts[0].restartDaemon(['--identity-file', production.identityFile]);
    await production.shell('active').run(['status']);
    await eventually(async () => (await chainProofs()).some(({ verdict }) => verdict === 'ok'));
    expect((await check('workstation')).ids).toEqual([]);
  });

  test('the headline and the main button follow the most urgent problem', skipFor(missingBrowser()), async () => {
    const [first, ...others] = production.hosts;
    await first.restartDaemon();
    await production.runTask('verify');
    await using ui = await startUi('--state-dir', first.stateDir);
    await using browser = await openBrowser();
    const page = await ui.open(browser, '', WIDE);
    await page.getByRole('heading', { level: 1, name: /^All is well/ }).waitFor();
    await page.getByText(/^Restorable to/).waitFor();
    await page.getByText(/^The backups are encrypted\. To show their contents/).waitFor();
    await page.getByText(/^Not tested .*: no private key/).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);

    await Promise.all(others.map((host) => host.cutPower()));
    await page.getByRole('heading', { level: 1, name: /^etcd has no quorum/ }).waitFor({ timeout: 120_000 });
    expect(await page.locator('.button.main').allTextContents()).toEqual(['Copy the command']);
    // The console's own poll may report the outage before the daemon does.
    await expect
      .poll(() => page.locator('.leading .command-line code').textContent(), { timeout: 120_000 })
      .toBe(`etcd-ops recover quorum --cluster-name prod --state-dir ${first.stateDir}`);
    await checkPage(page, 'keyless-wide', { inOneTheme: true });
    const chinese = await ui.open(browser, '', NARROW_CHINESE);
    await chinese.getByText(/^备份已加密，提供私钥/).waitFor();
    await checkPage(chinese, 'keyless-narrow', { inOneTheme: true });
  });
});
