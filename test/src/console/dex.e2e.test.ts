import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import {
  eventually,
  findBuiltFile,
  freePorts,
  missingServers,
  skipFor,
  spawnGuarded,
  startEtcd,
  tempDir,
  toolsDirectory,
} from '@etcd-ops/test-kit';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCli, type RunningCli } from '../fixture/index.ts';
import { newPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';

const WAIT = { timeoutMs: 120_000 };
const SECRET = 'a-secret_with.signs';
const PREFIX = '/tools/etcd';
/** The one user of Dex's mock connectors: `connector/mock/connectortest.go`. Only `mockCallback` gives the group `authors`. */
const USER = 'kilgore@kilgore.trout';

const dex = findBuiltFile('bin', 'dex');
const NO_DEX = `no dex below ${toolsDirectory()}/built; ETCD_OPS_BUILD_PEERS=1 bin/test --slow builds it`;
const reason = dex === undefined ? NO_DEX : (missingServers() ?? missingBrowser());

describe('signing in at a real Dex, through a proxy that removes a path', skipFor(reason), () => {
  const opened = new AsyncDisposableStack();
  let browser: Browser;
  let url = '';
  let secretFile = '';
  let startConsole: () => Promise<RunningCli>;

  beforeAll(async () => {
    const scratch = opened.use(tempDir());
    const etcd = opened.use(await startEtcd());
    await etcd.etcdctl('put', 'limit', '100');
    const [dexPort, proxyPort, port] = (await freePorts(3)) as [number, number, number];
    const issuer = `http://127.0.0.1:${dexPort}/dex`;
    url = `http://localhost:${proxyPort}${PREFIX}`;
    const config = {
      issuer,
      storage: { type: 'memory' },
      web: { http: `127.0.0.1:${dexPort}` },
      oauth2: { skipApprovalScreen: true },
      staticClients: [
        { id: 'etcd-ops', name: 'etcd-ops', secret: SECRET, redirectURIs: [`${url}/sign-in/oidc/callback`] },
      ],
      connectors: [
        { type: 'mockCallback', id: 'groups', name: 'Groups' },
        { type: 'mockPassword', id: 'password', name: 'Password', config: { username: 'kilgore', password: 'trout' } },
      ],
    };
    writeFileSync(scratch.file('dex.json'), JSON.stringify(config));
    const provider = await spawnGuarded(dex!, ['serve', scratch.file('dex.json')]);
    opened.defer(async () => await provider.stop(10_000));

    const proxy = createServer((incoming, answer) => {
      const { method, headers, url: path = '' } = incoming;
      if (!path.startsWith(PREFIX)) return void answer.writeHead(404).end();
      const target = { host: '127.0.0.1', port, method, headers, path: path.slice(PREFIX.length) || '/', agent: false };
      const passed = request(target, (reply) => reply.pipe(answer.writeHead(reply.statusCode!, reply.headers)));
      incoming.pipe(passed.on('error', () => answer.destroy()));
    });
    await once(proxy.listen(proxyPort, '127.0.0.1'), 'listening');
    opened.defer(() => proxy.close().closeAllConnections());

    secretFile = scratch.file('client-secret');
    const grants = [{ groups: ['authors'], role: 'reader' }];
    const oidc = { issuer, clientId: 'etcd-ops', clientSecretFile: secretFile, name: 'Dex', grants };
    const access = { listen: `127.0.0.1:${port}`, url, proxies: ['127.0.0.1'], oidc };
    writeFileSync(scratch.file('access.yaml'), JSON.stringify(access));
    startConsole = async () => {
      const ui = startCli(['ui', '--endpoints', etcd.endpoint, '--access-file', scratch.file('access.yaml')]);
      opened.use(ui);
      await eventually(async () => (await fetch(`${url}/api/v1/session`)).ok, WAIT);
      return ui;
    };
    browser = opened.use(await openBrowser());
    await eventually(async () => (await fetch(`${issuer}/.well-known/openid-configuration`)).ok, WAIT);
  }, 240_000);

  afterAll(async () => await opened.disposeAsync());

  async function goToDex(connector: string): Promise<Page> {
    const page = await newPage(browser);
    await page.goto(url);
    await page.getByRole('link', { name: 'Sign in with Dex' }).click();
    await page.getByText(`Log in with ${connector}`).click();
    return page;
  }

  test('the group gives a role, and a user without it is told so', async () => {
    writeFileSync(secretFile, `${SECRET}\n`);
    await using ui = await startConsole();
    const page = await goToDex('Groups');
    await page.getByRole('button', { name: `Account: ${USER}` }).waitFor();
    await page.getByRole('treeitem', { name: 'limit' }).click();
    await page.locator('.plain', { hasText: '100' }).waitFor();
    await page.getByText('This action requires the operator role').first().waitFor();
    expect(page.url()).toContain(`${url}/`);

    const other = await goToDex('Password');
    await other.locator('#login').fill('kilgore');
    await other.locator('#password').fill('trout');
    await other.keyboard.press('Enter');
    await other.getByRole('heading', { name: 'You have no role yet' }).waitFor();
    await eventually(() => ui.errors().includes('no grant applies to the groups'), WAIT);
  });

  test('the log has the code with which Dex refuses a wrong secret', async () => {
    writeFileSync(secretFile, 'an-older-secret\n');
    await using ui = await startConsole();
    const page = await goToDex('Groups');
    await page.getByRole('heading', { name: 'The sign-in provider did not confirm who you are' }).waitFor();
    await eventually(() => /providerError\W+invalid_client/.test(ui.errors()), WAIT);
    expect(ui.errors()).not.toContain('an-older-secret');
  });
});
