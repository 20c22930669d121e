import { missingServers, skipFor } from '@etcd-ops/test-kit';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkPage, imageForManual } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startWithUi, type RunningUi } from './start-ui.ts';

const SCREEN = { viewport: { width: 1200, height: 720 } };
const PAGE_MS = 90_000;

describe('`etcd-ops demo --ui`', skipFor(missingServers() ?? missingBrowser()), () => {
  let ui: RunningUi;
  let browser: Browser;

  beforeAll(async () => {
    [ui, browser] = await Promise.all([startWithUi('demo', '--ui'), openBrowser()]);
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    ui?.command.child.kill('SIGTERM');
    await ui?.command.result;
  });

  test('shows the accident at its bar, and what was there; a Secret only when asked', async () => {
    const page = await ui.open(browser, '#/timeline?cluster=demo', SCREEN);
    page.setDefaultTimeout(PAGE_MS);
    const deletion = page.getByRole('button', { name: 'Go back to before the deletion' });
    await deletion.click();
    await page.getByText('Just before 33 keys were deleted').waitFor();
    await page.getByRole('cell', { name: 'Responding' }).waitFor();
    await page.mouse.move(0, 0);
    await checkPage(page, 'demo-timeline');
    // The problem stands above the timeline.
    await page.setViewportSize({ ...SCREEN.viewport, height: 1000 });
    await page.evaluate('scrollTo(0, 0)');
    await imageForManual(page, 'timeline');
    await page.setViewportSize(SCREEN.viewport);

    const panel = page.getByRole('region', { name: 'Point in time' });
    const atCommand = await panel.locator('code', { hasText: 'etcd-ops' }).innerText();
    expect(atCommand).toMatch(/^etcd-ops at \d+@\d+ --cluster-name demo$/);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await panel.getByRole('button', { name: 'Copy' }).click();
    await panel.getByText('Copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(atCommand);

    await page.locator('.plot').scrollIntoViewIfNeeded();
    const plot = (await page.locator('.plot').boundingBox())!;
    await page.mouse.move(plot.x + plot.width * 0.3, plot.y + 40);
    await page.locator('.hover', { hasText: /\d+ writes?, 0 deletes/ }).waitFor();
    await page.mouse.down();
    await page.mouse.move(plot.x + plot.width * 0.4, plot.y + 40, { steps: 3 });
    await page.mouse.up();
    await deletion.waitFor({ state: 'detached' });
    expect(await page.getByRole('group', { name: 'Range' }).getByRole('button', { pressed: true }).count()).toBe(0);
    await page.getByRole('button', { name: '24 h' }).click();
    await deletion.waitFor();

    await page.getByRole('link', { name: /^See the keys at/ }).click();
    await page.getByRole('treeitem', { name: /^shop/, expanded: true }).waitFor();
    await page.getByRole('link', { name: 'Undelete all of shop…' }).waitFor();
    const keys = page.url();
    await page.goto(`${keys}&key=/registry/deployments/shop/web`);
    await page.getByRole('treeitem', { name: /^web/, selected: true }).waitFor();
    await page.locator('.code-name', { hasText: 'replicas' }).waitFor();
    await page.locator('.strip path[d^="M"]').first().waitFor();
    await page.getByRole('button', { name: /\bCreated\b/ }).waitFor();
    expect(await page.getByText('FieldsV1').count()).toBe(0);
    await checkPage(page, 'demo-keys');
    await imageForManual(page, 'keys');
    await page.getByRole('button', { name: /^managedFields/ }).click();
    await page.getByText('FieldsV1', { exact: true }).waitFor();

    const answers: Promise<string>[] = [];
    page.on('response', (answer) => answers.push(answer.text().catch(() => '')));
    await page.goto(`${keys}&key=/registry/secrets/shop/web`);
    await page.getByText('The value of a Secret is hidden').waitFor();
    await page.getByRole('button', { name: /\bCreated\b/ }).waitFor();
    expect((await Promise.all(answers)).join()).not.toContain(btoa('demo-web'));
    await page.getByRole('button', { name: 'Show the value' }).click();
    await page.getByText(btoa('demo-web')).waitFor();

    await page.getByLabel('Search in values').check();
    const kept = page.waitForResponse(
      (answer) => answer.request().postData()?.includes('pay/search') === true && answer.url().includes('/searches/'),
    );
    await page.getByRole('searchbox').fill('pay/search');
    await kept;
    await page.reload();
    await page.locator('.excerpt mark', { hasText: 'pay/search' }).waitFor();
    expect(await page.evaluate('location.href + JSON.stringify(history.state)')).not.toContain('pay');
    await checkPage(page, 'demo-search');
  }, 300_000);

  test('the chart says that it is loading, and links a deletion to its bar on a phone', async () => {
    const page = await ui.open(browser, '#/timeline?cluster=demo', { viewport: { width: 390, height: 800 } });
    page.setDefaultTimeout(PAGE_MS);
    const loading = page.getByRole('status').filter({ hasText: 'Loading writes and deletes' });
    await page.locator('.bursts li').waitFor();
    const released = Promise.withResolvers<void>();
    await page.route('**/activity?*', async (route) => await released.promise.then(() => route.continue()));
    await page.getByRole('button', { name: '7 d' }).click();
    await loading.waitFor();
    released.resolve();
    await loading.waitFor({ state: 'detached' });

    expect(await page.locator('.burst-number').allTextContents()).toEqual(['1', '1']);
    const bar = (await page.locator('.deletes .many').boundingBox())!;
    const number = (await page.locator('.deletes .burst-number').boundingBox())!;
    expect(Math.abs(number.x + number.width / 2 - bar.x)).toBeLessThan(4);
    await page.close();
  }, 300_000);

  test('opens on the alarm, leads to the plan in one click, undeletes, and records it', async () => {
    const page = await ui.open(browser, '', SCREEN);
    page.setDefaultTimeout(PAGE_MS);
    await page.getByRole('heading', { level: 1, name: /^A deletion may be an accident: .*shop/ }).waitFor();
    await page.getByRole('button', { name: 'Go back to before the deletion' }).waitFor();
    expect(await page.locator('.button.main').allTextContents()).toEqual(['Undelete…']);
    await page.getByRole('link', { name: /^Undelete/ }).click();
    const undelete = page.getByRole('button', { name: 'Undelete 33 keys', disabled: false });
    await undelete.waitFor();
    await page.locator('.strip path[d^="M"]').first().waitFor();
    await imageForManual(page, 'undelete', 560);
    await undelete.click();
    await page.getByText('33 keys are back').waitFor();

    await page.getByRole('link', { name: 'etcd-ops' }).click();
    await page.getByRole('link', { name: 'Audit' }).click();
    await page.getByRole('row', { name: /Undelete keys.*Keys written 33.*Done/ }).waitFor();
    await page.getByRole('row', { name: /Undelete keys.*Started/ }).waitFor();
    await page.getByRole('row', { name: /by link.*Open a link/ }).waitFor();
    await checkPage(page, 'demo-audit');
    await imageForManual(page, 'audit', 420);
    await page.getByRole('link', { name: 'Tasks' }).click();
    await page.locator('.task-list li', { hasText: 'Full snapshot' }).first().waitFor();
    await checkPage(page, 'demo-tasks');
  }, 300_000);
});
