import { LiveCluster } from '@etcd-ops/actions/live';
import { createGateway, listenLocally, LocalReads, type Gateway } from '@etcd-ops/gateway';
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
import type { Browser, Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys } from '../fixture/index.ts';
import { builtPages, checkPage, openConsole } from './check-pages.ts';
import { snapshotSource } from './console-gateway.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startWithUi, type RunningUi } from './start-ui.ts';

const WIDE = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 800 };
const SWITCH_LANGUAGE = `document.querySelector('button[lang]').click()`;

const numbered = (prefix: string, count: number, value: string): [string, string][] =>
  Array.from({ length: count }, (_, index) => [`${prefix}${String(index).padStart(5, '0')}`, value]);
const fields = (value: number): string =>
  JSON.stringify(Object.fromEntries(Array.from('abcdefgh').map((name) => [name, value])));
/** Returns 80 kB that are not text, and that end with the given byte. */
const binary = (last: number): Buffer => Buffer.concat([Buffer.alloc(79_999, 0xfe), Buffer.of(last)]);
const button = (page: Page, name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });

/** Checks the page in English on a wide screen, and in Chinese on a phone. */
async function checkViews(page: Page, name: string): Promise<void> {
  await checkPage(page, name, { inOneTheme: true });
  await page.setViewportSize(PHONE);
  await page.evaluate(SWITCH_LANGUAGE);
  await checkPage(page, `${name}-zh`, { inOneTheme: true });
  await page.evaluate(SWITCH_LANGUAGE);
  await page.setViewportSize(WIDE);
}

