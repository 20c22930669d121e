import { mkdirSync, writeFileSync } from 'node:fs';
import { createRestorerService, restorerSettings } from '@etcd-ops/restorer';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys } from '../fixture/index.ts';
import { checkPage, openInTree } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi } from './start-ui.ts';

/** The value is larger than one NATS message. */
const LARGE = `${'x'.repeat(1_200_000)}end`;

test(
  "a fleet's console shows and changes a running cluster through NATS, also after its restorer has restarted",
  skipFor(missingServers() ?? missingBrowser()),
  async () => {
    await using etcd = await startEtcd();
    const keys = new Keys(etcd);
    await keys.put('app/motd', '欢迎光临');
    await keys.put('blobs/large', LARGE);
    await etcd.etcdctl('user', 'add', 'ann:secret');
    const lease = /lease 0*(\w+) granted/.exec(await etcd.etcdctl('lease', 'grant', '600'))![1]!;
    await using fleet = await ServiceFixture.start({ spec: { name: 'shop', endpoints: etcd.endpoints } });
    mkdirSync(fleet.dir.file('writers', 'shop'), { recursive: true });
    writeFileSync(fleet.dir.file('writers', 'shop', 'endpoints'), etcd.endpoint);
    const settings = restorerSettings.parse({ undeleteAuthDir: fleet.dir.file('writers') });
    const startRestorer = async () =>
      await fleet.run(createRestorerService(await fleet.createContext('restorer'), settings));
    await using first = new AsyncDisposableStack();
    first.use(await startRestorer());
    await using browser = await openBrowser();
    await using ui = await eventually(() => startUi('--nats', fleet.bus.address, '--allow-writes'), {
      timeoutMs: 120_000,
    });

    const page = await ui.open(browser, '#/keys?cluster=shop', { viewport: { width: 1280, height: 800 } });
    const errors: unknown[] = [];
    page.on('pageerror', (error) => errors.push(error));
    const visit = (name: string) => page.getByRole('navigation').getByRole('link', { name }).click();
    const phone = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };
    const watch = await ui.open(browser, '#/watch?cluster=shop', phone);
    await watch
      .getByText(/revision \d/)
      .first()
      .waitFor();
    await page.bringToFront();
    await openInTree(page, 'app/', 'motd');
    await page.getByText('欢迎光临').first().waitFor();
    await page.getByRole('button', { name: 'Edit', exact: true }).click();
    await page.getByRole('textbox', { name: 'Value' }).fill('Closed today');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Saved app/motd').waitFor();
    expect(await keys.get('app/motd')).toBe('Closed today');
    await watch.getByText('Closed today').waitFor();
    await openInTree(page, 'blobs/', 'large');
    await page
      .locator('.value-pane')
      .getByText(/1\.2 MB/)
      .first()
      .waitFor();
    await checkPage(page, 'nats-keys', { inOneTheme: true });

    await visit('Usage');
    await page.getByRole('link', { name: /blobs/ }).first().waitFor();
    await checkPage(page, 'nats-usage', { inOneTheme: true });
    await visit('Leases');
    await page.getByText(lease).first().waitFor();
    await visit('Users');
    await page.getByText('ann', { exact: true }).first().waitFor();
    await visit('Members');
    await page.getByRole('heading', { name: 'The member responds' }).waitFor();

    await first.disposeAsync();
    await page.getByText('Start the restorer service').waitFor();
    expect(await page.getByText('503', { exact: true }).count()).toBe(0);
    await checkPage(page, 'nats-no-restorer', { inOneTheme: true });
    await keys.put('app/motd', 'Written meanwhile');
    await using _second = await startRestorer();
    await page.getByRole('heading', { name: 'The member responds' }).waitFor();
    await watch.getByText('Written meanwhile').waitFor();
    await checkPage(watch, 'nats-watch-zh', { inOneTheme: true });
    expect(errors).toEqual([]);
  },
);
