import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import type { ClusterSettings } from '@etcd-ops/http-api';
import {
  eventually,
  missingServers,
  planMembers,
  startEtcd,
  startNats,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startDaemon, untilMembers } from '../fixture/index.ts';
import { startRestorer } from '../fleet/run-services.ts';
import { arrowTo, checkPage, pressByKeyboard, tabTo, typeByKeyboard } from './check-pages.ts';
import { offeredRepair, runCopied } from './offered-commands.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi } from './start-ui.ts';

const WAIT = { timeoutMs: 120_000 };
const WAIT_PAGE = { timeout: 120_000 };

test('by keyboard alone: the restorer on each host restores its member, a failed one again, and they form a new cluster', async (context) => {
  const reason = missingServers() ?? missingBrowser();
  if (reason !== undefined) return context.skip(reason);
  await using opened = new AsyncDisposableStack();
  const scratch = opened.use(tempDir());
  const members = await planMembers(3, scratch.file('old'));
  const [etcd, nats, browser] = await Promise.all([
    startEtcd({ members, token: 'etcd-cluster' }).then((one) => opened.use(one)),
    startNats().then((one) => opened.use(one)),
    openBrowser().then((one) => opened.use(one)),
  ]);
  await etcd.etcdctl('put', 'order', 'paid');
  const root = scratch.file('restored');
  mkdirSync(root);
  const flags = ['--endpoints', etcd.endpoints.join(','), '--bucket', scratch.file('bak'), '--cluster-name', 'prod'];
  opened.use(await startDaemon([...flags, '--nats', nats.url], { url: nats.url }));
  const restorers = members.map(({ name }) => opened.use(startRestorer(nats.url, { pool: name, root, scratch })));
  const ui = opened.use(await startUi('--nats', nats.url));
  await eventually(
    async () => (await ui.ask<ClusterSettings>('clusters/prod/settings')).memberPools?.length === 3,
    WAIT,
  );
  const before = await headerOf(etcd);

  const page = await ui.open(browser, '#/restore?cluster=prod', { viewport: { width: 1440, height: 900 } });
  const onHosts = page.getByRole('radio', { name: /^Each member on its own host/ });
  await onHosts.waitFor(WAIT_PAGE);
  await tabTo(page, page.getByRole('radio', { name: /^The whole cluster, 3/ }));
  await arrowTo(page, onHosts);
  await typeByKeyboard(page, page.getByLabel('Parent directory on the restorer'), root);
  const directories = page.locator('.host-restores code', { hasText: `${root}/restore-` });
  await directories.first().waitFor(WAIT_PAGE);
  const paths = await directories.allTextContents();
  const restored = members.map((member) => ({ ...member, dataDir: paths.find((path) => path.endsWith(member.name))! }));
  const taken = restored[2]!.dataDir;
  mkdirSync(taken, { recursive: true });
  writeFileSync(`${taken}/notes`, 'of somebody else');
  await pressByKeyboard(page, page.getByRole('button', { name: 'Restore 3 members', disabled: false }));
  const done = page.getByText('Restored', { exact: true });
  const again = page.getByRole('button', { name: 'Try again' });
  await Promise.all([done.nth(1).waitFor(WAIT_PAGE), again.waitFor(WAIT_PAGE)]);
  await checkPage(page, 'restore-on-hosts');

  // The third member gets the data of the others, although the cluster has changed and the page was loaded anew.
  await etcd.etcdctl('put', 'order', 'cancelled');
  rmSync(taken, { recursive: true });
  await page.reload();
  await pressByKeyboard(page, again);
  await done.nth(2).waitFor(WAIT_PAGE);
  const restoresOf = (log: string): number => log.match(/"kind":"restore"[^\n]*"Task done"/g)?.length ?? 0;
  await eventually(() => expect(restorers.map((restorer) => restoresOf(restorer.errors()))).toEqual([1, 1, 1]));

  await replaceAsOffered(etcd, nats.url, scratch);

  await etcd.kill();
  const cluster = opened.use(await startEtcd({ members: restored }));
  expect(await cluster.etcdctl('get', 'order', '--print-value-only')).toBe('paid\n');
  const after = await headerOf(cluster);
  expect(after.clusterId).not.toBe(before.clusterId);
  expect(after.revision).toBeGreaterThan(before.revision + 1);
  const hashes = JSON.parse(await cluster.etcdctl('endpoint', 'hashkv', '-w', 'json')) as {
    HashKV: { hash: number };
  }[];
  const [first] = hashes;
  expect(hashes.map(({ HashKV }) => HashKV.hash)).toEqual(members.map(() => first!.HashKV.hash));
});

/** The last member loses its disk, and joins anew by the command of the page Members. */
async function replaceAsOffered(etcd: TestEtcd, natsUrl: string, scratch: TempDir): Promise<void> {
  await using ui = await startUi('--nats', natsUrl, '--endpoints', etcd.endpoints.join(','));
  const lost = etcd.members.at(-1)!;
  await lost.kill();
  rmSync(lost.dataDir, { recursive: true });
  const command = await offeredRepair(ui.ask, 'prod', lost.name);
  expect(command).toContain(`--cluster-name prod --nats ${natsUrl} --endpoints ${etcd.endpoint}`);

  const startAnew = async (): Promise<void> => {
    // etcd asks any of the others for the list, and ends if it is not on it.
    for (const { endpoint } of etcd.members.slice(0, -1)) {
      await untilMembers(endpoint, (members) => members.some(({ name }) => name === ''));
    }
    await lost.spawn(['--initial-cluster-state=existing']);
  };
  await Promise.all([runCopied(`${command} --yes`, scratch), startAnew()]);
  await untilMembers(
    lost.endpoint,
    (members) => members.filter(({ name, isLearner }) => name !== '' && !isLearner).length === 3,
  );
}

async function headerOf(etcd: TestEtcd): Promise<{ clusterId: number; revision: number }> {
  const { header } = JSON.parse(await etcd.etcdctl('get', 'order', '-w', 'json')) as {
    header: { cluster_id: number; revision: number };
  };
  return { clusterId: header.cluster_id, revision: header.revision };
}