describe('the pages of a running cluster cut nothing silently', skipFor(missingServers() ?? missingBrowser()), () => {
  let etcd: TestEtcd;
  let keys: Keys;
  let gateway: Gateway;
  let browser: Browser;
  let address = '';

  beforeSuite(async (owned) => {
    const scratch = owned.use(tempDir());
    const pages = builtPages(scratch.file('pages'));
    etcd = owned.use(await startEtcd());
    keys = new Keys(etcd);
    for (const value of [1, 2]) await keys.put('/config/fields', fields(value));
    await etcd.etcdctl('snapshot', 'save', scratch.file('shop.db'));
    const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
    const access = { endpoints: etcd.endpoints };
    gateway = await createGateway({
      reads: new LocalReads([await snapshotSource(scratch.file('shop.db'), cache)], cache),
      live: new Map([['shop.db', await LiveCluster.open({ read: access, write: access })]]),
      version: '0.0.0',
      pages: await pages,
      describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
      onFault: (error) => console.error(error),
    });
    owned.use(gateway);
    address = await listenLocally(gateway, 0);
    browser = owned.use(await openBrowser());
  });

  const go = async (page: Page, name: string, query: Record<string, string> = {}): Promise<void> =>
    void (await page.goto(`${address}/#/${name}?${new URLSearchParams({ cluster: 'shop.db', ...query }).toString()}`));
  const open = async (name: string, query?: Record<string, string>): Promise<Page> => {
    const permissions = ['clipboard-read', 'clipboard-write'];
    const { page } = await openConsole(browser, { address, gateway }, { viewport: WIDE, permissions });
    await go(page, name, query);
    return page;
  };
  const copied = async (page: Page): Promise<string> => {
    await button(page, 'Copy').click();
    await button(page, 'Copied').waitFor();
    return await page.evaluate('navigator.clipboard.readText()');
  };

  test('a history counts only the backups, lists all versions of etcd, and counts the fields that it omits', async () => {
    await keys.put('/config/fields', fields(3));
    const page = await open('keys', { key: '/config/fields' });
    await page.getByText('2 versions in the backups.').waitFor();
    await page.getByText('a, b, c, d, e and 3 more, not backed up').waitFor();
    expect(await page.getByText('not backed up').count()).toBe(1);
    await checkViews(page, 'whole-history');
    for (let version = 0; version < 103; version++) await keys.put('/config/busy', String(version));
    await go(page, 'keys', { key: '/config/busy' });
    await button(page, 'Show older versions from etcd').click();
    await page.getByText('Created, not backed up').waitFor();
    await page.getByText('The backups have no version of this key.').waitFor();
    expect(await page.locator('.history-pane li').count()).toBe(103);
  });

  test('a binary value is copied, compared and edited as a whole', async () => {
    const older = await keys.put('/config/blob', binary(1));
    await keys.put('/config/blob', binary(2));
    const page = await open('keys', { key: '/config/blob' });
    await page.getByText('The first 2,000 of 5,000 lines are shown.').waitFor();
    await page.waitForResponse(/live\/value.*known=/);
    expect(await copied(page)).toBe(binary(2).toString('hex'));
    await button(page, new RegExp(`^revision ${older}`)).click();
    await page.locator('.diff').getByText('fe fe 01').waitFor();
    await checkViews(page, 'whole-binary');
    await button(page, 'Edit with this value').click();
    await button(page, 'Save').click();
    await page.getByText('Saved /config/blob').waitFor();
    const { kvs } = await keys.call<{ kvs: { value: string }[] }>('kv/range', { key: btoa('/config/blob') });
    expect(kvs[0]!.value).toBe(binary(1).toString('base64'));
  });

  test('values that differ only in the last line break are not shown as equal, and YAML is quoted for kubectl', async () => {
    const older = await keys.put('/config/flags', '{"on":"no"}');
    await keys.put('/config/flags', '{"on":"no"}\n');
    const page = await open('keys', { key: '/config/flags' });
    await button(page, 'YAML').click();
    expect(await copied(page)).toBe('"on": "no"\n');
    await button(page, new RegExp(`^revision ${older}`)).click();
    await page.getByText('They are compared as Text.').waitFor();
    await page.locator('.diff .different').getByText('{"on":"no"}⟨U+000A⟩').waitFor();
    await checkViews(page, 'whole-line-break');
  });

  test('Undo says what it did, and offers to restore a key whose lease has ended', async () => {
    const lease = await keys.grantLease(3_600);
    await keys.put('/config/session', 'open', { lease });
    const page = await open('keys', { key: '/config/session' });
    await button(page, 'Delete').click();
    await page.getByText('Deleted /config/session').waitFor();
    await keys.call('lease/revoke', { ID: lease });
    await button(page, 'Undo').click();
    await page.locator('.notice.refused').getByText('The lease of a deleted key has ended').waitFor();
    expect(await keys.get('/config/session')).toBeUndefined();
    await checkViews(page, 'whole-undo');
    await page.evaluate(SWITCH_LANGUAGE);
    await page.locator('.notice').getByText('未撤销任何内容。').waitFor();
    await page.evaluate(SWITCH_LANGUAGE);
    await button(page, 'Restore without the lease').click();
    await page.getByText('Undone: 1 key restored, without the lease').waitFor();
    expect(await keys.list('/config/session')).toMatchObject([{ value: 'open', lease: '0' }]);
    await button(page, 'Undo').click();
    await page.locator('.notice:not(.refused)').getByText('Undone: 1 key deleted').waitFor();
    await keys.put('/config/session', 'of another client');
    await button(page, 'Undo').click();
    await page.locator('.notice.refused').getByText('Nothing was written').waitFor();
  });

  test('all keys of a lease are listed before it is revoked', async () => {
    const lease = await keys.grantLease(3_600);
    const names = numbered('/locks/', 12, '').map(([name]) => name);
    for (const name of names) await keys.put(name, '', { lease });
    const page = await open('leases');
    await button(page, 'Show all 12 keys').click();
    const listed = page.getByRole('dialog').getByRole('region', { name: 'Keys' });
    expect(await listed.innerText()).toBe(names.join('\n'));
    await button(page, 'Close').click();
    expect(await page.locator('a.example').allInnerTexts()).toEqual(names.slice(0, 5));
    await button(page, 'Revoke…').click();
    expect(await listed.innerText()).toBe(names.join('\n'));
    await checkViews(page, 'whole-lease');
    await page.getByLabel('Type 12 to confirm').fill('12');
    await button(page, 'Revoke').click();
    await page.getByRole('heading', { name: 'No leases' }).waitFor();
  });

  test('the tree moves to the current revision after a compaction', async () => {
    await keys.put('/jobs/old', '');
    const page = await open('keys');
    await page.getByRole('treeitem', { name: 'jobs/' }).waitFor();
    await keys.compact(await keys.put('/jobs/new', ''));
    await page.getByRole('treeitem', { name: 'jobs/' }).click();
    await page.getByRole('treeitem', { name: 'new' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('Watch shows or marks every value, and keeps all rows of a burst', async () => {
    const page = await open('watch', { prefix: '/feed/' });
    await page.getByText(/^Nothing has changed/).waitFor();
    const chinese = `a${'欢'.repeat(200)}`;
    const values = { chinese, crlf: 'a\r\nb', binary: Buffer.of(0xff, 0), empty: '', 'secrets/db': 'geheim' };
    await keys.putAll(Object.entries(values).map(([name, value]) => [`/feed/${name}`, value]));
    await keys.put('/feed/chinese', 'later');
    for (const text of ['欢…', 'a⟨U+000D⟩', 'Binary value', 'Empty value', 'Secret is hidden', 'later']) {
      await page.locator('.watched').getByText(text).waitFor();
    }
    await checkViews(page, 'whole-watch');
    await button(page, 'Show all 601 B').click();
    expect(await copied(page)).toBe(chinese);
    await checkViews(page, 'whole-watched-value');
    await button(page, 'Close').click();
    await keys.putAll(numbered('/feed/', 1_500, 'x'));
    await page.getByText('The newest 1,000 of 1,506 rows are shown.').waitFor();
    await page.locator('.watch-more button').click();
    await page.locator('tbody tr:nth-child(1506)').waitFor();
  });

  test('Usage finds a few large values among many small ones, and says as of when', async () => {
    await keys.deletePrefix('/');
    await keys.putAll(numbered('/app/', 8_000, 'x'.repeat(90)));
    for (const [name] of numbered('/app/0400', 4, '')) await keys.put(name, Buffer.alloc(899_986));
    await keys.put('/logs/a', Buffer.alloc(999_993));
    const page = await open('usage');
    await page.getByRole('heading', { name: '5.4 MB in 8,005 keys' }).waitFor();
    await page.getByText(new RegExp(`^As of .*, revision ${await keys.revision()}\\.`)).waitFor();
    expect(await page.locator('tbody tr').first().innerText()).toMatch(/^\/app\/\s+4\.4 MB/);
    await checkViews(page, 'whole-usage');
    await keys.deletePrefix('/app/00');
    await page.getByRole('link', { name: 'app/' }).click();
    await page.getByRole('heading', { name: '4.4 MB in 8,004 keys' }).waitFor();
    await page.locator('.usage-measured button').click();
    await page.getByRole('heading', { name: '4.3 MB in 7,004 keys' }).waitFor();
    await page.locator('.usage > button').click();
    await page.getByText('5,004 smaller items are not shown.').waitFor();
  });

  const startDaemon = async (scratch: TempDir): Promise<RunningUi> => {
    const folders = ['--bucket', scratch.file('bak'), '--state-dir', scratch.file('state')];
    const periods = ['--schedule', QUIET_SCHEDULE, '--delta-snapshot-period', '1s'];
    return await startWithUi(
      'snapshot',
      '--endpoints',
      etcd.endpoint,
      '--cluster-name',
      'shop',
      ...folders,
      ...periods,
      '--ui',
    );
  };

  test('an open history notices when a version has been backed up', async () => {
    await keys.put('/late', '1');
    await using scratch = tempDir();
    await using daemon = await startDaemon(scratch);
    const page = await daemon.open(browser, '#/keys?cluster=shop&key=/late', { viewport: WIDE });
    const untilHistoryHas = async (text: string): Promise<void> =>
      void (await eventually(
        async () => {
          // A tab that becomes visible polls at once.
          await page.evaluate(`dispatchEvent(new Event('visibilitychange'))`);
          return (await page.getByText(text).count()) === 1;
        },
        { timeoutMs: 120_000, intervalMs: 1_000 },
      ));
    await untilHistoryHas('1 version in the backups.');
    await keys.put('/late', '2');
    await untilHistoryHas('2 versions in the backups.');
    expect(await page.getByText('not backed up').count()).toBe(0);
  });

  test('Watch keeps its rows across an outage, and then shows the missed writes or marks the gap', async () => {
    await using scratch = tempDir();
    // Only a console beside a daemon can explain an outage, for which it replaces other pages.
    await using daemon = await startDaemon(scratch);
    const page = await daemon.open(browser, '#/watch?cluster=shop&prefix=/outage/', { viewport: WIDE });
    await page.getByText(/^Nothing has changed/).waitFor();
    const shownValues = page.locator('.watched');
    await keys.put('/outage/a', 'before');
    await shownValues.waitFor();
    // A proxy's error ends the browser's own attempts. It also keeps the page away until the writes are done.
    const interrupt = async (shown: Locator, meanwhile: () => Promise<unknown>): Promise<void> => {
      await page.route('**/live/watch*', async (route) => await route.fulfill({ status: 502 }));
      await etcd.stop();
      await shown.waitFor();
      await etcd.restart();
      await meanwhile();
      await page.unrouteAll();
    };
    await interrupt(page.locator('.problems'), async () => await keys.putAll(numbered('/outage/', 2, 'missed')));
    await shownValues.nth(2).waitFor();
    await page.locator('.problems').waitFor({ state: 'detached' });
    await interrupt(page.getByRole('alert'), async () => {
      await keys.put('/outage/a', 'compacted');
      await keys.compact(await keys.put('/other', ''));
    });
    await page.locator('.watch-gap').getByText('may be missing here').waitFor();
    await keys.put('/outage/a', 'after');
    await shownValues.nth(3).waitFor();
    expect(await shownValues.allInnerTexts()).toEqual(['after', 'missed', 'missed', 'before']);
    expect(await page.locator('.watch-gap').count()).toBe(1);
    await checkViews(page, 'whole-gap');
  });
});
