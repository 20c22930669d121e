import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { RECORD_FILE, RECORD_FOLDER, type HostRecord } from './host-record.ts';
import { problemInOneLine } from '../describe-problem.ts';
import { judgeCluster } from '../judge-cluster.ts';
import { readHostRecovery, withRecovery } from './unfinished-recovery.ts';

const DAY_MS = 86_400_000;

test('an outage names the recovery that keeps etcd stopped, but not one that was abandoned', async () => {
  await using root = tempDir();
  const record: HostRecord = {
    version: 1,
    serial: 1,
    action: 'cluster',
    wish: ['--time', '10m'],
    storeAsOf: '2026-11-20T06:00:00Z',
    step: 'start-etcd',
    token: 'recovered-1',
    keptAs: 'recovered-1',
    members: [],
    absent: [],
    hadDaemon: true,
    updatedAt: new Date(0).toISOString(),
    cluster: 'prod',
    ssh: ['admin@cp1'],
    stopFiles: { etcd: root.file('drop-in'), kubernetes: [] },
  };
  mkdirSync(root.path + RECORD_FOLDER, { recursive: true });
  writeFileSync(root.path + RECORD_FILE, JSON.stringify(record));
  writeFileSync(root.file('drop-in'), '');
  const alertAt = async (nowMs: number, cluster = 'prod'): Promise<string> =>
    withRecovery([{ id: 'etcd-unreachable', facts: {} }], await readHostRecovery(cluster, nowMs, root.path))
      .map((problem) => problemInOneLine(problem, { language: 'en' }))
      .join();

  expect(await alertAt(DAY_MS)).toMatch(
    /keeps etcd stopped.*recover undo --ssh.*recover cluster --time 10m --store-as-of 2026-11-20T06:00:00Z --ssh admin@cp1 --resume$/,
  );
  expect(await alertAt(DAY_MS, 'other')).toMatch(/recover quorum$/);
  rmSync(root.file('drop-in'));
  expect(await alertAt(0)).toContain('has started etcd again');
  expect(await alertAt(DAY_MS)).toMatch(/recover quorum$/);
});

test.each([
  [false, 'recover quorum'],
  [true, 'recover cluster --resume --plan'],
])("a machine that cannot ask the members repeats a daemon's alert (of a recovery: %s)", (isOfRecovery, command) => {
  const [problem] = judgeCluster(
    { alertedOutage: { since: new Date(0).toISOString(), isOfRecovery } },
    { nowMs: 0 },
  ).problems;
  expect(problemInOneLine(problem!, { language: 'en' })).toContain(`etcd-ops ${command}`);
});
