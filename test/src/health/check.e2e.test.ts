import { freePorts, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  CHINESE,
  expectChineseFailure,
  expectFailure,
  runCli,
  startS3Bucket,
  type CliResult,
  type S3Bucket,
} from '../fixture/index.ts';
import { recordedSnapshots, storeChain } from '../restore/recorded-repository.ts';

interface Checked {
  counts: Record<string, number>;
  findings: { level: string; id: string; why: string; code?: string }[];
}

describe('etcd-ops check without a running cluster', () => {
  let scratch: TempDir;
  let s3: S3Bucket;
  let onS3: string[];

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    s3 = owned.use(await startS3Bucket());
    onS3 = [...s3.flags, '--cluster-name', 'prod'];
    await storeChain(scratch.file('bak'), await recordedSnapshots());
  });

  const check = async (...args: string[]): Promise<CliResult> =>
    await runCli(['check', ...args], { cwd: scratch.path });
  const told = ({ stdout }: CliResult): Checked => JSON.parse(stdout) as Checked;
  const finding = (result: CliResult, id: string) => told(result).findings.find((one) => one.id === id);

  test('the age of backups, without etcd', async () => {
    const where = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod', '--no-etcd', '--no-probe'];
    const fine = await check(...where, '--max-age', '100000d');
    expect(fine.exitCode, fine.stderr).toBe(0);
    expect(fine.stdout).toMatch(/SKIP +etcd +not checked/);
    expect(fine.stdout).toMatch(/WARN +test restore +no backup has passed a test restore yet/);
    const old = await check(...where, '--max-age', '1ms');
    expectFailure(old, { code: 'BACKUP_STALE', exitCode: 6, says: /newest full/ });
    expectChineseFailure(await runCli(['check', ...where, '--max-age', '1ms'], { env: CHINESE }), {
      code: 'BACKUP_STALE',
      exitCode: 6,
    });
    expectFailure(await check(...where, '--strict'), { code: 'BACKUP_STALE', exitCode: 6, says: /test restore/ });
  });

  test('an unavailable etcd, and no backup', async () => {
    const [port] = await freePorts(1);
    const args = ['--endpoints', `127.0.0.1:${port}`, '--bucket', scratch.file('none'), '--cluster-name', 'prod'];
    const result = await check(...args, '--etcd-connection-timeout', '2s');
    expectFailure(result, { code: 'ETCD_UNREACHABLE', exitCode: 8 });
    expect(result.stdout).toMatch(/FAIL +newest full snapshot +The store holds no full snapshot/);
  });

  test('a store that cannot be read is reported once, and nothing else is', async () => {
    s3.server.faults.add({
      operation: 'ListObjectsV2',
      times: 100,
      effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
    });
    const [text, json] = [await check(...onS3, '--no-etcd'), await check(...onS3, '--no-etcd', '-o', 'json')];
    s3.server.faults.clear();
    expectFailure(text, { code: 'STORE_DENIED', exitCode: 9, says: /AccessDenied/ });
    expect(text.stdout).not.toContain('AccessDenied');
    expect(JSON.parse(json.stdout)).toMatchObject({ problems: [{ id: 'store-unreadable' }] });
  });

  test('S3: a lifecycle rule that deletes chains, a missing permission, and no credentials in the output', async () => {
    const { bucket } = s3;
    bucket.lifecycle = [{ id: 'tidy', prefix: '', expireAfterDays: 7 }];
    const ruled = await check(...onS3, '--no-etcd', '-o', 'json');
    expect(finding(ruled, 'store.lifecycle')).toMatchObject({ level: 'fail', code: 'STORE_UNSAFE' });
    expect(ruled.exitCode).toBe(9);
    expect(finding(ruled, 'store.write')).toMatchObject({ level: 'ok' });
    expect(finding(ruled, 'store.clock')).toMatchObject({ level: 'ok' });
    expect(bucket.keys()).toEqual([]);
    bucket.lifecycle = [];
    const refusal = { kind: 'refuse', status: 403, code: 'AccessDenied' } as const;
    for (const operation of ['DeleteObject', 'DeleteObjects'] as const) {
      s3.server.faults.add({ operation, times: 20, effect: refusal });
    }
    const kept = await check(...onS3, '--no-etcd', '-o', 'json');
    expect(finding(kept, 'store.conditional')).toMatchObject({ level: 'ok' });
    expect(finding(kept, 'store.delete')).toMatchObject({ level: 'warn', code: 'STORE_DENIED' });
    s3.server.faults.add({
      operation: 'PutObject',
      times: 20,
      effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
    });
    const denied = await check(...onS3, '--no-etcd', '-o', 'json');
    s3.server.faults.clear();
    expect(finding(denied, 'store.write')).toMatchObject({ level: 'fail', code: 'STORE_DENIED' });
    expect(denied.exitCode).toBe(9);
    for (const { stdout, stderr } of [ruled, denied]) {
      expect(stdout + stderr).not.toContain(s3.secret);
    }
  });
});
