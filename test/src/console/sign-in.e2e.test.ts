import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { accessConfigSchema, FileUsers, hashPassword, listenFor, type Grant } from '@etcd-ops/gateway';
import { skipFor, freePorts, missingServers, tempDir, type TempDir } from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, WRAPPER } from '../fixture/index.ts';
import { checkPage, pressByKeyboard, tabTo, typeByKeyboard, builtPages, newPage } from './check-pages.ts';
import { consoleGateway } from './console-gateway.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { shopRepository, type ShopRepository } from './shop-repository.ts';

interface OidcServer extends AsyncDisposable {
  issuer: string;
}

const reason = missingServers() ?? missingBrowser();

const PASSWORD = 'correct horse battery';

describe('signing in to the console', skipFor(reason), () => {
  let scratch: TempDir;
  let shop: ShopRepository;
  let provider: OidcServer;
  let users: FileUsers;
  let gateway: Awaited<ReturnType<typeof consoleGateway>>;
  let browser: Browser;
  let url = '';

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    const built = builtPages(scratch.file('pages'));
    const [port, providerPort] = (await freePorts(2)) as [number, number];
    // As behind a proxy that serves it below a path.
    url = `http://localhost:${port}/etcd`;
    provider = owned.use(await startOidcServer(providerPort, 'secret of the client', `${url}/sign-in/oidc/callback`));
    await writeFile(scratch.file('client-secret'), 'secret of the client\n');
    const config = accessConfigSchema.parse({
      listen: `127.0.0.1:${port}`,
      url,
      proxies: ['127.0.0.1'],
      oidc: {
        issuer: provider.issuer,
        clientId: 'etcd-ops',
        clientSecretFile: scratch.file('client-secret'),
        name: 'Example',
        grants: [{ groups: ['platform'], role: 'operator' }],
      },
    });
    const file = scratch.file('users.json');
    users = new FileUsers(file);
    const password = await hashPassword(PASSWORD);
    const add = async (name: string, ...grants: Grant[]): Promise<void> =>
      await users.save(name, { password, passwordChangedAt: '2026-01-01T00:00:00Z', grants });
    const adding = promisify(execFile)(WRAPPER, [
      'ui-user',
      'add',
      'ada',
      '--role',
      'reader',
      '--all-clusters',
      '--users-file',
      file,
    ]);
    adding.child.stdin?.end(`${PASSWORD}\n`);
    await adding;
    await add('view', { role: 'viewer' });
    await add('new');
    shop = await shopRepository(scratch);
    const pages = await built;
    gateway = owned.use(await consoleGateway(shop, { scratch, pages, signIn: { config, users } }));
    await listenFor(gateway, config);
    browser = owned.use(await openBrowser());
  });

  async function open(options: BrowserContextOptions = {}): Promise<Page> {
    const page = await newPage(browser, options);
    await page.goto(url);
    await page.getByRole('heading', { level: 1 }).waitFor();
    return page;
  }

  test('by keyboard; an ended session loses nothing that was typed, and signing out leaves nothing', async () => {
    const page = await open();
    await checkPage(page, 'sign-in');
    // The name has the focus.
    await page.keyboard.type('ada');
    await page.keyboard.press('Tab');
    await page.keyboard.type('wrong');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText('Name or password is wrong').waitFor();
    await checkPage(page, 'sign-in-refused');
    await typeByKeyboard(page, page.getByLabel('Password'), PASSWORD);
    await page.keyboard.press('Enter');
    await pressByKeyboard(page, page.getByRole('link', { name: 'Keys', exact: true }));
    await typeByKeyboard(page, page.getByRole('searchbox'), 'lim');
    await page.getByRole('button', { name: 'config/limits' }).waitFor();

    // The first refusal opens the dialog, so requests wait until the word is complete.
    const typed = Promise.withResolvers<void>();
    await page.route(
      '**/api/**',
      async (route) => await typed.promise.then(() => route.continue()).catch(() => undefined),
    );
    const other = await gateway.app.inject({
      method: 'POST',
      url: '/api/v1/session',
      payload: { user: 'ada', password: PASSWORD },
    });
    const cookie = String(other.headers['set-cookie']).split(';')[0]!;
    await gateway.app.inject({ method: 'DELETE', url: '/api/v1/session?everywhere=true', headers: { cookie } });
    await typeByKeyboard(page, page.getByRole('searchbox'), 'limits');
    typed.resolve();
    const over = page.getByRole('dialog', { name: 'Your session has ended' });
    await over.waitFor();
    // The reader has not looked up yet.
    await page.keyboard.type(' of the shop ');
    for (const field of ['User', 'Password']) {
      expect(await over.getByLabel(field).inputValue()).toBe(field === 'User' ? 'ada' : '');
    }
    await checkPage(page, 'session-over');
    await page.keyboard.press('Escape');
    await tabTo(page, over.getByLabel('Password'));
    await page.keyboard.type(PASSWORD);
    await page.keyboard.press('Enter');
    await over.waitFor({ state: 'detached' });
    expect(await page.getByRole('searchbox').inputValue()).toBe('limits');
    await pressByKeyboard(page, page.getByRole('button', { name: 'config/limits' }));
    await page
      .getByText(/requests/)
      .first()
      .waitFor();

    await pressByKeyboard(page, page.getByRole('button', { name: 'Account: ada' }));
    await checkPage(page, 'account');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Sign out', exact: true }));
    await page.getByRole('heading', { name: 'You are signed out' }).waitFor();
    await checkPage(page, 'signed-out');
    await page.goBack();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    expect(await page.content()).not.toContain('limits');
  });

  test('roles are explained: names without values, and no role at all; in Chinese, dark, on a phone', async () => {
    const page = await open({ locale: 'zh-CN', colorScheme: 'dark', viewport: { width: 390, height: 800 } });
    await checkPage(page, 'phone-sign-in');
    await page.getByLabel('用户名').fill('view');
    await page.getByLabel('密码').fill(PASSWORD);
    await page.getByRole('button', { name: '登录', exact: true }).click();
    await page.getByRole('link', { name: 'Key', exact: true }).click();
    await page.getByRole('searchbox').fill('limits');
    await page.getByRole('button', { name: 'config/limits' }).click();
    await page.getByText('您的角色只能查看名称，不能查看 value').first().waitFor();
    await checkPage(page, 'phone-values-hidden');

    const anonymous = await open();
    await anonymous.getByLabel('User').fill('new');
    await anonymous.getByLabel('Password').fill(PASSWORD);
    await anonymous.keyboard.press('Enter');
    await anonymous.getByRole('heading', { name: 'You have no role yet' }).waitFor();
    await checkPage(anonymous, 'no-role');
  });

  test('the audit log of a single cluster opens without its backups, and leaves the screen with the role', async () => {
    const ada = (await users.find('ada'))!;
    await users.save('boss', { ...ada, grants: [{ role: 'admin' }] });
    const page = await open();
    await page.route('**/timeline?*', async (route) => await route.abort());
    await page.getByLabel('User').fill('boss');
    await page.getByLabel('Password').fill(PASSWORD);
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Audit' }).click();
    await page.getByRole('row', { name: /boss.*Sign in.*Done/ }).waitFor();
    await users.save('boss', { ...ada, grants: [{ role: 'admin', clusters: { env: 'nowhere' } }] });
    await page.getByRole('heading', { name: /^You have no access to/ }).waitFor();
    await page.getByRole('link', { name: 'Show your clusters' }).click();
    await page.getByRole('heading', { name: 'No cluster matches your role' }).waitFor();
  });

  test('at an OpenID Connect provider, whose groups give a role; a foreign answer is refused', async () => {
    const page = await open();
    await pressByKeyboard(page, page.getByRole('link', { name: 'Sign in with Example' }));
    await page.getByRole('button', { name: 'Account: lin' }).waitFor();
    const session = await page.evaluate(async () => await (await fetch('/api/v1/session')).json());
    expect(session).toMatchObject({ user: 'lin', rights: ['see', 'read', 'operate', 'write'] });
    expect(gateway.audit.at(-1)).toMatchObject({ user: 'lin', role: 'operator', outcome: 'ok' });

    // An answer that belongs to no sign-in of this browser, and one to another state.
    const callback = `/sign-in/oidc/callback?code=stolen&state=other&iss=${encodeURIComponent(provider.issuer)}`;
    const headers = { host: new URL(url).host, 'x-forwarded-proto': 'https' };
    const without = await gateway.app.inject({ url: callback, headers });
    expect([without.statusCode, without.json<{ code: string }>().code]).toEqual([502, 'PROVIDER_FAILED']);
    const begun = await gateway.app.inject({ url: '/sign-in/oidc', headers });
    expect(begun.headers['set-cookie']).toMatch(/^__Host-.*; Path=\/; HttpOnly; Secure; SameSite=Lax$/);
    expect(begun.headers.location).toMatch(/code_challenge_method=S256/);
    const cookie = String(begun.headers['set-cookie']).split(';')[0]!;
    const forged = await gateway.app.inject({ url: callback, headers: { ...headers, cookie } });
    expect(forged.json()).toMatchObject({ code: 'PROVIDER_FAILED' });
    expect(gateway.audit.at(-1)?.about).toMatchObject({ reason: expect.stringContaining('state') as string });
    expect(JSON.stringify(gateway.audit)).not.toMatch(/stolen|secret of/);
  });
});

/** Starts a small real provider as a process of its own. */
async function startOidcServer(port: number, secret: string, redirectUri: string): Promise<OidcServer> {
  const script = join(import.meta.dirname, 'oidc-server.ts');
  const child = spawn(process.execPath, [script, String(port), secret, redirectUri]);
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  const closed = once(child, 'close');
  const started = await Promise.race([once(child.stdout, 'data'), closed.then(() => undefined)]);
  if (started === undefined) throw new Error(`The provider did not start: ${errors}`);
  return {
    issuer: `http://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await closed;
    },
  };
}
