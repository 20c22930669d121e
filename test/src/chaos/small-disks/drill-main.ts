/**
 * The drill of small shared disks: `bin/chaos small-disks --rounds 6 --seed 7`. `--round 2 --rounds 1` repeats a round.
 *
 * It checks that etcd keeps running and accepting writes whenever it would do so without etcd-ops. etcd, the daemon and the
 * temporary files of commands share a disk, which always has enough space for etcd alone. The store fails under load until
 * capture pauses. In an odd round, another program then fills all the space that etcd does not need. Meanwhile, commands read
 * past revisions. Each command must either succeed or name the flag that selects another disk.
 *
 * When the store and the disk space are available again, a restore must have the same keys as etcd, and `status` must report the gap.
 *
 * In every third round, the store is a folder on that disk, and only its small deltas fill it. They must leave the
 * space of two WAL files, and etcd must then live through two more of those files.
 */
import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { oldestAndNewestNats } from '@etcd-ops/test-kit';
import { chaosSeed } from '../world/chaos-env.ts';
import { runOwnStoreRound } from './own-store.ts';
import { runRound, type Round } from './run-round.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '6' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
for (let number = Number(values.round); number < Number(values.round) + Number(values.rounds); number++) {
  const random = new Random(seed * 10_000 + number);
  const isOwnStore = number % 3 === 0;
  const round: Round = {
    diskMib: random.integer(480, 700),
    store: isOwnStore ? 'shares the disk' : random.pick(['is away', 'refuses writes'] as const),
    hasNeighbour: !isOwnStore && number % 2 === 1,
    natsVersion: random.pick(oldestAndNewestNats()),
  };
  console.log(`seed ${seed}, round ${number}: ${JSON.stringify(round)}`);
  console.log(`    ${await (isOwnStore ? runOwnStoreRound(round) : runRound(round))}`);
}
