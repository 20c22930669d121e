import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterKey, clusterSpecs, ensureConsoleTopology, recordApply } from '@etcd-ops/bus';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { BusUsers, hashPassword, type Grant } from '@etcd-ops/gateway';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys } from '../fixture/index.ts';
import { CLUSTER, putFull } from '../restore/recorded-history.ts';
import { checkPage, newPage } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startReplicas, type Replicas } from './start-replicas.ts';

const PASSWORD = 'correct horse battery';
const WAIT = { timeoutMs: 60_000 };
const HIDDEN = 'payments';
const PHONE = { width: 390, height: 800 };
const ONE_THEME = { inOneTheme: true };
const GRANTS: Readonly<Record<string, Grant>> = {
  ada: { role: 'admin' },
  kim: { role: 'admin' },
  lad: { role: 'reader', clusters: { env: 'staging' } },
  nia: { role: 'operator', clusters: { env: 'nowhere' } },
};

describe('two replicas of the console behind a load balancer', skipFor(missingServers() ?? missingBrowser()), () => {
  let fleet: ServiceFixture;
  let keys: Keys;
  let replicas: Replicas;
  let browser: Browser;

  beforeSuite(async (owned) => {
    const etcd = owned.use(await startEtcd());
    const spec = { name: CLUSTER, endpoints: etcd.endpoints, labels: { env: 'staging' } };
    fleet = owned.use(await ServiceFixture.start({ spec }));
    keys = new Keys(etcd);
    await keys.putAll([
      ['app/limit', 'marked-first'],
      ['app/secrets/token', 'marked-secret'],
    ]);
    await etcd.etcdctl('snapshot', 'save', fleet.dir.file('full'));
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    await putFull(fleet.store, fleet.dir.file('full'), { etcdVersion: etcd.version, clusterId: cluster.clusterId });
    await clusterSpecs(fleet.bus).put(clusterKey(HIDDEN), { ...fleet.spec, name: HIDDEN, labels: { env: 'prod' } });
    await recordApply(fleet.bus, { file: 'clusters.yaml', message: { en: `${HIDDEN} has no store`, zh: HIDDEN } });
    await ensureConsoleTopology(fleet.bus);
    const password = await hashPassword(PASSWORD, { ln: 4, r: 8, p: 1 });
    for (const [name, grant] of Object.entries(GRANTS)) {
      await new BusUsers(fleet.bus).save(name, {
        password,
        passwordChangedAt: '2020-01-01T00:00:00Z',
        grants: [grant],
      });
    }
    replicas = await startReplicas(fleet, owned);
    browser = owned.use(await openBrowser());
  });

  async function submitPassword(page: Page, password = PASSWORD): Promise<void> {
    await page.locator('[name=password]').fill(password);
    await page.keyboard.press('Enter');
  }

  async function signIn(user: string, fragment: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await newPage(browser, options);
    await page.goto(`${replicas.url}/#/${fragment}`);
    await page.locator('[name=user]').fill(user);
    await submitPassword(page);
    await page.locator('.top-bar').waitFor();
    return page;
  }

  /** Loads the audit log until it has a row, because entries are stored in the background. */
  async function auditRow(page: Page, name: RegExp): Promise<Locator> {
    const row = page.getByRole('row', { name }).first();
    await eventually(async () => {
      await page.locator('main [type=submit]').click();
      await row.waitFor({ timeout: 2_000 });
    }, WAIT);
    return row;
  }

  test('the audit log has each value that was seen and each outcome in words, and can be filtered', async () => {
    const reader = await signIn('lad', `keys?cluster=${CLUSTER}&key=app/limit`);
    await reader.getByText('marked-first').first().waitFor();
    const second = await keys.put('app/limit', 'marked-second');
    await reader.getByText('marked-second').first().waitFor();
    const select = encodeURIComponent(JSON.stringify({ prefix: 'app/' }));
    await reader.goto(`${replicas.url}/#/rollback?cluster=${CLUSTER}&at=2@1&select=${select}`);
    await reader.getByRole('heading', { name: 'Roll the keys back with this command' }).waitFor();
    await reader.getByText('marked-first').first().waitFor({ state: 'attached' });
    await reader.goto(`${replicas.url}/#/watch?cluster=${CLUSTER}&prefix=jobs/`);
    await reader.getByText(/^Nothing has changed since revision/).waitFor();
    const watched = await keys.putAll([1, 2, 3, 4, 5].map((index) => [`jobs/${index}`, 'marked-job']));
    await reader.getByText('marked-job').first().waitFor();
    await reader.close();

    const page = await newPage(browser);
    await page.goto(`${replicas.url}/#/audit`);
    await page.locator('[name=user]').fill('ada');
    await submitPassword(page, 'wrong');
    await page.getByRole('alert').waitFor();
    await submitPassword(page);
    await auditRow(page, /lad.*Read a value.*app\/limit at revision 2 Done/);
    await auditRow(page, new RegExp(`lad.*Read a value.*app/limit at revision ${second} Done`));
    await auditRow(page, new RegExp(`lad.*Preview a rollback.*app/limit at revisions 2, ${second} Done`));
    await auditRow(page, /lad.*Read the history of a key Key app\/limit No value was shown/);
    const watch = await auditRow(page, new RegExp(`lad.*Watch keys.*jobs/1 at revision ${watched}`));
    await watch.getByText('2 more keys').click();
    await watch.getByText('jobs/5').waitFor();
    const refused = await auditRow(page, /Sign in User ada Refused Name or password is wrong/);
    expect(await refused.locator('.state-word.look').count()).toBe(1);
    await checkPage(page, 'audit');
    expect(`${await page.content()} ${replicas.logs().join(' ')}`).not.toContain('marked-');
    for (const log of replicas.logs()) expect(log).toContain('console-action');

    const rows = page.locator('.audit tbody tr');
    const filter = async (user: string, cluster: string, key: string): Promise<void> => {
      for (const [name, text] of Object.entries({ User: user, Cluster: cluster, Key: key })) {
        await page.getByRole('textbox', { name }).fill(text);
      }
      await page.keyboard.press('Enter');
    };
    await filter('lad', CLUSTER, 'jobs/5');
    await eventually(async () => expect(await rows.allInnerTexts()).toEqual([expect.stringContaining('jobs/5')]), WAIT);
    await filter('', HIDDEN, '');
    await page.getByText('No entry matches the filter.').waitFor();
    await filter('ada', '', '');
    const signIns = [expect.stringContaining('Done'), expect.stringContaining('Refused')];
    await eventually(async () => expect(await rows.allInnerTexts()).toEqual(signIns), WAIT);
    await page.getByRole('button', { name: '中文' }).click();
    await rows.getByText('用户名或密码错误').waitFor();
  });

  test('values leave every tab when the session ends, and unsaved text returns with the next sign-in', async () => {
    const secret = `keys?cluster=${CLUSTER}&key=app/secrets/token`;
    const editing = await signIn('kim', secret);
    await editing.getByRole('button', { name: 'Show the value' }).click();
    await editing.getByRole('button', { name: 'Edit', exact: true }).click();
    await editing.getByRole('textbox', { name: 'Value' }).fill('marked-unsaved');
    await editing.getByRole('columnheader', { name: 'Your text' }).waitFor();
    // This tab sends no request for its page any more.
    await editing.route('**/api/v1/clusters/**', () => undefined);

    const leaving = await signIn('kim', 'fleet');
    const sibling = await leaving.context().newPage();
    await sibling.goto(`${replicas.url}/#/${secret}`);
    await sibling.getByRole('button', { name: 'Show the value' }).click();
    await sibling.getByText('marked-secret').first().waitFor();
    await leaving.getByRole('button', { name: 'Account: kim' }).click();
    await leaving.getByRole('button', { name: 'Sign out on all devices' }).click();
    await sibling.getByRole('heading', { name: 'You are signed out' }).waitFor();
    const ended = editing.getByRole('dialog', { name: 'Your session has ended' });
    await ended.waitFor();
    for (const page of [sibling, editing]) expect(await page.getByText('marked-').count()).toBe(0);
    await checkPage(editing, 'session-ended', ONE_THEME);

    await editing.unrouteAll({ behavior: 'ignoreErrors' });
    await submitPassword(editing);
    expect(await editing.getByRole('textbox', { name: 'Value' }).innerText()).toContain('marked-unsaved');

    // The session also expires while the console cannot be reached.
    await editing.route('**/api/**', async (route) => await route.abort());
    await editing.clock.setFixedTime(Date.now() + 13 * 3_600_000);
    await ended.waitFor();
    expect(await editing.getByText('marked-').count()).toBe(0);
  });

  test('a user who is limited by labels learns that, and nothing about other clusters', async () => {
    const page = await signIn('lad', `keys?cluster=${HIDDEN}`);
    await page.getByRole('heading', { name: `You have no access to ${HIDDEN}` }).waitFor();
    await checkPage(page, 'hidden-cluster', ONE_THEME);
    await page.getByRole('link', { name: 'Show your clusters' }).click();
    await page.getByText('The clusters file was not applied').first().waitFor();
    expect(await page.content()).not.toContain(HIDDEN);

    const unmatched = await signIn('nia', 'fleet', { locale: 'zh-CN', viewport: PHONE });
    await unmatched.getByRole('heading', { name: '没有与您的角色匹配的集群' }).waitFor();
    await checkPage(unmatched, 'phone-no-cluster-matches', ONE_THEME);
  });

  test('a restore that fails after its start is recorded as a failure, in Chinese too', async () => {
    const { bucket } = fleet.spec.store;
    const files = readdirSync(bucket, { recursive: true }).map((name) => join(bucket, String(name)));
    const [snapshot] = files
      .toSorted((left, right) => statSync(right).size - statSync(left).size)
      .filter((file) => statSync(file).isFile());
    writeFileSync(snapshot!, readFileSync(snapshot!).fill(0xff, 200, 300));
    const page = await signIn('ada', 'audit', { locale: 'zh-CN', viewport: PHONE });
    const members = [{ name: 'm1', peerUrl: 'http://127.0.0.1:1', dataDir: fleet.dir.file('restored', 'm1') }];
    const started = await page.evaluate(
      async ([path, body]) => {
        const headers = { 'content-type': 'application/json' };
        return await (await fetch(path!, { method: 'POST', headers, body: body! })).json();
      },
      [`/api/v1/clusters/${CLUSTER}/restores`, JSON.stringify({ isWatched: false, revision: 2, members })],
    );
    expect(started).toHaveProperty('id');
    await auditRow(page, /ada.*恢复.*已开始/);
    const failed = await auditRow(page, /ada.*恢复.*失败 \p{Script=Han}/u);
    expect(await failed.locator('.state-word.bad').count()).toBe(1);
    await checkPage(page, 'phone-audit', ONE_THEME);
  });
});
