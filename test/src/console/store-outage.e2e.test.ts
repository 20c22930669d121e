import {
  eventually,
  faultProxy,
  missingServers,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startS3Bucket } from '../fixture/index.ts';
import { checkPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startWithUi } from './start-ui.ts';

const WAIT = { timeoutMs: 120_000 };
const WAIT_PAGE = { timeout: WAIT.timeoutMs };

test(
  'while the store is unreachable, the first page says whether the changes are safe, and shows the error once',
  skipFor(missingServers() ?? missingBrowser()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await using bucket = await startS3Bucket();
    await using toStore = await faultProxy(bucket.server.endpoint);
    const flags = bucket.flags.map((word) => word.replace(bucket.server.endpoint, toStore.url));
    const own = ['--endpoints', etcd.endpoint, '--cluster-name', 'shop', '--state-dir', scratch.file('state')];
    await using daemon = await startWithUi('snapshot', ...flags, ...own, '--schedule', QUIET_SCHEDULE, '--ui');
    await using browser = await openBrowser();
    const fragment = '#/timeline?cluster=shop';
    const page = await daemon.open(browser, fragment, { viewport: { width: 1440, height: 900 } });
    await page.getByRole('heading', { name: /^All is well|^This cluster has/ }).waitFor(WAIT_PAGE);
    expect(await page.getByText(/backup host/).count()).toBe(0);

    await toStore.close();
    await etcd.etcdctl('put', 'a', 'waits');
    await page.getByText('New changes are safe on the backup host').waitFor(WAIT_PAGE);
    const chinese = await daemon.open(browser, fragment, { locale: 'zh-CN', viewport: { width: 390, height: 800 } });
    await chinese.getByText('新的变更已安全保存在备份主机上').waitFor(WAIT_PAGE);
    // This page has never had the timeline, so its checks appear only when the request for that has failed.
    await chinese.getByText('检查项').waitFor(WAIT_PAGE);
    for (const [name, shown] of Object.entries({ 'store-outage': page, 'store-outage-zh': chinese })) {
      await eventually(async () => expect(await shown.getByText(/STORE_UNREACHABLE/).count()).toBe(1), WAIT);
      await checkPage(shown, name);
    }

    await etcd.stop();
    await page.getByText('New changes are not safe on the backup host').waitFor(WAIT_PAGE);
  },
);
