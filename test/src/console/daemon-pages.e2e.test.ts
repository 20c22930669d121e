import { mkdirSync, writeFileSync } from 'node:fs';
import type { TaskState, Timeline } from '@etcd-ops/http-api';
import {
  eventually,
  missingServers,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import type { Browser, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, startCli, type RunningCli } from '../fixture/index.ts';
import { checkPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi, type RunningUi } from './start-ui.ts';

const WAIT = { timeoutMs: 120_000 };
const DESKTOP = { viewport: { width: 1280, height: 800 }, timezoneId: 'Asia/Shanghai' };
const CHINESE_PHONE = { viewport: { width: 390, height: 800 }, locale: 'zh-CN' };
const ONE_THEME = { inOneTheme: true };

async function backUp(page: Page, name: string): Promise<void> {
  await page.locator('.back-up input').fill(name);
  await page.locator('.back-up button[type=submit]').click();
}

describe('the backups and tasks of a daemon', skipFor(missingServers() ?? missingBrowser()), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let daemon: RunningCli;
  let ui: RunningUi;
  let browser: Browser;

  const startDaemon = (): RunningCli =>
    startCli([
      ...['snapshot', '--endpoints', etcd.endpoint, '--bucket', scratch.file('store'), '--cluster-name', 'shop'],
      ...['--state-dir', scratch.file('state'), '--restore-root', scratch.file('restored')],
      ...['--schedule', QUIET_SCHEDULE],
    ]);

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    etcd = owned.use(await startEtcd());
    await etcd.etcdctl('put', 'motd', 'Welcome');
    mkdirSync(scratch.file('restored'));
    daemon = startDaemon();
    // A test replaces it.
    owned.defer(() => daemon[Symbol.asyncDispose]());
    await daemon.printed('A full snapshot was stored');
    ui = owned.use(await startUi('--state-dir', scratch.file('state')));
    browser = owned.use(await openBrowser());
  });

  test('each named backup of an idle cluster has its own name, and a name in use takes no snapshot', async () => {
    const page = await ui.open(browser, '#/backups?cluster=shop', DESKTOP);
    for (const name of ['alpha', 'Beta']) {
      await backUp(page, name);
      await page.getByText(`Backed up and pinned as ${name}`).waitFor();
    }
    await page.getByRole('row', { name: /Beta/ }).first().waitFor();
    const rows = await page.locator('.backup-list tbody tr').allInnerTexts();
    expect(rows.map((row) => row.match(/alpha|Beta/g))).toEqual([['Beta'], ['alpha'], null]);
    await backUp(page, 'BETA');
    await page.getByText('A pin named Beta already exists, so no backup was taken').waitFor();
    expect((await ui.ask<Timeline>('clusters/shop/timeline')).fulls).toHaveLength(3);
    await checkPage(page, 'named-backups', ONE_THEME);

    await page.getByRole('link', { name: 'Restore', exact: true }).click();
    const freshness = page.getByText(/^The backups end at revision/);
    const { time } = (await ui.ask<Timeline>('clusters/shop/timeline')).newest!;
    const minute = new Date(time!).toLocaleTimeString('en-GB', { timeZone: DESKTOP.timezoneId, timeStyle: 'short' });
    expect(await freshness.innerText()).toContain(`${minute}:`);
    expect(await freshness.innerText()).not.toMatch(/\dZ/);
  });

  test('a failed restore stays listed with its directory after a later success, in both languages', async () => {
    const restore = async (dataDir: string): Promise<TaskState['state']> => {
      const members = [{ name: 'm1', peerUrl: 'http://10.0.0.1:2380', dataDir }];
      const started = await ui.ask<{ id: string }>('clusters/shop/restores', { members });
      expect(started).toHaveProperty('id');
      return await eventually(async () => {
        const { state } = await ui.ask<TaskState>(`clusters/shop/tasks/${started.id}`);
        return (state === 'done' || state === 'failed') && state;
      }, WAIT);
    };
    const occupied = scratch.file('restored/occupied');
    mkdirSync(`${occupied}/member`, { recursive: true });
    writeFileSync(`${occupied}/member/data`, 'of another etcd');
    expect(await restore(occupied)).toBe('failed');
    expect(await restore(scratch.file('restored/free'))).toBe('done');
    const page = await ui.open(browser, '#/tasks', DESKTOP);
    await page
      .getByRole('listitem')
      .filter({ hasText: /^shopRestoreDone/ })
      .waitFor();
    await page
      .getByRole('listitem')
      .filter({ hasText: /^shopRestoreFailed/ })
      .getByText(occupied)
      .waitFor();
    await checkPage(page, 'tasks-failed-restore', ONE_THEME);
    const chinese = await ui.open(browser, '#/tasks', CHINESE_PHONE);
    await chinese.getByText(`目标目录不可用，其中已有数据：${occupied}`).waitFor();
    await checkPage(chinese, 'tasks-failed-restore-zh', ONE_THEME);
  });

  test('an open console reads the store while its daemon is stopped, and returns to the daemon', async () => {
    const page = await ui.open(browser, '#/backups?cluster=shop', DESKTOP);
    const button = page.getByRole('button', { name: 'Back up now' });
    await button.waitFor();
    await daemon.stop();
    const notice = page.getByText(/^The daemon on this host is not active/);
    await notice.waitFor();
    expect(await button.count()).toBe(0);
    await page.getByRole('link', { name: 'See the keys' }).first().click();
    await page.getByRole('treeitem', { name: 'motd' }).click();
    await page.getByText('Welcome').first().waitFor();
    await checkPage(page, 'daemon-stopped', ONE_THEME);

    await using later = await startUi('--state-dir', scratch.file('state'));
    const chinese = await later.open(browser, '', CHINESE_PHONE);
    await chinese.getByRole('slider').first().waitFor();
    await checkPage(chinese, 'daemon-stopped-zh', ONE_THEME);
    daemon = startDaemon();
    await chinese.getByRole('button', { name: '立即测试恢复' }).waitFor();
    await notice.waitFor({ state: 'detached' });
    await page.getByRole('link', { name: 'Backups', exact: true }).click();
    await backUp(page, '');
    await page.getByText('Backed up', { exact: true }).waitFor();
    expect(ui.errors() + later.errors()).not.toMatch(/Error|FAULT/);
  });

  test('with etcd stopped, the headline is a whole sentence, and a backup says why it is not taken', async () => {
    await etcd.stop();
    const chinese = await ui.open(browser, '#/backups?cluster=shop', CHINESE_PHONE);
    await backUp(chinese, '');
    // The cause is shown between the attempts, and after the last one.
    await chinese.locator('.back-up').getByText(`无法连接 etcd：${etcd.endpoint}`).waitFor();
    await chinese.getByText(/^尚未完成备份|^备份失败/).waitFor();
    await checkPage(chinese, 'backup-retried-zh', ONE_THEME);
    const page = await ui.open(browser, '#/backups?cluster=shop', DESKTOP);
    await backUp(page, 'late');
    await page.locator('.back-up').getByText(etcd.endpoint).waitFor();

    await page.getByRole('link', { name: 'Overview' }).click();
    const headline = 'No etcd endpoint responds, so changes are not being backed up.';
    await page.getByRole('heading', { name: headline, exact: true }).waitFor();
    await checkPage(page, 'etcd-stopped', ONE_THEME);
    await chinese.getByRole('link', { name: '概览' }).click();
    await chinese.getByRole('heading', { name: /^无法连接 etcd/ }).waitFor();
    await checkPage(chinese, 'etcd-stopped-zh', ONE_THEME);
  });
});
