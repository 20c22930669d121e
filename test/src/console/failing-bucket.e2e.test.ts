import { missingServers, QUIET_SCHEDULE, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startS3Bucket } from '../fixture/index.ts';
import { checkPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startWithUi } from './start-ui.ts';

test(
  'while the bucket denies access, each page says so, etcd stays browsable, and the list of backups recovers by itself',
  skipFor(missingServers() ?? missingBrowser()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await etcd.etcdctl('put', 'motd', 'Welcome');
    await using bucket = await startS3Bucket();
    const own = ['--endpoints', etcd.endpoint, '--cluster-name', 'shop', '--state-dir', scratch.file('state')];
    await using daemon = await startWithUi('snapshot', ...bucket.flags, ...own, '--schedule', QUIET_SCHEDULE, '--ui');
    await daemon.command.printed('A full snapshot was stored');
    await using browser = await openBrowser();
    const page = await daemon.open(browser, '#/backups?cluster=shop', { viewport: { width: 1280, height: 800 } });
    await page.getByRole('heading', { name: '1 full snapshot' }).waitFor();

    const { policy } = bucket.server;
    bucket.server.policy = { Statement: [] };
    await page.getByRole('button', { name: 'Back up now' }).click();
    await page.getByText(/^The backup failed|^No backup has been taken yet/).waitFor();
    await checkPage(page, 'denied-backups', { inOneTheme: true });
    for (const name of ['Deleted', 'Restore', 'Overview']) {
      await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
      await page
        .getByText(/STORE_DENIED/)
        .first()
        .waitFor();
      await checkPage(page, `denied-${name}`, { inOneTheme: true });
    }
    expect(await page.getByRole('heading', { level: 1 }).innerText()).not.toMatch(/All is well/);
    await page.getByRole('navigation').getByRole('link', { name: 'Keys' }).click();
    await page.getByRole('treeitem', { name: 'motd' }).click();
    await page.getByText('Welcome').first().waitFor();
    await checkPage(page, 'denied-keys', { inOneTheme: true });

    const phone = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };
    const chinese = await daemon.open(browser, '#/timeline?cluster=shop', phone);
    await chinese
      .getByText(/没有存储权限/)
      .first()
      .waitFor();
    await chinese.getByText('检查项').waitFor();
    expect(await chinese.getByRole('main').innerText()).not.toMatch(/\b(?:the|is|are|was|has|not|of) [a-z]+ [a-z]+/i);
    await checkPage(chinese, 'denied-zh', { inOneTheme: true });

    await page.getByRole('navigation').getByRole('link', { name: 'Backups' }).click();
    await page.getByText(/STORE_DENIED/).waitFor();
    await chinese.getByRole('navigation').getByRole('link', { name: '备份' }).click();
    await chinese.getByRole('alert').getByText(bucket.server.endpoint).waitFor();
    bucket.server.policy = policy;
    await page.getByText(/STORE_DENIED/).waitFor({ state: 'detached' });
    await page.getByRole('heading', { name: /^\d full snapshot/ }).waitFor();
  },
);
