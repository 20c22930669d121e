import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findBinary } from '@etcd-ops/local-servers';
import type { Site } from './site.ts';
import { run } from './slow-disk.ts';

const MIB = 1024 * 1024;
/** Within this time the daemon has stored the latest changes, and has seen a compaction. */
const STORED_MS = 25_000;

export interface Round {
  site: Site;
  /** In MB/s. */
  rate: number;
  databaseBytes: number;
  /** A free name on the slow disk, which is removed afterwards. */
  output: string;
}

interface Job {
  /** Prepares the job. It runs while the disk's rate is not limited. */
  prepare?(round: Round): Promise<unknown>;
  run(round: Round): Promise<unknown>;
}

const proof: Job = {
  async run({ site }) {
    const summary = await site.task({ kind: 'verify', depth: 'prove', scope: { kind: 'newest' } });
    const hasBooted = summary.proofs?.some(({ outcome }) => outcome?.recovery !== undefined) === true;
    assert(summary.verdict === 'sound' && hasBooted, JSON.stringify(summary));
  },
};

const copyIn = ({ site, output }: Round) => site.command('copy', ...site.store, '--newest', '--to-bucket', output);

export const JOBS: Record<string, Job> = {
  nothing: { run: () => sleep(10_000) },
  /** Writes like `dd bs=1M oflag=dsync`, at a quarter of the disk's rate. */
  'paced-dd': {
    async run({ rate, databaseBytes, output }) {
      await using file = await open(output, 'as');
      const [block, beganMs] = [Buffer.alloc(MIB), performance.now()];
      for (let bytes = MIB; bytes < databaseBytes; bytes += MIB) {
        await file.write(block);
        await sleep(Math.max(0, beganMs + (4 * bytes) / (rate * 1_000) - performance.now()));
      }
    },
  },
  etcdctl: {
    run: ({ site: { etcd }, output }) =>
      run(findBinary('etcdctl', etcd.version)!, '--endpoints', etcd.endpoint, 'snapshot', 'save', output),
  },
  full: { run: ({ site }) => site.task({ kind: 'full', pool: 'any' }) },
  backup: { run: ({ site }) => site.command('backup', ...site.source, ...site.store) },
  proof,
  'copy-in': { run: copyIn },
  'copy-out': {
    async prepare(round) {
      await copyIn(round);
      // This drops the files from the page cache.
      await run('find', round.output, '-type', 'f', '-exec', 'dd', 'if={}', 'iflag=nocache', 'count=0', ';');
    },
    run: ({ site, output }) => site.command('copy', '--bucket', output, '--to-bucket', join(site.elsewhere, 'copy')),
  },
  merge: {
    prepare: ({ site }) => churn(site, 0.5),
    run: ({ site }) => site.command('merge', ...site.store, '--windows', '10s', '--settle', '1s'),
  },
  'long-proof': { ...proof, prepare: ({ site }) => churn(site, 0.5) },
  interim: {
    prepare: ({ site }) => churn(site, 0.1),
    async run({ site }) {
      const summary = await site.task({ kind: 'merge', interim: true });
      assert(summary.base !== undefined, JSON.stringify(summary));
    },
  },
  // Stay below 64 MiB, because a watcher that is further behind catches up from a full snapshot.
  'catch-up': catchUp(60e6),
  'long-catch-up': catchUp(160e6),
};

/** A daemon starts after etcd has written this many bytes of pages. */
function catchUp(bytes: number): Job {
  return {
    async prepare({ site, databaseBytes }) {
      await site.compact();
      await site.stopDaemon();
      await site.write(bytes / databaseBytes);
    },
    run: ({ site }) => site.catchUp(),
  };
}

/** Changes a share of the database, with compactions that keep its file from growing much. */
async function churn(site: Site, share: number): Promise<void> {
  for (let tenth = 0; tenth < share * 10; tenth++) {
    await site.write(0.1);
    // A compaction must not overtake the watch.
    await sleep(2_000);
    await site.compact();
  }
  await site.write(0.01);
  await sleep(STORED_MS);
}
