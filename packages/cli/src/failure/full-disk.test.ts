import { dirname } from 'node:path';
import { EtcdOpsError, makeScratch } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { reportFailure } from './failure.ts';

const noSpace = (path?: string): Error => Object.assign(new Error('no space left on device'), { code: 'ENOSPC', path });

function reportOf(error: Error): string {
  let text = '';
  reportFailure(error, { write: (more) => (text += more) });
  return text;
}

test('a full temporary folder is named with its variable, and another full disk is not blamed on it', async () => {
  await using scratch = await makeScratch();
  const ofRestore = (path: string) => new EtcdOpsError('DISK_FAILED', { message: `${path} failed`, cause: noSpace() });
  for (const error of [noSpace(), noSpace(`${scratch.path}/db`), ofRestore(scratch.path)]) {
    expect(reportOf(error)).toContain(`not enough space in ${dirname(scratch.path)}\n`);
    expect(reportOf(error)).toMatch(/TMPDIR.*DISK_FAILED/s);
  }
  for (const error of [noSpace('/var/lib/etcd/db'), ofRestore('/var/lib/etcd')]) {
    expect(reportOf(error)).toContain('/var/lib/etcd');
    expect(reportOf(error)).not.toContain('TMPDIR');
  }
});
