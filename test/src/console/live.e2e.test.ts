import { LiveCluster, LiveSource } from '@etcd-ops/actions/live';
import { createGateway, listenLocally, LocalReads, type Gateway } from '@etcd-ops/gateway';
import {
  skipFor,
  eventually,
  missingServers,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { beforeSuite, Keys } from '../fixture/index.ts';
import {
  arrowTo,
  builtPages,
  checkPage,
  escapeAndOpenAgain,
  openConsole,
  openInTree,
  pressByKeyboard,
  tabTo,
  typeByKeyboard,
} from './check-pages.ts';
import { snapshotSource } from './console-gateway.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { MARKUP } from './shop-repository.ts';

const reason = missingServers() ?? missingBrowser();
const NAMESPACE = '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"default"}}';
const SECRET = '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"db"},"data":{"password":"cMOkc3M="}}';

describe('a running cluster in a browser', skipFor(reason), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let gateway: Gateway;
  let browser: Browser;
  let address = '';
  /** The revision of the backup. */
  let kept = 0;

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    const built = builtPages(scratch.file('pages'));
    etcd = owned.use(await startEtcd());
    await new Keys(etcd).put('config/limits', '{"requests":100,"note":"欢迎光临"}');
    await new Keys(etcd).put('config/motd', 'Welcome\nto the shop\n');
    await etcd.etcdctl('put', MARKUP, MARKUP);
    for (const job of ['one', 'two', 'three']) await etcd.etcdctl('put', `jobs/${job}`, 'waits');
    await etcd.etcdctl('put', '/registry/namespaces/default', NAMESPACE);
    await etcd.etcdctl('put', '/registry/secrets/default/db', SECRET);
    const pages = await built;
    const access = { endpoints: etcd.endpoints };
    const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
    // The same cluster once more, with a backup.
    await etcd.etcdctl('snapshot', 'save', scratch.file('kept.db'));
    const backup = await snapshotSource(scratch.file('kept.db'), cache);
    kept = (await backup.timeline()).newest!.revision;
    const live = async (): Promise<LiveCluster> => await LiveCluster.open({ read: access, write: access });
    gateway = await createGateway({
      reads: new LocalReads([new LiveSource('shop', etcd.endpoints), backup], cache),
      live: new Map([
        ['shop', await live()],
        ['kept.db', await live()],
      ]),
      version: '0.0.0',
      pages,
      describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
      onFault: (error) => console.error(error),
    });
    owned.use(gateway);
    address = await listenLocally(gateway, 0);
    browser = owned.use(await openBrowser());
  });

  const open = async (options: BrowserContextOptions = {}): Promise<{ page: Page; complaints: string[] }> =>
    await openConsole(browser, { address, gateway }, options);
  const valueOf = async (key: string): Promise<string> => (await new Keys(etcd).get(key)) ?? '';

  test('by keyboard alone: edits a value beside the old one, never over that of another writer, and undoes it', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    await pressByKeyboard(page, page.getByRole('button', { name: 'By raw key' }));
    await openInTree(page, 'config/', 'limits');
    await page.getByRole('heading', { name: 'limits' }).waitFor();
    await checkPage(page, 'live-value');

    await pressByKeyboard(page, page.getByRole('button', { name: 'Edit', exact: true }));
    const editor = page.getByRole('textbox', { name: 'Value' });
    await typeByKeyboard(page, editor, '{"requests":250,"note":"欢迎光临"}');
    await page.getByRole('columnheader', { name: 'Your text' }).waitFor();
    await checkPage(page, 'live-edit');
    // Another key is opened only when the reader agrees to lose the text.
    let question = '';
    page.once('dialog', (dialog) => {
      question = dialog.message();
      void dialog.dismiss();
    });
    await openInTree(page, 'motd');
    await eventually(() => question.includes('not saved'));
    await page.getByRole('heading', { name: 'Edit limits' }).waitFor();
    await new Keys(etcd).put('config/limits', '{"requests":120}');
    await page.getByText(/^Another client changed this key at revision/).waitFor();
    await checkPage(page, 'live-foreign');
    expect(await page.getByRole('button', { name: 'Save' }).isDisabled()).toBe(true);
    await pressByKeyboard(page, page.getByRole('button', { name: 'Compare with my text' }));
    await pressByKeyboard(page, page.getByRole('button', { name: 'Save' }));
    await page.getByText('Saved config/limits').waitFor();
    expect(await valueOf('config/limits')).toBe('{"requests":250,"note":"欢迎光临"}');
    await checkPage(page, 'live-saved');
    // It outlasts a reload, although the browser keeps no value.
    await page.reload();
    await page.getByText('Saved config/limits').waitFor();
    expect(await page.evaluate('JSON.stringify(history.state)')).not.toMatch(/requests|base64/);

    await pressByKeyboard(page, page.getByRole('button', { name: 'Undo' }));
    await page.getByText(/^Undone/).waitFor();
    expect(await valueOf('config/limits')).toBe('{"requests":120}');
    // Until the page has read the value again, the saved version is the current one.
    await page.locator('.history-pane li.current', { hasText: /^revision 12/ }).waitFor();
    await pressByKeyboard(page, page.getByRole('button', { name: /^revision 11/ }));
    await page.getByRole('button', { name: 'Edit with this value' }).waitFor();
    await checkPage(page, 'live-version');
    expect(complaints).toEqual([]);
  });

  test('by keyboard alone: creates a key, and deletes a prefix whose number of keys was typed', async () => {
    const { page, complaints } = await open({ viewport: { width: 1024, height: 800 } });
    const press = async (name: string): Promise<void> =>
      await pressByKeyboard(page, page.getByRole('button', { name, exact: true, disabled: false }));
    await press('New key');
    // The name has the focus.
    await page.keyboard.type('jobs/four');
    await tabTo(page, page.getByLabel('TTL in seconds'));
    await page.keyboard.type('3600');
    await tabTo(page, page.getByRole('textbox', { name: 'Value' }));
    await page.keyboard.type('new');
    await checkPage(page, 'live-create');
    await press('Create');
    await page.getByRole('heading', { name: 'four' }).waitFor();
    expect(await valueOf('jobs/four')).toBe('new');
    const lease = /lease ([0-9a-f]+)/.exec(await page.getByText(/, lease [0-9a-f]+/).innerText())![1]!;
    onTestFinished(async () => void (await etcd.etcdctl('lease', 'revoke', lease)));
    await press('Duplicate');
    await page.getByRole('heading', { name: 'Create a key' }).waitFor();
    await page.keyboard.press('Control+A');
    await page.keyboard.type('copy');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'copy' }).waitFor();
    expect(await valueOf('copy')).toBe('new');

    await press('By raw key');
    await tabTo(page, page.getByRole('treeitem'));
    await arrowTo(page, page.getByRole('treeitem', { name: 'jobs/' }));
    await page.keyboard.press('Enter');
    const remove = page.getByRole('button', { name: 'Delete all of jobs/…' });
    await pressByKeyboard(page, remove);
    await page.getByLabel('Type 4 to confirm').waitFor();
    await escapeAndOpenAgain(page, remove);
    await page.getByLabel('Type 4 to confirm').waitFor();
    await page.keyboard.type('4');
    await checkPage(page, 'live-delete');
    await page.keyboard.press('Enter');
    await page.getByText('Deleted 4 keys under jobs/').waitFor();
    expect(await valueOf('jobs/one')).toBe('');
    await press('Undo');
    await page.getByText('Undone: 4 keys restored').waitFor();
    expect(await valueOf('jobs/one')).toBe('waits');
    expect(complaints).toEqual([]);
  });

  test('by keyboard alone: changes between now and a backup, and keeps the open folder, the search and the key', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    await pressByKeyboard(page, page.getByRole('combobox', { name: 'Cluster' }), 'ArrowDown');
    await pressByKeyboard(page, page.getByRole('link', { name: 'Keys', exact: true }));
    await pressByKeyboard(page, page.getByRole('button', { name: 'By raw key' }));
    await openInTree(page, 'config/', 'motd');
    await page.getByRole('heading', { name: 'motd' }).waitFor();
    const [now, then] = [
      page.getByRole('button', { name: 'Now', exact: true }),
      page.getByRole('button', { name: 'Newest backup' }),
    ];
    const chosen = page.getByRole('treeitem', { name: 'motd', selected: true });
    const search = page.getByRole('searchbox');

    await pressByKeyboard(page, then);
    await chosen.waitFor();
    await page.getByRole('region', { name: 'Point in time' }).waitFor();
    await page.getByRole('heading', { name: 'motd' }).waitFor();
    await typeByKeyboard(page, search, 'one');
    await page.getByRole('button', { name: 'jobs/one' }).waitFor();
    await checkPage(page, 'switch-then');

    await pressByKeyboard(page, now);
    await page.getByRole('region', { name: 'The running cluster' }).waitFor();
    expect(await search.inputValue()).toBe('one');
    await page.getByRole('button', { name: 'jobs/one' }).waitFor();
    await page.getByRole('heading', { name: 'motd' }).waitFor();
    await typeByKeyboard(page, search, '');
    await chosen.waitFor();
    await checkPage(page, 'switch-now');

    // In a field, the letter would be text.
    await tabTo(page, chosen);
    await page.keyboard.press('n');
    await page.getByRole('region', { name: 'Point in time' }).waitFor();
    await chosen.waitFor();
    expect(complaints).toEqual([]);
  });

  test('by keyboard alone: brings deleted keys back, and overwrites a changed one only after the name was typed', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    await etcd.etcdctl('del', 'config/motd');
    await new Keys(etcd).put('config/limits', 'broken');
    const select = JSON.stringify({ prefix: 'config/' });
    const query = new URLSearchParams({ cluster: 'kept.db', at: `${kept}@0`, select });
    await page.goto(`${address}/#/undelete?${query.toString()}`);
    await page.getByText('compared with the running cluster').waitFor();
    await page.getByRole('button', { name: 'Undelete 1 key' }).waitFor();
    await pressByKeyboard(page, page.locator('.difference').getByText('config/limits'));
    const difference = page.getByRole('region', { name: 'config/limits' });
    await difference.getByRole('cell', { name: 'broken' }).waitFor();
    await difference.getByRole('cell', { name: /"requests":100/ }).waitFor();
    await pressByKeyboard(page, page.getByLabel(/^Overwrite the 1/), 'Space');
    const name = page.getByLabel('Type kept.db to overwrite 1 key');
    await tabTo(page, name);
    await page.keyboard.type('kept');
    expect(await page.getByRole('button', { name: 'Undelete 2 keys' }).isDisabled()).toBe(true);
    await page.keyboard.type('.db');
    await page.getByRole('button', { name: 'Undelete 2 keys', disabled: false }).waitFor();
    await checkPage(page, 'undelete-form');
    // The plan that was confirmed is no longer true.
    await new Keys(etcd).put('config/motd', 'written meanwhile');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText('nothing was written').first().waitFor();
    expect(await valueOf('config/motd')).toBe('written meanwhile');
    expect(await valueOf('config/limits')).toBe('broken');
    await etcd.etcdctl('del', 'config/motd');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Compare again' }));
    await tabTo(page, name);
    await page.keyboard.type('kept.db');
    await page.getByRole('button', { name: 'Undelete 2 keys', disabled: false }).waitFor();
    await page.keyboard.press('Enter');
    await page.getByText('2 keys are back').waitFor();
    await checkPage(page, 'undeleted');
    expect(await valueOf('config/limits')).toContain('欢迎光临');
    expect(await valueOf('config/motd')).toContain('Welcome');
    expect(complaints.filter((text) => !text.includes('409'))).toEqual([]);
  });

  test('by keyboard alone: maps what takes the space, down to a single key', async () => {
    const { page, complaints } = await open({ viewport: { width: 1024, height: 800 } });
    await pressByKeyboard(page, page.getByRole('link', { name: 'Usage' }));
    await page.getByRole('heading', { name: /^\d.* B in \d+ keys$/ }).waitFor();
    await checkPage(page, 'live-usage');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Raw key' }));
    await pressByKeyboard(page, page.getByRole('link', { name: 'config/' }));
    await pressByKeyboard(page, page.getByRole('link', { name: 'limits' }));
    await page.getByRole('heading', { name: 'limits' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('shows a Secret only when asked, and how kubectl changes it; on a phone, dark and in Chinese', async () => {
    const { page, complaints } = await open({
      locale: 'zh-CN',
      colorScheme: 'dark',
      hasTouch: true,
      isMobile: true,
      viewport: { width: 390, height: 800 },
    });
    await page.getByRole('searchbox').fill('secrets');
    await page.getByRole('button', { name: '/registry/secrets/default/db' }).tap();
    await page.getByText('kubectl edit secrets/db -n default').waitFor();
    await checkPage(page, 'phone-live-secret');
    expect(await page.getByText('cMOkc3M=').count()).toBe(0);
    await page.getByRole('button', { name: '显示 value' }).tap();
    await page.getByText('password: cMOkc3M=').waitFor();
    expect(complaints).toEqual([]);
  });

  test('by keyboard alone: shows changes as they happen, and what came during a pause', async () => {
    const { page, complaints } = await open({ viewport: { width: 1024, height: 800 } });
    await pressByKeyboard(page, page.getByRole('link', { name: 'Watch' }));
    await typeByKeyboard(page, page.getByLabel('Key prefix'), 'live/');
    // Until then, the page shows the watch of all keys.
    await Promise.all([page.waitForRequest(/watch\?prefix=live/), page.keyboard.press('Enter')]);
    await page.getByText(/^Nothing has changed since revision/).waitFor();
    await etcd.etcdctl('put', 'live/a', MARKUP);
    await etcd.etcdctl('del', 'live/a');
    await page.getByRole('cell', { name: 'Deleted' }).waitFor();
    await page.getByRole('cell', { name: MARKUP }).waitFor();
    await checkPage(page, 'live-watch');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Pause' }));
    await etcd.etcdctl('put', 'live/b', 'later');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Continue with 1 change' }));
    await page.getByRole('cell', { name: 'later' }).waitFor();
    expect(complaints).toEqual([]);
  });

  test('by keyboard alone: grants, renews and revokes leases, and keeps users, roles and permissions', async () => {
    const { page, complaints } = await open({ viewport: { width: 1440, height: 900 } });
    const press = async (name: string): Promise<void> =>
      await pressByKeyboard(page, page.getByRole('button', { name, disabled: false }));
    await pressByKeyboard(page, page.getByRole('link', { name: 'Leases' }));
    await press('Grant a lease');
    const id = /Lease (\w+) is granted/.exec(await page.getByText(/^Lease \w+ is granted/).innerText())![1]!;
    await etcd.etcdctl('put', 'session/1', 'x', '--lease', id);
    await page.getByRole('link', { name: 'session/1' }).waitFor();
    await checkPage(page, 'live-leases');
    await press('Renew');
    await press('Revoke…');
    await page.getByLabel('Type 1 to confirm').waitFor();
    await escapeAndOpenAgain(page, page.getByRole('button', { name: 'Revoke…' }));
    await page.getByLabel('Type 1 to confirm').waitFor();
    await page.keyboard.type('1');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'No leases' }).waitFor();
    expect(await valueOf('session/1')).toBe('');

    await pressByKeyboard(page, page.getByRole('link', { name: 'Members' }));
    await page.getByRole('heading', { name: 'The member responds' }).waitFor();
    await page.getByRole('rowheader', { name: /leader/ }).waitFor();
    await checkPage(page, 'live-members');

    await pressByKeyboard(page, page.getByRole('link', { name: 'Users' }));
    const [users, roles] = [page.getByRole('region', { name: 'User' }), page.getByRole('region', { name: 'Roles' })];
    const enter = async (field: Locator, text: string): Promise<void> => {
      await tabTo(page, field);
      await page.keyboard.type(text);
    };
    await enter(roles.first().getByLabel('Name'), 'reader');
    await page.keyboard.press('Enter');
    await page.getByRole('rowheader', { name: 'reader' }).waitFor();
    await enter(roles.first().getByLabel('Key').last(), 'config/');
    await page.keyboard.press('Enter');
    await page.getByText('Read: prefix config/').waitFor();
    await enter(users.first().getByLabel('Name'), 'ann');
    await enter(users.first().getByLabel('Password'), 'secret');
    await page.keyboard.press('Enter');
    // The arrow only chooses the role.
    await pressByKeyboard(page, page.getByLabel('Grant a role: ann'), 'ArrowDown');
    await press('Add');
    await page.getByRole('button', { name: 'Revoke reader from ann' }).waitFor();
    await checkPage(page, 'live-users');
    expect(await etcd.etcdctl('user', 'get', 'ann')).toContain('reader');
    expect(await etcd.etcdctl('role', 'get', 'reader')).toContain('config/');
    await press('Delete ann');
    await page.getByLabel('Type ann to confirm').waitFor();
    await page.keyboard.type('ann');
    await page.keyboard.press('Enter');
    await page.getByText('There are no users.').waitFor();
    expect(complaints).toEqual([]);
  });
});
