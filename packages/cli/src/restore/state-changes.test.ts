import { settleChanges, type StateChanges } from '@etcd-ops/actions/restore';
import { EtcdOpsError } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import { describe, expect, test } from 'vitest';
import { restoreCommand } from './restore-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import { describeBeforeDelete } from './before-delete.ts';
import { wantedChangesOf } from './state-changes.ts';

async function changesOf(...line: string[]): Promise<StateChanges> {
  const read = await readCommandLine(restoreCommand, line, {});
  if (read.kind === 'help') throw new Error('help was asked for');
  return settleChanges(wantedChangesOf(read.options as Record<string, unknown>));
}

describe('changes to the restored state', () => {
  test.each([
    { line: [], is: { bumpRevision: undefined, safeBump: true, leases: 'renew' } },
    { line: ['--bump-revision', '5', '--mark-compacted'], is: { bumpRevision: 5 } },
    { line: ['--bump-revision', '0'], is: { bumpRevision: undefined } },
    { line: ['--no-bump'], is: { safeBump: false, bumpRevision: undefined } },
    { line: ['--safe-bump'], is: { safeBump: true, bumpRevision: undefined } },
    { line: ['--safe-bump', '--mark-compacted'], is: { safeBump: true } },
    { line: ['--leases', 'drop', '--clear-alarms'], is: { leases: 'drop' } },
    { line: ['--keep-history', '2h'], is: { keepHistory: { kind: 'duration', ms: 7_200_000 } } },
    { line: ['--auto-compaction-retention', '1'], is: { keepHistory: { kind: 'duration', ms: 3_600_000 } } },
    {
      line: ['--auto-compaction-mode', 'revision', '--auto-compaction-retention', '9'],
      is: { keepHistory: { kind: 'revisions', count: 9 } },
    },
    { line: ['--auto-compaction-retention', '30m', '--keep-history', 'all'], is: { keepHistory: { kind: 'all' } } },
    { line: ['--embedded-etcd-quota-bytes', '8589934592'], is: { quotaBackendBytes: 2 ** 33 } },
    { line: ['--quota-backend-bytes', '0'], is: { quotaBackendBytes: 2 ** 31 } },
    { line: ['--quota-backend-bytes=-1'], is: { quotaBackendBytes: Infinity } },
    { line: ['--lease-unknown-ttl', '1m30s'], is: { leaseUnknownTtlSeconds: 90 } },
  ])('$line', async ({ line, is }) => {
    expect(await changesOf(...line)).toMatchObject(is);
  });

  test.each([
    { line: ['--bump-revision', '5'], says: '--bump-revision needs --mark-compacted' },
    { line: ['--bump-revision=5', '--mark-compacted', '--safe-bump'], says: 'contradict each other' },
    { line: ['--bump-revision=5', '--mark-compacted', '--no-bump'], says: '--no-bump contradict each other' },
    { line: ['--no-bump', '--mark-compacted'], says: 'has no effect without a revision bump' },
    { line: ['--bump-revision', '0', '--mark-compacted'], says: 'has no effect without a revision bump' },
    { line: ['--leases', 'drop', '--lease-unknown-ttl', '60s'], says: 'contradict each other' },
    { line: ['--lease-unknown-ttl', '1500ms'], says: '1.5s is not valid' },
    { line: ['--lease-unknown-ttl', '0'], says: '0s is not valid' },
  ])('$line is refused', async ({ line, says }) => {
    const error = await changesOf(...line).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(EtcdOpsError);
    expect(error).toMatchObject({ code: 'USAGE', message: expect.stringContaining(says) as string });
  });

  test.each([
    ['--before-delete', 'k', '--before-delete-prefix', 'p'],
    ['--before-delete', 'k', '--revision', '3'],
    ['--before-delete-prefix', 'p', '--time', '2026-11-20T06:00:00Z'],
    ['--before-delete', 'k', '--snapshot', 's'],
    ['--for-mirror', 'm', '--bump-revision=5'],
  ])('%s %s %s %s', async (...line) => {
    const error = await changesOf(...line.filter((word) => word !== undefined)).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UsageError);
    expect((error as UsageError).problems).toHaveLength(1);
    expect((error as UsageError).message).toContain('cannot be given together');
  });
});

test('describes a deletion in one line', () => {
  const found = { timeline: 1, revision: 1200, objectKey: 'd' };
  expect(describeBeforeDelete({ ...found, key: '/k', recreatedAt: 1300 })).toBe(
    '/k last existed at revision 1,200, found in the backup file d; created again at revision 1,300',
  );
  expect(describeBeforeDelete({ ...found, prefix: '/p/', keysBefore: 40, keysAfter: 0 })).toBe(
    '/p/: 40 keys existed at revision 1,200, and 0 after the deletion (found in the backup file d)',
  );
});
