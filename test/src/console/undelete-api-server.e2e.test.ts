import type { Timeline } from '@etcd-ops/http-api';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, startDaemon } from '../fixture/index.ts';
import { findApiServer, NO_API_SERVER, startKubernetes } from '../kubernetes/start-kubernetes.ts';
import { checkWidths } from './check-widths.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi } from './start-ui.ts';

const WAIT = { timeoutMs: 120_000 };
const SHOP = '/api/v1/namespaces/shop';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
const metadata = { name: 'web' };
const labels = { app: 'web' };

test('the console undeletes through an API server, and then calls the new objects restored', async (context) => {
  if (findApiServer() === undefined) context.skip(NO_API_SERVER);
  if (missingBrowser() !== undefined) context.skip(missingBrowser());
  await using scratch = tempDir();
  await using kubernetes = await startKubernetes();
  const { call, etcd, kubeconfig } = kubernetes;
  const keys = new Keys(etcd);
  const repository = new Repository(scratch.file('backups'));
  await using daemon = await startDaemon([...repository.flags, '--endpoints', etcd.endpoint], {
    stateDir: repository.stateDir,
  });
  const store = async (): Promise<number> => {
    const revision = await keys.revision();
    await daemon.tasks.store(revision);
    await repository.reaches(revision);
    return revision;
  };
  const createNamespace = () => call('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  await createNamespace();
  const before = await call('POST', `${SHOP}/configmaps`, { metadata, data: { limit: '100' } });
  await call('POST', `${SHOP}/secrets`, { metadata, stringData: { password: 'p&ss' } });
  await call('POST', `${SHOP}/services`, { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'example.invalid/web:1' }] } };
  await call('POST', DEPLOYMENTS, { metadata, spec: { selector: { matchLabels: labels }, template } });
  await eventually(async () => (await keys.list('/registry/pods/shop/')).length > 0, WAIT);
  await call('DELETE', SHOP);
  await eventually(async () => (await keys.get('/registry/namespaces/shop')) === undefined, WAIT);
  await store();
  // An application's installer creates the namespace again, with a default configuration.
  await createNamespace();
  await call('POST', `${SHOP}/configmaps`, { metadata, data: { limit: '0' } });
  await store();

  await using ui = await startUi(...repository.flags, '--kubeconfig', kubeconfig, '--allow-writes');
  await using browser = await openBrowser();
  const page = await ui.open(browser, '#/deleted?cluster=prod');
  const row = page.locator('tr', { hasText: 'namespace shop' });
  await row.getByText(/keys are missing, and 1 key exists again with another value/).waitFor();
  await row.getByRole('link', { name: /^Undelete/ }).click();
  await page.getByLabel('Write through').selectOption({ index: 1 });
  await page.getByText(/compared with the API server/).waitFor();
  await page.getByRole('checkbox', { name: /overwrite/i }).check();
  await page.getByLabel('Type prod to overwrite 1 key').fill('prod');
  await checkWidths(page, 'api-server-plan');
  await page.getByRole('button', { name: /^Undelete \d+ keys$/ }).click();
  await page.getByText(/^\d+ keys are back$/).waitFor();

  const after = await call('GET', `${SHOP}/configmaps/web`);
  expect(after['data']).toEqual({ limit: '100' });
  expect(after.metadata.uid).not.toBe(before.metadata.uid);
  expect(await call('GET', `${SHOP}/secrets/web`)).toMatchObject({ data: { password: btoa('p&ss') } });
  await eventually(async () => (await keys.list('/registry/pods/shop/')).length > 0, WAIT);
  const revision = await store();
  const { stdout } = await repository.run(['deleted'], { env: { XDG_CACHE_HOME: scratch.file('cache') } });
  expect(stdout).toMatch(/restored +namespace shop/);
  await eventually(async () => (await ui.ask<Timeline>('clusters/prod/timeline')).newest!.revision >= revision, WAIT);
  const list = await ui.open(browser, '#/deleted?cluster=prod');
  await list.locator('tr', { hasText: 'namespace shop' }).getByRole('cell', { name: 'Yes' }).waitFor();
}, 600_000);
