import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { Moment, Timeline } from '@etcd-ops/http-api';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import type { Browser, Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, startBackedUpEtcd, type BackedUpEtcd } from '../fixture/index.ts';
import { checkWidths } from './check-widths.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi, type RunningUi } from './start-ui.ts';

const WAIT = { timeoutMs: 90_000, intervalMs: 500 };
const NAMES = Array.from({ length: 25 }, (_, index) => `/app/limit-${String(index).padStart(2, '0')}`);
const OTHER_VALUES = '25 keys exist again with other values';

/** Waits for an element that appears with a new backup. Returning to the tab makes the page ask for the backups at once. */
async function untilFollowed(page: Page, wanted: Locator): Promise<void> {
  await eventually(async () => {
    await page.evaluate("dispatchEvent(new Event('visibilitychange'))");
    expect(await wanted.count(), await page.locator('main').innerText()).toBeGreaterThan(0);
  }, WAIT);
}

const restoredCell = (page: Page): Locator =>
  page.locator('tr', { hasText: '25 keys below /app/' }).getByRole('cell', { name: 'Yes' });

describe('the console after a deletion', { ...skipFor(missingServers() ?? missingBrowser()), timeout: 300_000 }, () => {
  let cluster: BackedUpEtcd;
  let ui: RunningUi;
  let browser: Browser;
  let restoreRoot: string;

  beforeSuite(async (owned) => {
    restoreRoot = owned.use(tempDir()).file('restored');
    mkdirSync(restoreRoot);
    const prepare = (keys: Keys) => keys.putAll(NAMES.map((name) => [name, '100']));
    cluster = owned.use(await startBackedUpEtcd({ prepare, flags: ['--restore-root', restoreRoot] }));
    ui = owned.use(await startUi('--state-dir', cluster.repository.stateDir, '--allow-writes'));
    browser = owned.use(await openBrowser());
  });

  const deleted = async (): Promise<string> =>
    (await cluster.repository.run(['deleted'], { env: { XDG_CACHE_HOME: cluster.scratch.file('cache') } })).stdout;

  test('does not call keys with default values restored until they are overwritten', async () => {
    const { keys, store, repository } = cluster;
    await keys.deletePrefix('/app/');
    await store();
    await keys.putAll(NAMES.map((name) => [name, 'default']));
    await store();
    await eventually(async () => (await repository.inventory()).retention!.pins.some(({ record }) => record.undone));
    expect(await deleted()).toMatch(new RegExp(`25  no .*${OTHER_VALUES}; pinned.*--deletion \\S+ --overwrite`, 's'));

    for (const [locale, reason, undelete] of [
      ['zh-CN', '25 个 key 已重新存在，但值与删除前不同', /^找回/],
      ['en-GB', OTHER_VALUES, /^Undelete/],
    ] as const) {
      const shown = await ui.open(browser, '#/timeline?cluster=prod', { locale });
      for (const part of ['.alarm-strip', '.bursts']) {
        await shown.locator(part).getByText(reason).waitFor();
        await shown.locator(part).getByRole('link', { name: undelete }).waitFor();
      }
      await checkWidths(shown, `other-values-overview-${locale}`);
      await shown.locator('.all-deletions').click();
      await shown.getByRole('cell', { name: reason }).waitFor();
      await shown.locator('main summary').click();
      await checkWidths(shown, `other-values-deleted-${locale}`);
      await shown.locator('.show-all button').click();
      await shown.getByText(NAMES.at(-1)!).waitFor();
      await shown.close();
    }

    const page = await ui.open(browser, '#/deleted?cluster=prod');
    await page.getByRole('cell', { name: OTHER_VALUES }).waitFor();
    await page.getByRole('link', { name: /^Undelete/ }).waitFor();
    const href = (await page.getByRole('link', { name: /^Undelete/ }).getAttribute('href'))!;
    const undelete = await ui.open(browser, href);
    await undelete.getByRole('checkbox', { name: /overwrite/i }).check();
    await undelete.getByLabel('Type prod to overwrite 25 keys').fill('prod');
    await undelete.getByRole('button', { name: 'Undelete 25 keys' }).click();
    await undelete.getByText('25 keys are back').waitFor();
    await store();
    await untilFollowed(page, restoredCell(page));
    expect(await deleted()).toMatch(/25  restored/);
  });

  test('lists every key of an undelete on request, and offers to overwrite after a partial undelete', async () => {
    const { keys, store } = cluster;
    const gone = Array.from({ length: 15 }, (_, index) => `/half/gone/${100 + index}`);
    const at = await keys.putAll([...gone, '/half/edited'].map((name) => [name, 'old']));
    await keys.deletePrefix('/half/gone/');
    await keys.put('/half/edited', 'new');
    await store();
    const select = encodeURIComponent('{"prefix":"/half/"}');
    const page = await ui.open(browser, `#/undelete?cluster=prod&at=${at}@1&select=${select}`);
    await page.locator('.groups summary').click();
    await page.getByText('3 more not shown.').waitFor();
    await checkWidths(page, 'partial-undelete');
    await page.getByRole('button', { name: 'Show all' }).click();
    await page.locator('.groups').getByText(gone.at(-1)!).waitFor();
    await page.getByRole('button', { name: 'Undelete 15 keys' }).click();
    await page.getByText('15 keys are back').waitFor();
    await page.getByRole('checkbox', { name: /overwrite/i }).check();
    await page.getByLabel('Type prod to overwrite 1 key').fill('prod');
    await page.getByRole('button', { name: 'Undelete 1 key', exact: true }).click();
    await page.getByText('1 key is back').waitFor();
    expect(await keys.get('/half/edited')).toBe('old');
  });

  test('lists every key of a rollback on request, and leads to the whole value', async () => {
    const { keys, store } = cluster;
    const many = Array.from({ length: 102 }, (_, index) => `/many/${1_000 + index}`);
    const at = await keys.putAll(many.map((name) => [name, `${'old '.repeat(100)}the end`]));
    await keys.putAll(many.map((name) => [name, 'new']));
    await store();
    const select = encodeURIComponent('{"prefix":"/many/"}');
    const page = await ui.open(browser, `#/rollback?cluster=prod&at=${at}@1&select=${select}`);
    await page.getByText('2 more not shown.').getByRole('button').click();
    await page
      .locator('.changes li', { hasText: many.at(-1)! })
      .getByRole('link')
      .click();
    await page.getByText('the end').first().waitFor();
  });

  test('shows times that select their revisions, and explains the time 0', async () => {
    const { keys, store } = cluster;
    const revisions: number[] = [];
    for (let count = 0; count < 8; count++) revisions.push(await keys.put('/counter', String(count)));
    await store();
    const page = await ui.open(browser, '#/timeline?cluster=prod');
    const field = page.locator('#moment');
    const enter = async (text: string, revision: number): Promise<void> => {
      await field.fill(text);
      await field.press('Enter');
      await page.locator('.moment-panel .what > p', { hasText: `revision ${revision}` }).waitFor();
    };
    for (const revision of revisions.slice(2, 5)) {
      await enter(`${revision}@1`, revision);
      const { time, isTimeAmbiguous } = await ui.ask<Moment>(`clusters/prod/moments?revision=${revision}`);
      const selected = await ui.ask<Moment>(`clusters/prod/moments?time=${time}`);
      expect(isTimeAmbiguous === true).toBe(selected.revision !== revision);
      const copies = await page.locator('.moment-panel .time-facts code').allTextContents();
      const times = [await page.locator('.moment-panel .what time').first().innerText(), ...copies.slice(0, 2)];
      for (const text of [await field.inputValue(), ...(isTimeAmbiguous === true ? [] : times)]) {
        await enter(`${revisions[0]}@1`, revisions[0]!);
        await enter(text, revision);
      }
    }
    await checkWidths(page, 'exact-time');
    await field.fill('0');
    await page.getByText('There is no revision 0.').waitFor();
  });

  test('follows the newest backup after a download, and prints no command without members', async () => {
    const { keys, store, repository } = cluster;
    const first = await store();
    await using stored = await startUi(...(await repository.copyTo(cluster.scratch.file('copy'))).flags);
    const wizard = await ui.open(browser, '#/restore?cluster=prod');
    const page = await ui.open(browser, '#/restore?cluster=prod');
    await page.getByRole('radio', { name: /^A snapshot file to download/ }).check();
    await untilFollowed(page, page.locator('.command', { hasText: `--revision ${first}` }));
    await page.getByRole('button', { name: 'Write the snapshot file' }).click();
    await page.getByText('The file is complete.').waitFor();
    const later = await keys.put('/later', '1');
    await store();
    for (const one of [page, wizard]) {
      await untilFollowed(one, one.locator('.command', { hasText: `--revision ${later}` }));
    }
    await page.getByRole('link', { name: `Download prod-${first}.db` }).waitFor();
    await page.getByRole('button', { name: 'Write the snapshot file' }).waitFor();
    await checkWidths(page, 'newer-than-download');

    // The server writes a plan's warnings in the language of the request.
    const planned = wizard.waitForRequest((request) => {
      return request.url().includes('/restore-plan') && request.headers()['accept-language'] === 'zh';
    });
    await wizard.getByRole('button', { name: '中文' }).click();
    await planned;
    await wizard.getByRole('button', { name: 'English' }).click();
    await wizard.getByText(/^At least revision/).waitFor();
    await wizard.getByRole('button', { name: 'Restore one member' }).click();
    const bumped = await wizard.getByText(/^The revision was bumped to/).innerText();
    await checkWidths(wizard, 'bumped');
    expect(Number(bumped.replaceAll(/\D/g, ''))).toBe(await revisionOfRestored());

    const form = await stored.open(browser, '#/restore?cluster=prod', { locale: 'zh-CN' });
    await form.getByRole('radio', { name: /^数据目录/ }).check();
    await form.locator('.command').waitFor();
    await form.getByLabel(/^成员/).fill('');
    await form.getByText(/^请将每个成员写作/).waitFor();
    expect(await form.locator('.command').count()).toBe(0);
    await checkWidths(form, 'no-members');
  });

  async function revisionOfRestored(): Promise<number> {
    await using etcd = await startEtcd({ dataDir: `${restoreRoot}/prod/m1` });
    return await new Keys(etcd).revision();
  }

  test('gives the same answer on the chart and in the list after a restore to a later time', async () => {
    const { etcd, keys, repository, store } = cluster;
    const revision = await store();
    await keys.put('/discarded', '1');
    await store();
    await etcd.kill();
    await rm(etcd.dataDir, { recursive: true });
    const member = [`--data-dir=${etcd.dataDir}`, '--name=m1', `--initial-cluster=${etcd.initialCluster}`];
    const restored = await repository.run(['restore', ...member, `--revision=${revision}`, '--no-bump']);
    expect(restored.exitCode, restored.stderr).toBe(0);
    await etcd.restart();
    await eventually(async () => (await ui.ask<Timeline>('clusters/prod/timeline')).newest?.timeline === 2, WAIT);
    const page = await ui.open(browser, '#/timeline?cluster=prod');
    await page.getByRole('button', { name: '1 h', exact: true }).click();
    const burst = page.locator('.bursts li', { hasText: '25 keys deleted' });
    await burst.getByText('Restored').waitFor();
    expect(await burst.getByRole('link').count()).toBe(0);
    await page.locator('.all-deletions').click();
    await restoredCell(page).waitFor();
  });
});
