/**
 * Times undelete, rollback, diff, history, and the console's Keys and Usage through the command line, NATS and HTTP, and prints the
 * Markdown table of docs/BENCHMARKS.md:
 *
 *     bin/bench sizes [--keys 10000,100000,1000000] [--write-keys-max 100000] [--only diff]
 *
 * For each size, an etcd gets that many keys of 16 bytes with values of 16 bytes. They are backed up, and deleted in one request. Each job
 * covers all of these keys. It runs once, in a new process with an empty cache. CPU time and memory are those of the command, the restorer
 * or the console. Above --write-keys-max, the keys are written only through the command line, because each write takes minutes.
 * --only selects the jobs whose names contain a text.
 */
import { availableParallelism, cpus, loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { startDeletedKeys } from './sizes/deleted-keys.ts';
import { JOBS, type Job } from './sizes/jobs.ts';
import type { Cost } from './sizes/interfaces.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '10000,100000,1000000' },
    'write-keys-max': { type: 'string', default: '100000' },
    only: { type: 'string', default: '' },
  },
});
const sizes = values.keys.split(',').map(Number);
const jobs = JOBS.filter(({ name }) => name.includes(values.only));
const costs = new Map<Job, (Cost | undefined)[]>(jobs.map((job) => [job, []]));
/** The time of each plain tool, at the last size. */
const peerMs = new Map<Job['peer'], number>();
const beganMs = performance.now();

for (const size of sizes) {
  await using data = await startDeletedKeys(size);
  if (size === sizes.at(-1)) {
    for (const peer of new Set(jobs.map((job) => job.peer))) if (peer) peerMs.set(peer, await peer.run(data));
    for (const [peer, ms] of peerMs) console.error(`${size} keys, ${peer!.name}: ${(ms / 1_000).toFixed(1)} s`);
  }
  for (const job of jobs) {
    const isSkipped = job.writes === true && job.through !== 'command line' && size > Number(values['write-keys-max']);
    const cost = isSkipped ? undefined : await job.run(data);
    costs.get(job)!.push(cost);
    console.error(`${size} keys, ${job.name}, ${job.through}: ${describe(cost)}`);
  }
}

const minutes = ((performance.now() - beganMs) / 60_000).toFixed(1);
console.log(
  `${availableParallelism()} cores of ${cpus()[0]!.model}, load ${loadavg()[2]!.toFixed(1)}, ${minutes} minutes\n`,
);
const headings = [
  'job',
  'through',
  ...sizes.map((size) => `${size.toLocaleString('en')} keys`),
  'compared with',
  'ratio',
];
console.log(`| ${headings.join(' | ')} |\n|${'---|'.repeat(headings.length)}`);
for (const name of new Set(jobs.map((job) => job.name))) {
  for (const job of jobs.filter((one) => one.name === name)) {
    const last = costs.get(job)!.at(-1);
    const peer = job.peer && last && [job.peer.name, (last.wallMs / peerMs.get(job.peer)!).toFixed(2)];
    console.log(`| ${[name, job.through, ...costs.get(job)!.map(describe), ...(peer ?? ['', ''])].join(' | ')} |`);
  }
}

function describe(cost: Cost | undefined): string {
  if (cost === undefined) return 'not run';
  return `${(cost.wallMs / 1_000).toFixed(1)} s, CPU ${(cost.cpuMs / 1_000).toFixed(1)} s, ${cost.rssMb.toFixed(0)} MB`;
}
