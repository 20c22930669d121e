/**
 * Runs each command, with an empty cache, on aged repositories in a distant bucket. It reports time, sequential round trips, requests and
 * bytes, with the minimum that the format allows in brackets. Round trips are counted in a separate run, in lockstep.
 *
 *     bin/bench aged [--ages week,year] [--jobs restore,get] [--rounds 3] [--latency-ms 80] [--mb-per-second 10] [--trace]
 *
 * The simulated cluster has one write per second, and its deltas are merged and expire. The minimum assumes 64 requests at a time. The
 * times are mostly CPU time, so they vary with the machine.
 */
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DISTANT_JOBS, minimumOf, runDistantJob, startDistantSite, totalsOf, type Age } from '@etcd-ops/test';
import { median } from './timed-run.ts';

const WEEK = { days: 8, fullsKept: 7, isMerged: true, writeEveryMs: 1_000 };
const YEAR = { ...WEEK, days: 365, fullsKept: 365 };
const AGES: Record<string, Age> = {
  week: WEEK,
  'week-encrypted': { ...WEEK, encryption: 'age' },
  year: YEAR,
  'year-encrypted': { ...YEAR, encryption: 'age' },
  'unmerged-day': { ...WEEK, days: 0, lastDayMs: 86_340_000, isMerged: false },
};

const { values } = parseArgs({
  options: {
    ages: { type: 'string', default: Object.keys(AGES).join() },
    jobs: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    'latency-ms': { type: 'string', default: '80' },
    'mb-per-second': { type: 'string', default: '10' },
    trace: { type: 'boolean', default: false },
  },
});
const [latencyMs, bytesPerSecond] = [Number(values['latency-ms']), Number(values['mb-per-second']) * 1e6];
const jobs = DISTANT_JOBS.filter(({ name }) => values.jobs?.split(',').includes(name) ?? true);
const wrapper = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
if (jobs.length === 0) throw new Error(`--jobs takes ${DISTANT_JOBS.map(({ name }) => name).join(', ')}`);
const print = (cells: string[]): void =>
  console.log(
    cells
      .map((cell) => cell.padEnd(22))
      .join('')
      .trimEnd(),
  );

for (const name of values.ages.split(',')) {
  const age = AGES[name];
  if (age === undefined) throw new Error(`--ages takes ${Object.keys(AGES).join(', ')}`);
  await using site = await startDistantSite(age);
  const link = `${latencyMs} ms, ${values['mb-per-second']} MB/s for each connection`;
  console.log(`\n${name}: ${site.bucket.keys().length} objects, ${link}, load ${loadavg()[0]?.toFixed(1)}`);
  print(['job', 'seconds (range)', 'round trips', 'requests', 'MB']);
  for (const job of jobs) {
    const least = minimumOf(job, site);
    const { seen } = await runDistantJob(job, site, { wrapper, latencyMs, isInLockstep: true });
    const seconds: number[] = [];
    while (seconds.length < Number(values.rounds)) {
      seconds.push((await runDistantJob(job, site, { wrapper, latencyMs, bytesPerSecond })).wallMs / 1_000);
    }
    const [middle, low, high] = [median(seconds), Math.min(...seconds), Math.max(...seconds)].map((one) =>
      one.toFixed(1),
    );
    const { roundTrips, requests, bytes } = totalsOf(seen);
    print([
      job.name,
      seconds.length === 0 ? '' : `${middle} (${low} to ${high})`,
      `${roundTrips} (${least.roundTrips})`,
      `${requests} (${least.requests})`,
      `${megabytes(bytes)} (${megabytes(least.bytes)})`,
    ]);
    if (values.trace) for (const one of seen) console.log(' ', Object.values(one).join(' '));
  }
}
