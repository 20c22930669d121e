import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { chaosSeed } from '../chaos/world/chaos-env.ts';
import { ROLLBACK_STORIES } from './rollback-round.ts';
import { runUndeleteDrill } from './undelete-drill.ts';

/** The long form: `bin/chaos undelete --rounds 200 --seed 7`. Each world has an etcd and a daemon of its own; `--world` repeats one. */
const BATCHES = [1, 8, 1, 12, 1, 2];
const ROLLBACKS = [...ROLLBACK_STORIES, ...ROLLBACK_STORIES];

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '200' },
    seed: { type: 'string' },
    world: { type: 'string', default: '1' },
  },
});
const seed = values.seed === undefined ? chaosSeed() : Number(values.seed);
const total = { rounds: 0, stalled: 0, findings: 0 };
for (let world = Number(values.world); total.rounds < Number(values.rounds); world++) {
  const worldSeed = seed * 1_000 + world;
  const etcdVersion = new Random(worldSeed).pick(distinctEtcdVersions());
  const { rounds, stalled, findings } = await runUndeleteDrill({
    seed: worldSeed,
    batches: BATCHES,
    rollbacks: ROLLBACKS,
    etcdVersion,
  });
  total.rounds += rounds;
  total.stalled += stalled;
  total.findings += findings.length;
  process.stdout.write(`seed ${seed}, world ${world}, etcd ${etcdVersion}: ${JSON.stringify(total)}\n`);
  for (const finding of findings) process.stdout.write(`${finding}\n`);
}
process.exitCode = total.findings === 0 ? 0 : 1;
