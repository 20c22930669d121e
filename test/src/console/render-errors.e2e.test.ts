import { listenLocally } from '@etcd-ops/gateway';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { builtPages, checkPage, openConsole, openInTree } from './check-pages.ts';
import { consoleGateway } from './console-gateway.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { shopRepository } from './shop-repository.ts';

/** Makes the responses of a route unusable, so that the component that shows them throws. */
async function spoil(page: Page, route: RegExp, fields: object): Promise<void> {
  await page.route(route, async (request) => {
    const response = await request.fetch();
    await request.fulfill({ json: { ...((await response.json()) as object), ...fields } });
  });
}

test(
  'an error in a pane or a page leaves the rest of the console usable',
  skipFor(missingServers() ?? missingBrowser()),
  async () => {
    await using scratch = tempDir();
    const [pages, shop] = await Promise.all([builtPages(scratch.file('pages')), shopRepository(scratch)]);
    await using gateway = await consoleGateway(shop, { scratch, pages });
    const address = await listenLocally(gateway, 0);
    await using browser = await openBrowser();
    const { page } = await openConsole(browser, { address, gateway }, { viewport: { width: 1280, height: 800 } });

    await spoil(page, /\/value\?/, { value: { key: {}, bytes: null }, changes: null });
    await page.goto(`${address}/#/keys?cluster=${shop.cluster}&at=${shop.before}@1`);
    await openInTree(page, /shop/, /deployments/, /web-1/);
    const failure = page.getByText('This part of the page cannot be shown');
    await failure.waitFor();
    await page.getByRole('button', { name: /replicas, / }).waitFor();
    await page.unrouteAll();
    await openInTree(page, /web-2/);
    await page.getByRole('heading', { name: 'Deployment web-2' }).waitFor();
    expect(await failure.count()).toBe(0);

    const phone = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };
    const { page: chinese } = await openConsole(browser, { address, gateway }, phone);
    await spoil(chinese, /\/usage\?/, { parts: null });
    await chinese.goto(`${address}/#/usage?cluster=${shop.cluster}`);
    await chinese.getByRole('heading', { name: '无法显示此页面' }).waitFor();
    await checkPage(chinese, 'render-error-zh', { inOneTheme: true });
    await chinese.getByRole('link', { name: '备份', exact: true }).click();
    await chinese.getByRole('heading', { name: /个全量备份$/ }).waitFor();
  },
);
