import { writeFileSync } from 'node:fs';
import type { LiveState, LiveValue, Timeline } from '@etcd-ops/http-api';
import { eventually, findBinary, missingBinary, QUIET_SCHEDULE, tempDir, type TempDir } from '@etcd-ops/test-kit';
import type { Browser, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { connectTasks, defaultStateDir, Keys, startCli } from '../fixture/index.ts';
import { phaseOf } from '../kubernetes/drill/cluster-state.ts';
import { namespaceObjects, OVENS } from '../kubernetes/namespace-objects.ts';
import { findApiServer, NO_API_SERVER, startKubernetes, type TestKubernetes } from '../kubernetes/start-kubernetes.ts';
import { checkPage, openInTree, pressByKeyboard, typeByKeyboard } from './check-pages.ts';
import { runCopied } from './offered-commands.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { MARKUP } from './shop-repository.ts';
import { startUi, type RunningUi } from './start-ui.ts';

const WAIT = { timeoutMs: 240_000 };
const SHOP = '/api/v1/namespaces/shop';
const CLUSTER = `payments-${'eu-central-1-'.repeat(3)}production`;
const LONG_KEY = `${'a-very-long-name-without-a-break'.repeat(8)}${MARKUP}`;
const DEPLOYMENT = '/registry/deployments/shop/web';
const DISK = '/api/v1/persistentvolumes/disk';
const [NARROW, WIDE] = [
  { width: 390, height: 800 },
  { width: 1600, height: 900 },
];
/** Each page is loaded on the first screen of a language, and then changes to the second. */
const SCREENS = {
  'zh-CN': [
    { colorScheme: 'light', viewport: NARROW },
    { colorScheme: 'dark', viewport: { width: 1024, height: 800 } },
  ],
  'en-GB': [
    { colorScheme: 'light', viewport: WIDE },
    { colorScheme: 'dark', viewport: NARROW },
  ],
} as const;

test('a namespace of a live Kubernetes comes back by keyboard, and every page fits three widths', async (context) => {
  if (findApiServer() === undefined) context.skip(NO_API_SERVER);
  if (missingBrowser() !== undefined) context.skip(missingBrowser());
  if (findBinary('kubectl', '1') === undefined) context.skip(missingBinary('kubectl'));
  await using scratch = tempDir();
  await using kubernetes = await startKubernetes();
  const { call, etcd } = kubernetes;
  const keys = new Keys(etcd);
  const store = { provider: 'Local', bucket: scratch.file('bak') };
  const clusters = [{ name: CLUSTER, endpoints: [etcd.endpoint], store, labels: { team: 'payments'.repeat(6) } }];
  const defaults = { snapshots: { schedule: QUIET_SCHEDULE }, proof: { schedule: QUIET_SCHEDULE } };
  writeFileSync(scratch.file('clusters.yaml'), JSON.stringify({ defaults, clusters }));
  await using daemon = startCli(['up', '--config', scratch.file('clusters.yaml'), '--restore-root', scratch.path]);
  await daemon.printed('A full snapshot was stored');
  await using tasks = await connectTasks(
    { stateDir: defaultStateDir({ storageProvider: 'Local', bucket: scratch.file('bak'), clusterName: 'up' }) },
    CLUSTER,
  );
  await using ui = await startUi('--bucket', store.bucket, '--allow-writes');
  const stored = async (): Promise<string> => {
    const revision = await keys.put(LONG_KEY, LONG_KEY);
    await tasks.store(revision);
    const newest = async (): Promise<number> =>
      (await ui.ask<Timeline>(`clusters/${CLUSTER}/timeline`)).newest!.revision;
    await eventually(async () => (await newest()) >= revision, WAIT);
    return `${revision}@1`;
  };
  await call('POST', OVENS.collection, OVENS.object);
  await call('POST', '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  // The API server starts serving a custom resource only shortly after its definition is created.
  for (const { collection, object } of namespaceObjects('shop')) {
    await eventually(() => call('POST', collection, object), WAIT);
  }
  await bindDisk(kubernetes);
  const at = await stored();
  const before = await call('GET', `${SHOP}/configmaps/web`);
  await call('DELETE', SHOP);
  await eventually(async () => (await keys.get('/registry/namespaces/shop')) === undefined, WAIT);
  await stored();

  await using browser = await openBrowser();
  const page = await ui.open(browser, `#/timeline?cluster=${CLUSTER}&at=${at}`, { viewport: WIDE });
  await page.getByRole('button', { name: 'Go back to before the deletion' }).first().waitFor();
  await page.getByText(/about to delete .* disk \(shop\/orders\)/).waitFor();
  await pressByKeyboard(page, page.getByRole('link', { name: /^See the keys at/ }));
  await openInTree(page, /^shop/);
  await pressByKeyboard(page, page.getByRole('link', { name: 'Undelete all of shop…' }));
  await pressByKeyboard(page, page.getByRole('button', { name: 'Keep the volume now' }));
  await page.getByText(/kept with the policy Retain/).waitFor();
  await page.getByText(/^UNKNOWN: Kubernetes had already released the volume disk/).waitFor();
  expect(await call('GET', DISK)).toMatchObject({ spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  let knownRevision = 0;
  page.on('response', (answer) => {
    if (!answer.url().endsWith('/live?')) return;
    void answer.json().then(
      (live: LiveState) => (knownRevision = live.state === 'live' ? live.revision : knownRevision),
      () => undefined,
    );
  });
  await pressByKeyboard(page, page.getByRole('button', { name: /^Undelete \d+ keys$/, disabled: false }));
  await page.getByText(/^\d+ keys are back$/).waitFor();
  await checkPage(page, 'kubernetes-undeleted');
  expect(await call('GET', `${SHOP}/configmaps/web`)).toMatchObject({
    data: before['data'],
    metadata: { uid: before.metadata.uid },
  });
  // The volume had been released, so it stays kept until its administrator has checked the disk.
  await page.getByText(/^1 key was not restored/).waitFor();
  const disk = await call('GET', DISK);
  expect(disk).toMatchObject({ spec: { persistentVolumeReclaimPolicy: 'Retain' }, status: { phase: 'Bound' } });
  await call('PUT', DISK, { ...disk, spec: { ...(disk['spec'] as object), persistentVolumeReclaimPolicy: 'Delete' } });
  // The keys of now are read at the newest revision that the page knows.
  const { kvs } = JSON.parse(await etcd.etcdctl('get', DEPLOYMENT, '-w', 'json')) as {
    kvs: [{ create_revision: number }];
  };
  await eventually(() => knownRevision >= kvs[0].create_revision, WAIT);
  await pressByKeyboard(page, page.getByRole('link', { name: 'See them now' }));
  await typeByKeyboard(page, page.getByRole('searchbox'), DEPLOYMENT);
  await pressByKeyboard(page, page.getByRole('button', { name: DEPLOYMENT, exact: true }));
  await page.getByText('image: example.invalid/web:1').waitFor();
  await page.getByText(/kubectl edit deployments\S*web -n shop/).waitFor();
  expect(await page.getByRole('button', { name: 'Edit', exact: true, disabled: false }).count()).toBe(0);
  await page.close();
  // The page of undelete then has a difference to show.
  await call('PUT', `${SHOP}/configmaps/web`, { ...(await call('GET', `${SHOP}/configmaps/web`)), data: { a: '2' } });
  await runOfferedKubectl(ui, kubernetes, scratch);
  // The pages read only etcd and the backups, and the controllers would take the processor from the browser.
  await kubernetes.stopApiServer();
  await checkEveryPage(browser, ui, at);
  await checkLostServer(browser, ui, at);
}, 900_000);

/** No provisioner runs, so the volume stays released when its claim is gone. */
async function bindDisk({ call }: TestKubernetes): Promise<void> {
  const [access, size] = [{ accessModes: ['ReadWriteOnce'], storageClassName: 'disks' }, { storage: '1Gi' }];
  const csi = { driver: 'disk.example', volumeHandle: 'disk' };
  await call('POST', '/api/v1/persistentvolumes', {
    metadata: { name: 'disk', annotations: { 'pv.kubernetes.io/provisioned-by': csi.driver } },
    spec: { ...access, capacity: size, persistentVolumeReclaimPolicy: 'Delete', csi },
  });
  const claims = `${SHOP}/persistentvolumeclaims`;
  await call('POST', claims, { metadata: { name: 'orders' }, spec: { ...access, resources: { requests: size } } });
  await eventually(async () => phaseOf(await call('GET', `${claims}/orders`)) === 'Bound', WAIT);
}

/** Edits and deletes an object of a namespace and a cluster-wide one by the commands that stand beside their keys. */
async function runOfferedKubectl(ui: RunningUi, { call, kubeconfig }: TestKubernetes, scratch: TempDir): Promise<void> {
  const program = findBinary('kubectl', '1')!;
  const env = { KUBECONFIG: kubeconfig, KUBE_EDITOR: 'sed -i s/unedited/edited/' };
  const metadata = { name: 'offered', labels: { state: 'unedited' } };
  for (const [collection, key] of [
    [`${SHOP}/configmaps`, '/registry/configmaps/shop/offered'],
    ['/apis/rbac.authorization.k8s.io/v1/clusterroles', '/registry/clusterroles/offered'],
  ] as const) {
    await call('POST', collection, { metadata });
    const { owner } = await ui.ask<LiveValue>(`clusters/${CLUSTER}/live/value?key=${key}`);
    await runCopied(owner!.edit!, scratch, { program, env });
    expect(await call('GET', `${collection}/offered`)).toMatchObject({ metadata: { labels: { state: 'edited' } } });
    await runCopied(owner!.delete!, scratch, { program, env });
    await expect(call('GET', `${collection}/offered`)).rejects.toThrow(': 404 ');
  }
}

/** Name, page, address, and an element that the complete page has. */
function pagesAt(at: string): [string, string, Record<string, string>, string][] {
  return [
    ['fleet', 'fleet', {}, '.board-row'],
    ['timeline', 'timeline', { at }, '.cursor'],
    ['then', 'keys', { at, key: DEPLOYMENT }, '.value-tools'],
    ['now', 'keys', { key: LONG_KEY }, '.value-tools'],
    ['undelete', 'undelete', { at, select: '{"prefix":""}' }, '.difference'],
    ['usage', 'usage', {}, 'tbody tr'],
    ['watch', 'watch', { prefix: LONG_KEY }, 'p.soft'],
    ['leases', 'leases', {}, 'tbody tr'],
    ['users', 'users', {}, 'form'],
    ['members', 'members', {}, 'tbody tr'],
    ['restore', 'restore', { at }, '.command'],
  ];
}

async function goTo(page: Page, path: string, words: Record<string, string>): Promise<void> {
  await page.goto(new URL(pageRoute(path, words), page.url()).href);
}

function pageRoute(path: string, words: Record<string, string>): string {
  return `#/${path}?${new URLSearchParams({ cluster: CLUSTER, ...words }).toString()}`;
}

async function checkEveryPage(browser: Browser, ui: RunningUi, at: string): Promise<void> {
  for (const [locale, screens] of Object.entries(SCREENS)) {
    const page = await ui.open(browser, '#/fleet', { locale });
    const show = async ({ colorScheme, viewport }: (typeof screens)[number]): Promise<void> => {
      await page.setViewportSize(viewport);
      await page.emulateMedia({ colorScheme });
    };
    for (const [name, path, words, complete] of pagesAt(at)) {
      for (const screen of screens) {
        await show(screen);
        if (screen === screens[0]) {
          // Each page must come back from its address alone.
          await page.evaluate(`history.replaceState(null, '', ${JSON.stringify(pageRoute(path, words))})`);
          await page.reload();
        }
        await page.locator(`main ${complete}`).first().waitFor();
        // The screens have both themes, narrow and wide.
        await checkPage(page, `kubernetes-${name}-${screen.viewport.width}-${locale}`, { inOneTheme: true });
      }
    }
    await page.close();
  }
}

/** Each page is opened when the server is gone. It says so, and is complete once the server is back and the reader has pressed its buttons. */
async function checkLostServer(browser: Browser, ui: RunningUi, at: string): Promise<void> {
  // A page waits three seconds before it gives a request up, so several wait together.
  const waiting = pagesAt(at);
  const checkNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await checkLostPage(browser, ui, next);
  };
  await Promise.all([checkNext(), checkNext(), checkNext()]);
}

async function checkLostPage(
  browser: Browser,
  ui: RunningUi,
  [name, path, words, complete]: ReturnType<typeof pagesAt>[number],
): Promise<void> {
  const first = name === 'members' ? 'leases' : 'members';
  const page = await ui.open(browser, `#/${first}?cluster=${CLUSTER}`);
  await page.locator('main tbody tr').first().waitFor();
  await page.context().setOffline(true);
  await goTo(page, path, words);
  await page
    .getByText(/does not (?:answer|respond)|No response|connection/i)
    .first()
    .waitFor();
  // All pages have the same notice, so the other theme is checked once.
  await checkPage(page, `kubernetes-lost-${name}`, { inOneTheme: name !== 'fleet' });
  await page.context().setOffline(false);
  const again = page.getByRole('button', { name: /^Try (?:again|now)$/ });
  await eventually(async () => {
    if ((await again.count()) > 0) await again.first().press('Enter', { timeout: 1_000 });
    expect(await page.locator(`main ${complete}`).count(), name).toBeGreaterThan(0);
  }, WAIT);
  await page.close();
}
