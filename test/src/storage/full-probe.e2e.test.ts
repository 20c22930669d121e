import { writeFileSync } from 'node:fs';
import { undescribedPaths } from '@etcd-ops/docs';
import { S3Server, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

const account = { accessKeyId: 'AKOFTHETESTS', secretAccessKey: 'the-secret-of-these-tests' };

test('check --full-probe names what a store lacks and what that breaks, and leaves nothing behind', async () => {
  await using scratch = tempDir();
  await using s3 = await S3Server.start({ accounts: [account], buckets: ['backups'], conditions: 'ignored' });
  const effect = { kind: 'refuse', status: 501, code: 'NotImplemented' } as const;
  s3.faults.add({ operation: 'CreateMultipartUpload', times: Infinity, effect });
  writeFileSync(scratch.file('accessKeyID'), account.accessKeyId);
  writeFileSync(scratch.file('secretAccessKey'), account.secretAccessKey);
  const store = ['--bucket', 's3://backups', '--store-endpoint', s3.endpoint, '--store-credentials-dir', scratch.path];
  const result = await runCli(['check', '--full-probe', '--no-etcd', ...store, '--cluster-name', 'prod', '-o', 'json']);

  const document = JSON.parse(result.stdout) as {
    findings: { id: string; level: string; why: string; answer?: string }[];
  };
  const probed = document.findings.filter(({ answer }) => answer !== undefined);
  expect(probed).toHaveLength(10);
  expect(probed.filter(({ answer }) => answer !== 'yes')).toMatchObject([
    { id: 'store.probe.conditional', level: 'warn', answer: 'no' },
    { id: 'store.probe.large', level: 'fail', answer: 'no', why: expect.stringContaining('full snapshots fail') },
    { id: 'store.probe.versions', level: 'warn', answer: 'no' },
    { id: 'store.probe.locks', level: 'warn', answer: 'no' },
  ]);
  expect(result.exitCode).toBe(9);
  expect(undescribedPaths('check', document)).toEqual([]);
  expect(s3.bucket('backups').keys()).toEqual([]);
});
