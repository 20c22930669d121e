import { writeFileSync } from 'node:fs';
import type { Cluster, LiveUsers } from '@etcd-ops/http-api';
import { createAuthority, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import type { Browser } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite } from '../fixture/index.ts';
import { checkPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi, type RunningUi } from './start-ui.ts';

const ONE_THEME = { inOneTheme: true };

describe('the console of an etcd with TLS and authentication', skipFor(missingServers() ?? missingBrowser()), () => {
  let ui: RunningUi;
  let browser: Browser;
  let usersPath: string;

  beforeSuite(async (owned) => {
    const scratch = owned.use(tempDir());
    const authority = createAuthority(scratch.path, 'etcd');
    const etcd = owned.use(await startEtcd({ tls: { ...authority.issue('server'), clientCertAuth: true } }));
    const setup = ['put app/limit hundred', 'role add app', 'user add root:geheim', 'user grant-role root root'];
    for (const line of [...setup, 'auth enable']) await etcd.etcdctl(...line.split(' '));
    writeFileSync(scratch.file('root'), 'geheim\n', { mode: 0o600 });
    const { caFile, certFile, keyFile } = authority.issue('operator');
    ui = owned.use(
      await startUi(
        ...['--endpoints', etcd.endpoint, '--cacert', caFile, '--cert', certFile, '--key', keyFile],
        ...['--etcd-username', 'root', '--etcd-password-file', scratch.file('root'), '--allow-writes'],
      ),
    );
    const { clusters } = await ui.ask<{ clusters: [Cluster] }>('clusters');
    usersPath = `clusters/${encodeURIComponent(clusters[0].name)}/live/users`;
    browser = owned.use(await openBrowser());
  });

  const grantedKeys = async (): Promise<string[]> =>
    (await ui.ask<LiveUsers>(usersPath)).roles.flatMap(({ permissions }) => permissions.map(({ key }) => key));

  test('shows, edits and watches a value', async () => {
    const watch = await ui.open(browser, '#/watch?prefix=app/');
    await watch.getByText(/^Nothing has changed since revision/).waitFor();
    const page = await ui.open(browser, '#/keys?key=app/limit');
    await page.getByText('hundred').first().waitFor();
    await page.getByRole('button', { name: 'Edit', exact: true }).click();
    await page.getByRole('textbox', { name: 'Value' }).fill('unlimited');
    await page.getByRole('button', { name: 'Save' }).click();
    await watch.getByText('unlimited').waitFor();
  });

  test('grants all keys only if that is chosen and confirmed', async () => {
    const page = await ui.open(browser, '#/users');
    const key = page.getByRole('textbox', { name: 'Key' });
    const grant = page.getByRole('button', { name: 'Grant', exact: true });
    await key.fill('app/');
    await key.press('Enter');
    await page.getByText('Read: prefix app/').waitFor();
    await key.press('Enter');
    expect(await grant.isDisabled()).toBe(true);
    for (const range of [{ kind: 'prefix' }, { kind: 'range', end: '' }]) {
      const permit = { action: 'permit', role: 'app', access: 'Read', key: '', ...range };
      expect(await ui.ask(usersPath, permit)).toMatchObject({ code: 'ALL_KEYS_UNCONFIRMED' });
    }
    await page.getByLabel('Which keys').selectOption('all keys');
    await grant.click();
    const dialog = page.getByRole('dialog', { name: 'Grant all keys to app' });
    await dialog.getByRole('textbox').press('Enter');
    await checkPage(page, 'grant-all-keys', ONE_THEME);
    expect(await grantedKeys()).toEqual(['app/']);
    await dialog.getByRole('textbox').fill('app');
    await page.keyboard.press('Enter');
    await page.getByText('Read: all keys').waitFor();
    expect(await grantedKeys()).toEqual(['', 'app/']);
  });

  test('explains a duplicate user, and deletes users with spaces in their names; in Chinese, on a phone', async () => {
    for (const user of ['bob', 'bob ', 'mary ann']) await ui.ask(usersPath, { action: 'add-user', user, password: '' });
    const page = await ui.open(browser, '#/users', { locale: 'zh-CN', viewport: { width: 390, height: 800 } });
    await page.getByRole('textbox', { name: '名称' }).first().fill('bob');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText('该名称已存在').waitFor();
    await checkPage(page, 'phone-users', ONE_THEME);
    for (const [shown, typed] of Object.entries({ 'bob⟨U+0020⟩': 'bob ', 'mary ann': 'mary ann' })) {
      await page.getByRole('button', { name: `删除 ${shown}` }).click();
      await page.getByRole('dialog').getByRole('textbox').pressSequentially(typed);
      await page.keyboard.press('Enter');
      await page.getByRole('rowheader', { name: shown }).waitFor({ state: 'detached' });
    }
    expect((await ui.ask<LiveUsers>(usersPath)).users.map(({ name }) => name)).toEqual(['bob', 'root']);
    const codes = { root: 'ROOT_NEEDED', nobody: 'NAME_UNKNOWN' };
    for (const [user, code] of Object.entries(codes)) {
      expect(await ui.ask(usersPath, { action: 'delete-user', user })).toMatchObject({ code });
    }
  });
});
