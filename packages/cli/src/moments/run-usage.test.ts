import { expect, test } from 'vitest';
import { renderUsage, runUsage } from './run-usage.ts';
import type { UsageOptions } from './usage-flags.ts';

const counts = { keys: 1, liveBytes: 10, revisions: 1, bytes: 10, keysBefore: 0, liveBytesBefore: 0 };
const group = { ...counts, prefix: Buffer.from('/app/') };
const facts = { source: 'a file', revision: 2, compactRevision: 1, leasesUnknown: [], warnings: [] };

test('a table without rows has no heading', () => {
  const report = { total: counts, prefixCount: 1, prefixes: [group], busiest: [] };
  expect(renderUsage({ report, facts, since: undefined })).not.toContain('Written most often');
  const busiest = [{ ...counts, key: Buffer.from('/app/a'), revisions: 3 }];
  expect(renderUsage({ report: { ...report, busiest }, facts, since: undefined })).toMatch(/often:[^]*3.*\/app\/a/);
});

test.each(['latest', 'live'])('%s is no earlier moment', async (since) => {
  await expect(runUsage({ since } as UsageOptions, [])).rejects.toThrow(
    `--since ${since} is not earlier than the point in time that is measured`,
  );
});

test('keys that were not selected are no free space', () => {
  const report = { total: counts, prefixCount: 1, prefixes: [group], busiest: [] };
  const usage = { report, facts: { ...facts, databaseBytes: 5_000 }, since: undefined };
  expect(renderUsage(usage)).toContain('5.0 kB in free');
  expect(renderUsage(usage, { isPart: true })).toMatch(
    /^At revision \d+, the selected keys use 10 B of the 5.0 kB [^\n]*\(a compaction removes those\)\.\n/,
  );
});
