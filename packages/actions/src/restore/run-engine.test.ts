import { parseInitialCluster } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { planClusterRestore } from './plan-restore.ts';
import { runEngine } from './run-engine.ts';
import { sampleBackups } from './testing/sample-backups.ts';

async function bumpsAfter(waitMs: number): Promise<{ planned: number; applied: number }> {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2099-01-01T00:00:00Z') });
  onTestFinished(() => void vi.useRealTimers());
  await using planned = await planClusterRestore({ to: { kind: 'latest' }, safeBump: true }, { backups });
  vi.setSystemTime(Date.now() + waitMs);
  const report = await runEngine(planned, {
    dataDirs: [{ member: 'm1', dataDir: scratch.file('m1') }],
    initialCluster: parseInitialCluster('m1=http://m1.invalid:2380'),
    token: 'new',
    isDurable: false,
  });
  return { planned: planned.bumped!.by, applied: report.bumped!.by };
}

test('a restore applies the safe bump of its plan', async () => {
  const { planned, applied } = await bumpsAfter(1_000);
  expect(applied).toBe(planned);
});

test('the safe bump of a plan that has waited covers the writes of that time', async () => {
  const { planned, applied } = await bumpsAfter(600_000);
  expect(applied - planned).toBeGreaterThanOrEqual(600 * 50_000);
});
