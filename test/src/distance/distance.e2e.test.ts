import { afterAll, beforeAll, expect, test } from 'vitest';
import { totalsOf, type SeenRequest } from './counting-link.ts';
import { DISTANT_JOBS, minimumOf } from './distant-jobs.ts';
import { startDistantSite, type DistantSite } from './distant-site.ts';
import { runDistantJob } from './run-distant-job.ts';

/** A stalled process adds round trips, so the benchmark holds them against their budget. One loop that reads 100 deltas singly exceeds this. */
const ROUND_TRIPS_MAX = 80;

let site: DistantSite;
beforeAll(async () => {
  site = await startDistantSite({ days: 0, fullsKept: 7, isMerged: true, writeEveryMs: 10_000, encryption: 'age' });
});
afterAll(async () => await site[Symbol.asyncDispose]());

const isWholeListing = ({ url }: SeenRequest): boolean => /prefix=prod%2F(?:&|$)/.test(url) && !/after|token/.test(url);
const isBackup = ({ method, url }: SeenRequest): boolean => method === 'GET' && /\/t\d+\/\w+\//.test(url);

test.each(DISTANT_JOBS)(
  '$name lists a distant repository once, and reads each backup once and in parallel',
  async (job) => {
    const { seen } = await runDistantJob(job, site, { latencyMs: 20, isInLockstep: true });
    expect(seen.filter(isWholeListing)).toHaveLength(1);
    const reads = seen.filter(isBackup).map(({ url }) => url);
    expect(reads.filter((url, index) => reads.indexOf(url) < index)).toEqual([]);
    const { roundTrips, bytes } = totalsOf(seen);
    expect(roundTrips).toBeLessThanOrEqual(ROUND_TRIPS_MAX);
    expect(bytes).toBeLessThan(1.5 * minimumOf(job, site).bytes);
  },
);
