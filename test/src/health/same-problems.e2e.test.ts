import type { DescribedProblem } from '@etcd-ops/health';
import { callApi, connectToDaemon, fleetAnswerSchema, type Bus } from '@etcd-ops/bus';
import { undescribedPaths } from '@etcd-ops/docs';
import type { Fleet } from '@etcd-ops/http-api';
import { backupStatus } from '@etcd-ops/operator';
import { eventually, missingServers, skipFor, startEtcd, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { startWithUi, type RunningUi } from '../console/start-ui.ts';
import { beforeSuite, defaultStateDir, Keys, runCli } from '../fixture/index.ts';
import { checkPage } from '../console/check-pages.ts';
import { missingBrowser, openBrowser } from '../console/open-browser.ts';

/** A watcher asks the members every 5 to 10 s. */
const WAIT = { timeoutMs: 120_000 };

describe('status, check, the console and the operator name the same problems', skipFor(missingServers()), () => {
  let etcd: TestEtcd;
  let keys: Keys;
  let daemon: RunningUi;
  let bus: Bus;
  let where: string[];
  let endpoints: string[];

  beforeSuite(async (owned) => {
    const scratch = owned.use(tempDir());
    etcd = owned.use(await startEtcd({ members: 3 }));
    keys = new Keys(etcd.members[0]!);
    await keys.putAll(Array.from({ length: 40 }, (_, index) => [`/config/${index}`, 'value']));
    // Enough keys stay that the deletion is not a loss of most of them.
    await keys.putAll(Array.from({ length: 60 }, (_, index) => [`/other/${index}`, 'value']));
    await etcd.members[2]!.kill();
    await eventually(async () => await keys.put('/other/0', 'after the election'), WAIT);
    where = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    endpoints = ['--endpoints', etcd.endpoints.join(',')];
    daemon = owned.use(
      await startWithUi('snapshot', '--ui', ...where, ...endpoints, '--delta-snapshot-period', '500ms'),
    );
    bus = owned.use(
      await connectToDaemon(
        defaultStateDir({ storageProvider: 'Local', bucket: scratch.file('store'), clusterName: 'prod' }),
        'test',
      ),
    );
  });

  async function expectProblems(ids: readonly string[], reason: string): Promise<void> {
    const shown = await eventually(async () => {
      const { problems } = (await daemon.ask<Fleet>('fleet')).clusters[0]!;
      expect(problems.map(({ id }) => id)).toEqual(ids);
      return problems;
    }, WAIT);
    const words = (problems: readonly DescribedProblem[]) =>
      problems.map(({ id, severity, since, message, advice, manual, command }) => {
        // Each command ends with the flags by which its caller has reached the cluster.
        const bare = advice.replaceAll(/ --cluster-name [^`]*/g, '');
        return {
          id,
          severity,
          since,
          message,
          advice: bare,
          manual,
          command: command.slice(0, command.indexOf('prod')),
        };
      });
    expect(shown.map(({ since }) => since)).not.toContain(undefined);

    const status = JSON.parse((await runCli(['status', ...where, '-o', 'json'])).stdout) as {
      clusters: { problems: DescribedProblem[] }[];
    };
    expect(words(status.clusters[0]!.problems)).toEqual(words(shown));
    expect(undescribedPaths('status', status)).toEqual([]);

    const check = JSON.parse((await runCli(['check', ...where, ...endpoints, '-o', 'json'])).stdout) as {
      problems: DescribedProblem[];
    };
    expect(words(check.problems)).toEqual(words(shown));
    expect(undescribedPaths('check', check)).toEqual([]);

    const [line] = (await callApi(bus, 'fleet', {}, { answer: fleetAnswerSchema })).clusters;
    const backup = { metadata: { namespace: 'shop', name: 'etcd' }, spec: { etcd: {} } } as Parameters<
      typeof backupStatus
    >[0];
    const accepted = { status: 'True', reason: 'Registered', message: '' } as const;
    const listed = { range: { timeline: 1, from: 1, to: 2 }, isCurrent: true };
    const ready = backupStatus(backup, { accepted, line, listed, operatorNamespace: 'etcd-ops' }, Date.now())
      .conditions![1]!;
    const sentences = ready.message.split('\n').filter((sentence) => sentence !== 'Backups are current.');
    expect([ready.reason, sentences]).toEqual([
      reason,
      shown.map(({ message }): unknown => expect.stringContaining(message)),
    ]);
  }

  test('for a dead member', async () => {
    await expectProblems(['member-down'], 'MemberDown');
  });

  test('for a deletion and a full quota beside it', async () => {
    await keys.deletePrefix('/config/');
    const { header } = await keys.call<{ header: { member_id: string } }>('maintenance/status');
    await keys.call('maintenance/alarm', { action: 'ACTIVATE', memberID: header.member_id, alarm: 'NOSPACE' });
    await expectProblems(['refuses-writes', 'deletion', 'member-down'], 'RefusesWrites');
  });

  test('for a lost quorum beside them', async () => {
    await etcd.members[1]!.kill();
    await expectProblems(['no-quorum', 'refuses-writes', 'deletion'], 'NoQuorum');
  });

  test(
    'in the pages, with the command, the runbook, and no word of a running cluster',
    skipFor(missingBrowser()),
    async () => {
      await using browser = await openBrowser();
      const page = await daemon.open(browser, '#/fleet', { viewport: { width: 1440, height: 900 } });
      await page.getByRole('row', { name: /has no quorum.*refuses writes.*below \/config\// }).waitFor();
      await checkPage(page, 'problems-list', { inOneTheme: true });
      await page.getByRole('link', { name: 'What to do: prod' }).click();
      const problems = page.getByRole('list', { name: 'Problems' }).locator('> li');
      for (const index of [1, 2]) await problems.nth(index).getByRole('button', { expanded: false }).click();
      await problems.nth(2).getByRole('button', { name: 'Copy' }).waitFor();
      expect(await problems.locator('.command-line code').allTextContents()).toEqual([
        'etcd-ops recover quorum --cluster-name prod',
        'etcd-ops recover space --cluster-name prod',
        expect.stringMatching(/^etcd-ops undelete --deletion \S+ --cluster-name prod$/),
      ]);
      await problems.nth(1).getByText('Runbook').click();
      await problems.nth(1).getByText('database space exceeded').first().waitFor();
      await checkPage(page, 'problems-cluster', { inOneTheme: true });

      await page.getByRole('link', { name: 'Restore', exact: true }).click();
      await page.getByText(/^Only m1 still responds/).waitFor();
      await page.getByRole('heading', { name: 'Equivalent command' }).waitFor();
      await page.getByText('etcd-ops recover quorum --cluster-name prod').first().waitFor();
      expect(await page.getByText('is still running').count()).toBe(0);
      await checkPage(page, 'problems-restore', { inOneTheme: true });

      await page.getByRole('link', { name: 'Keys', exact: true }).click();
      await page.getByRole('heading', { name: 'The running cluster cannot be read' }).waitFor();
      await page.getByRole('link', { name: 'See the keys of the newest backup' }).click();
      await page.getByRole('treeitem', { name: /other/ }).first().waitFor();

      const narrow = { locale: 'zh-CN', viewport: { width: 390, height: 800 } };
      const chinese = await daemon.open(browser, '#/timeline?cluster=prod', narrow);
      await chinese.getByText('etcd 不足法定人数，无法写入：3 个成员中有 1 个响应。').waitFor();
      await chinese.getByText('处理手册').first().click();
      await chinese.locator('.runbook').getByText('现象').first().waitFor();
      await checkPage(chinese, 'problems-narrow', { inOneTheme: true });
      await chinese.getByRole('link', { name: '成员', exact: true }).click();
      await chinese.getByRole('heading', { name: '3 个成员中有 2 个无响应' }).waitFor();
      await chinese.getByText(/^etcd-ops recover quorum --cluster-name prod/).waitFor();
    },
  );
});
