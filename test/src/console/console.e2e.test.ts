import { createPin, LocalStore } from '@etcd-ops/core';
import { listenLocally } from '@etcd-ops/gateway';
import type { Timeline, TreePage } from '@etcd-ops/http-api';
import { skipFor, missingServers, tempDir, type TempDir } from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, startCli } from '../fixture/index.ts';
import { putDeltas, putFull } from '../restore/recorded-history.ts';
import {
  arrowTo,
  builtPages,
  checkPage,
  hasFocus,
  openConsole,
  openInTree,
  pressByKeyboard,
  tabTo,
  typeByKeyboard,
} from './check-pages.ts';
import { consoleGateway } from './console-gateway.ts';
import { runCopied } from './offered-commands.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { MARKUP, RIGHT_TO_LEFT, shopRepository, type ShopRepository } from './shop-repository.ts';
import { startUi } from './start-ui.ts';

const reason = missingServers() ?? missingBrowser();

describe('the console in a browser', skipFor(reason), () => {
  let scratch: TempDir;
  let shop: ShopRepository;
  let gateway: Awaited<ReturnType<typeof consoleGateway>>;
  let browser: Browser;
  let address = '';
  let pages = '';

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    const built = builtPages(scratch.file('pages'));
    shop = await shopRepository(scratch);
    pages = await built;
    gateway = owned.use(await consoleGateway(shop, { scratch, pages }));
    address = await listenLocally(gateway, 0);
    browser = owned.use(await openBrowser());
  });

  const open = async (options: BrowserContextOptions = {}): Promise<{ page: Page; complaints: string[] }> =>
    await openConsole(browser, { address, gateway }, options);

  test('`etcd-ops ui` prints a link that works once, and serves the built pages', async () => {
    await using command = startCli(['ui', '--bucket', shop.bucket, '--cluster-name', shop.cluster]);
    const link = await command.until(() => /http:\S+/.exec(command.output())?.[0] ?? false);
    const opened = await fetch(link, { redirect: 'manual' });
    const cookie = opened.headers.get('set-cookie')!.split(';')[0]!;
    const page = await fetch(new URL('/', link), { headers: { cookie } });
    expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('<div id="root">')]);
    expect((await fetch(link, { redirect: 'manual' })).status).toBe(401);
    command.child.kill('SIGTERM');
    expect(await command.result).toMatchObject({ exitCode: 0 });
  });

  test('warns about a time in a pause of the capture, and restores only the side that the user chooses', async () => {
    await using folder = tempDir();
    const bucket = folder.file('paused');
    const [store, lastTimed] = [new LocalStore(bucket), shop.newest - 5];
    await putFull(store, shop.snapshot, { etcdVersion: '3.5.16' });
    const timeOf = (revision: number): number => shop.fullMs + (revision > lastTimed ? 600_000 : 0);
    await putDeltas(store, shop.snapshot, {
      after: lastTimed - 1,
      revisionsEach: 3,
      timeOf,
      currentBefore: () => shop.fullMs,
    });
    await using paused = await consoleGateway({ ...shop, bucket }, { scratch: folder, pages });
    const site = { address: await listenLocally(paused, 0), gateway: paused };
    const { page, complaints } = await openConsole(browser, site, { viewport: { width: 390, height: 800 } });
    const time = new Date(shop.fullMs + 300_000).toISOString();
    const warning = page.getByText(`went from revision ${lastTimed} to ${shop.newest}`);
    const field = page.getByLabel('Point in time').getByRole('textbox');
    await field.fill(time);
    await field.press('Enter');
    await warning.waitFor();
    expect(await warning.innerText()).not.toContain('etcd-ops');
    await page.getByRole('button', { name: 'Continue with the state after the pause' }).waitFor();
    await checkPage(page, 'paused-timeline', { inOneTheme: true });
    for (const [link, shown] of [
      [/^See the keys at/, '.when .older-state'],
      [/^Restore/, '.restore .older-state'],
    ] as const) {
      await page.locator('.moment-panel').getByRole('link', { name: link }).click();
      await page.locator(shown).waitFor();
      await page.reload();
      await page.locator(shown).filter({ has: warning }).waitFor();
      await checkPage(page, `paused${shown.split(' ')[0]}`, { inOneTheme: true });
      await page.goBack();
    }
    for (const side of ['after', 'before']) {
      await field.fill(time);
      await field.press('Enter');
      await warning.waitFor();
      await page
        .locator('.moment-panel')
        .getByRole('link', { name: /^Restore/ })
        .click();
      await page
        .locator('.restore')
        .getByRole('button', { name: `Continue with the state ${side} the pause` })
        .click();
      await page.getByRole('radio', { name: /^The chosen time/, checked: true }).waitFor();
      expect(decodeURIComponent(page.url())).toContain(`${side === 'after' ? shop.newest : lastTimed}@1`);
      await page.goBack();
    }
    expect(complaints).toEqual([]);
  });

  test('leads by keyboard alone from a deletion to the keys that were there, and to the command that brings them back', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    const burst = page.getByRole('button', { name: '25 keys deleted' });
    await pressByKeyboard(page, burst);
    await page.getByText('Just before 25 keys were deleted').waitFor();
    await checkPage(page, 'timeline');
    await pressByKeyboard(page, page.getByRole('link', { name: /^See the keys at/ }));

    await openInTree(page, /shop/, /deployments/, /web-1/);
    await page.getByRole('heading', { name: 'Deployment web-1' }).waitFor();
    await page.getByText('image: shop/web:2.14.1').waitFor();
    await page.getByRole('button', { name: /replicas, / }).waitFor();
    await checkPage(page, 'keys');

    await pressByKeyboard(page, page.getByRole('button', { name: 'Select', exact: true }));
    await openInTree(page, /web-2/);
    await page.getByRole('heading', { name: 'Deployment web-2' }).waitFor();
    await pressByKeyboard(page, page.getByRole('button', { name: 'Select', exact: true }));
    await pressByKeyboard(page, page.getByRole('link', { name: 'Undelete 2 selected keys…' }));
    await page.locator('.command', { hasText: /web-1 .*web-2/ }).waitFor();
    await page.goBack();

    await pressByKeyboard(page, page.getByRole('link', { name: 'Undelete all of deployments…' }));
    await page.getByRole('heading', { name: /^Undelete/ }).waitFor();
    const command = page.locator('.command');
    await command.waitFor();
    expect(await command.textContent()).toContain(`--revision ${shop.before}`);
    await checkPage(page, 'undelete');

    await page.goBack();
    await page.reload();
    await page.getByRole('heading', { name: 'Deployment web-2' }).waitFor();
    // Without access to the running cluster, the newest backup stands for now.
    await pressByKeyboard(page, page.getByRole('button', { name: 'Now', exact: true }));
    await page.getByText('As in the newest backup').waitFor();
    await page.getByRole('button', { name: 'Newest', pressed: true }).waitFor();
    await pressByKeyboard(
      page,
      page.getByRole('button', { pressed: false, name: /^(?:[\d-]+ )?\d\d:\d\d:\d\d\.\d{3}$/ }),
    );
    await page.getByRole('heading', { name: 'Deployment web-2' }).waitFor();

    await pressByKeyboard(page, page.getByRole('link', { name: 'Restore', exact: true }));
    await page.getByText('1 file of about').waitFor();
    const downloading = page.waitForEvent('download');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Write the snapshot file' }));
    expect((await downloading).suggestedFilename()).toBe(`prod-${shop.before}.db`);
    await page.getByText('SHA-256').waitFor();
    await checkPage(page, 'snapshot-file');

    await pressByKeyboard(page, page.getByRole('link', { name: 'Usage' }));
    await page.getByRole('heading', { name: /kB in 85 keys$/ }).waitFor();
    await checkPage(page, 'usage');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Now', exact: true }));
    await typeByKeyboard(page, page.getByRole('textbox', { name: 'Compare with' }), String(shop.before));
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: /less than at/ }).waitFor();
    await checkPage(page, 'usage-since');
    expect(complaints).toEqual([]);
  });

  test('leads by keyboard alone from a moment to an older version of a key and the way to bring it back', async () => {
    const { page, complaints } = await open({
      viewport: { width: 1024, height: 800 },
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await page.getByRole('button', { name: '25 keys deleted' }).waitFor();
    await tabTo(page, page.getByRole('slider', { name: 'Point in time' }));
    await page.keyboard.press('[');
    await page.getByText('Just before 25 keys were deleted').waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('tree').waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('config/limits');
    const found = page.getByRole('button', { name: 'config/limits' });
    await found.waitFor();
    await tabTo(page, found);
    await page.keyboard.press('Enter');
    const first = page.getByRole('button', { name: /Created$/ });
    await first.waitFor();
    await tabTo(page, first);
    await page.keyboard.press('Enter');
    await page.getByRole('cell', { name: '"requests": 100,' }).waitFor();
    // The version that had the focus was replaced with the page.
    expect(await page.locator('main :focus').count()).toBe(1);
    await page.keyboard.press('.');
    expect(await page.locator('.diff tr:focus').textContent()).toContain('"requests": 100,');
    await page.keyboard.press('d');
    await page.getByRole('checkbox', { name: /^Compare with now/, checked: false }).waitFor();
    await page.keyboard.press('c');
    await page.getByText('Copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toContain('"requests": 100');
    await tabTo(page, page.getByRole('link', { name: 'Undelete limits…' }));
    await page.keyboard.press('Enter');
    const copy = page.getByRole('button', { name: 'Copy' });
    await copy.waitFor();
    await tabTo(page, copy);
    await page.keyboard.press('?');
    await page.getByRole('dialog').waitFor();
    await checkPage(page, 'shortcuts');
    await page.keyboard.press('Escape');
    expect(await hasFocus(page, copy)).toBe(true);

    await page.keyboard.press('g');
    await page.keyboard.press('r');
    await tabTo(page, page.getByRole('radio', { name: /^A snapshot file/ }));
    await arrowTo(page, page.getByRole('radio', { name: /^Data directories/ }));
    await tabTo(page, page.getByLabel(/^Directory;/));
    await page.keyboard.press('End');
    await page.keyboard.type('-new');
    await page.locator('.command', { hasText: '/default-new' }).waitFor();
    // A file has no restore page. The selector keeps the focus, so that one key press selects the next cluster.
    const clusters = page.getByRole('combobox', { name: 'Cluster' });
    await pressByKeyboard(page, clusters, 'ArrowDown');
    await page.getByRole('heading', { name: /^Revisions/ }).waitFor();
    expect(await hasFocus(page, clusters)).toBe(true);
    expect(complaints).toEqual([]);
  });

  test('finds pages, clusters and keys from anywhere, picks with the space bar, and leaves kinds out of a plan', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    await pressByKeyboard(page, page.getByRole('button', { name: '25 keys deleted' }));
    await page.getByText('Just before 25 keys were deleted').waitFor();
    const find = async (text: string, ...keys: string[]): Promise<void> => {
      await pressByKeyboard(page, page.getByRole('button', { name: 'Find', exact: true }));
      await page.keyboard.type(text);
      for (const key of keys) await page.keyboard.press(key);
    };
    await page.keyboard.press('/');
    await page
      .getByRole('option', { name: /Cluster$/ })
      .first()
      .waitFor();
    await checkPage(page, 'find');
    await page.keyboard.type('config/lim');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'config/limits' }).waitFor();
    expect(page.url()).not.toContain('config');
    await page.keyboard.press('/');
    await page.keyboard.press('Escape');

    await openInTree(page, /shop/, /deployments/, /web-1/);
    await page.getByRole('heading', { name: 'Deployment web-1' }).waitFor();
    await page.keyboard.press('ArrowDown');
    await page.locator('.row:focus', { hasText: 'web-2' }).waitFor();
    await page.keyboard.press('Space');
    await page.getByRole('treeitem', { name: /web-2/, checked: true }).waitFor();
    await page.getByRole('link', { name: 'Undelete 1 selected key…' }).waitFor();
    expect(await page.getByRole('heading', { name: 'Deployment web-1' }).count()).toBe(1);
    await checkPage(page, 'picked');

    await page.goto(page.url().replace('#/keys?', `#/undelete?select=${encodeURIComponent('{"namespace":"shop"}')}&`));
    await pressByKeyboard(page, page.getByText('Choose fewer kinds'));
    await pressByKeyboard(page, page.getByRole('checkbox', { name: 'secrets' }), 'Space');
    await page.locator('.command', { hasText: '--kind configmaps,deployments,services' }).waitFor();
    expect(await page.locator('.groups summary').allTextContents()).toEqual([
      'namespaces',
      'configmaps',
      'deployments',
      'services',
    ]);
    await checkPage(page, 'fewer-kinds');

    await find('usa', 'ArrowDown', 'ArrowUp', 'Enter');
    await page.getByRole('heading', { name: /kB in 85 keys$/ }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('shows names as the letters that they are, with marks that would turn them round', async () => {
    const { page, complaints } = await open({ viewport: { width: 1024, height: 800 } });
    await pressByKeyboard(page, page.getByRole('link', { name: 'Keys', exact: true }));
    await typeByKeyboard(page, page.getByRole('searchbox'), 'onerror');
    await pressByKeyboard(page, page.getByRole('button', { name: MARKUP }));
    await page.getByRole('heading', { name: MARKUP }).waitFor();
    await checkPage(page, 'markup');
    expect(await page.title()).toBe('prod – etcd-ops');
    await page.goto(`${address}/#/keys?cluster=${shop.cluster}&key=${encodeURIComponent(RIGHT_TO_LEFT)}`);
    await page.getByRole('heading', { name: '⟨U+202E⟩gnp.exe' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('shows large folders before they are counted, and keeps the place when their numbers come', async () => {
    const { page, complaints } = await open();
    const counted = Promise.withResolvers<void>();
    await page.route(/\/tree\?/, async (route) => {
      const json = (await (await route.fetch()).json()) as TreePage;
      if (!route.request().url().includes('counts=if-quick')) {
        return await counted.promise.then(() => route.fulfill({ json }));
      }
      const items = json.items.map((item) => ({ ...item, keys: 0, gone: 0, changed: 0, added: 0 }));
      return await route.fulfill({ json: { items, isUncounted: true } });
    });
    await page.goto(`${address}/#/keys?cluster=${shop.cluster}&at=${shop.before}@1`);
    await openInTree(page, 'shop counting');
    await page.getByRole('treeitem', { name: 'deployments counting' }).waitFor();
    counted.resolve();
    await page.getByRole('treeitem', { name: 'deployments −6' }).waitFor();
    // Each folder has an answer of its own.
    const shopFolder = page.getByRole('treeitem', { name: /^shop −2\d$/ });
    await shopFolder.waitFor();
    expect(await hasFocus(page, shopFolder)).toBe(true);
    await page.locator('.folder-foot', { hasText: /^shop: 2\d/ }).waitFor();
    expect(complaints).toEqual([]);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  test('speaks Chinese, is dark, and fits a phone', async () => {
    const { page, complaints } = await open({
      locale: 'zh-CN',
      colorScheme: 'dark',
      hasTouch: true,
      isMobile: true,
      viewport: { width: 390, height: 800 },
    });
    await page.getByLabel('选定时间点').getByRole('textbox').fill('before delete /registry/configmaps/shop/');
    await page.keyboard.press('Enter');
    await page.getByText('25 个 key 被删除之前').waitFor();
    await checkPage(page, 'phone-timeline');
    await page.getByRole('link', { name: /^查看/ }).tap();
    await page.getByRole('searchbox').fill('limits');
    await page.getByRole('button', { name: 'config/limits' }).tap();
    await page.getByRole('table').first().waitFor();
    await checkPage(page, 'phone-value');
    await page.getByRole('link', { name: '用量' }).tap();
    await page.getByRole('rowheader', { name: 'deployments' }).waitFor();
    await checkPage(page, 'phone-usage');
    await page.getByRole('link', { name: '恢复', exact: true }).tap();
    await page.getByRole('button', { name: '写出快照文件' }).waitFor();
    await checkPage(page, 'phone-snapshot');
    expect(complaints).toEqual([]);
  });

  test('names many pins and fulls without words that cover each other or leave a phone', async () => {
    const { page } = await open({ viewport: { width: 390, height: 800 } });
    await page.route(/\/timeline\?/, async (route) => {
      const known = (await (await route.fetch()).json()) as Timeline;
      const points = [0, 1, 2].map((back) => ({ ...known.newest!, revision: known.newest!.revision - back }));
      const pins = points.map((point) => ({
        ...point,
        id: String(point.revision),
        reason: 'before the upgrade '.repeat(9),
      }));
      const fulls = [...known.fulls, ...points.map((point) => ({ ...point, bytes: 4e8, isProven: true }))];
      await route.fulfill({ json: { ...known, pins, fulls } });
    });
    await page.reload();
    await page
      .getByRole('button', { name: /before the upgrade/ })
      .nth(2)
      .waitFor();
    const boxes = await Promise.all((await page.locator('.sign, .full small').all()).map((one) => one.boundingBox()));
    expect(new Set(boxes.map((box) => `${box!.x}/${box!.y}`)).size).toBe(boxes.length);
    await checkPage(page, 'phone-pins');
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  test('says what to do when the server is gone, and keeps what was read', async () => {
    const { page } = await open({ viewport: { width: 1600, height: 900 } });
    // Wait for the first response. The page retries a failed first request automatically, and the response would remove the button.
    await page.getByRole('button', { name: '25 keys deleted' }).waitFor();
    await page.context().setOffline(true);
    await pressByKeyboard(page, page.getByRole('link', { name: 'Keys', exact: true }));
    await page.getByRole('alert').getByText('The server does not respond').first().waitFor();
    await checkPage(page, 'no-answer');
    await page.context().setOffline(false);
    await pressByKeyboard(page, page.getByRole('button', { name: 'Try again' }));
    await page.getByRole('tree').waitFor();
  });

  test('tells why a moment cannot be shown, and leads to others', async () => {
    const { page } = await open();
    await typeByKeyboard(page, page.getByLabel('Point in time').getByRole('textbox'), '999999');
    await page.keyboard.press('Enter');
    const refusal = page.getByText(/^Revision 999999 cannot be restored/);
    // Its times are those of the reader's zone.
    expect(await refusal.innerText()).not.toMatch(/\dT\d\d:/);
    await page.goto(`${address}/#/keys?cluster=${shop.cluster}&at=999999@1`);
    await pressByKeyboard(page, page.getByRole('link', { name: 'Choose another point in time' }));
    await page.getByRole('slider', { name: 'Point in time' }).waitFor();
  });

  test('has a heading and a way on where the timeline of a cluster cannot be read', async () => {
    const { page } = await open();
    await page.route(/\/timeline\?/, async (route) => await route.abort());
    await page.reload();
    await pressByKeyboard(page, page.getByRole('link', { name: 'Keys', exact: true }));
    await page.getByRole('alert').getByText('The server does not respond').waitFor();
    await checkPage(page, 'no-timeline');
    await page.unroute(/\/timeline\?/);
    await pressByKeyboard(page, page.getByRole('button', { name: 'Try again' }));
    await page.getByRole('tree').waitFor();
  });

  test('without a daemon, calls nothing safe, takes no request, and has the command that acknowledges a deletion', async () => {
    const { bucket, cluster, before } = shop;
    const { record } = await createPin(new LocalStore(bucket), {
      cluster,
      target: { kind: 'revision', revision: before },
      reason: 'alarm',
      deletion: `${before + 1}-0000`,
      nowMs: Date.now(),
    });
    await using ui = await startUi('--bucket', bucket, '--cluster-name', cluster);
    const page = await ui.open(browser, '#/backups');
    await page.getByRole('link', { name: 'See the keys', exact: true }).first().waitFor();
    // No deletion has the id of this pin, so its label has the time instead.
    await page
      .getByRole('listitem')
      .getByText(/Before the deletion at \d\d:\d\d/)
      .waitFor();
    expect(await page.getByRole('button', { name: 'Back up now' }).count()).toBe(0);
    await page.getByRole('link', { name: 'Overview' }).click();
    await page
      .getByRole('heading', { level: 1, name: 'It is not known whether this cluster is healthy and backed up' })
      .waitFor();
    await page.getByRole('button', { name: 'Acknowledge…' }).click();
    const command = await page.getByRole('dialog').locator('code').textContent();
    expect(await page.getByRole('button', { name: 'Acknowledge and release' }).count()).toBe(0);
    expect(await runCopied(command!, scratch)).toContain(`${record.id} was removed`);
  });
});
