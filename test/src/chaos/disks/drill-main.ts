import { parseArgs } from 'node:util';
import { etcdVersions } from '@etcd-ops/test-kit';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { describeRound, drawRound } from './draw-round.ts';
import { runRound } from './run-round.ts';

/** The long form: `bin/chaos disks --rounds 200 --seed 7`. `--round 12 --rounds 1` repeats one round, and `--verbose` prints its commands. */
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '200' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
    etcd: { type: 'string' },
    parallel: { type: 'string', default: '2' },
    verbose: { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const versions = values.etcd === undefined ? etcdVersions({ withBuilt: true }) : [values.etcd];
const numbers = Array.from({ length: Number(values.rounds) }, (_, index) => Number(values.round) + index).values();
const ends = { all: 0, some: 0, nothing: 0, failed: 0 };
const tally = new Tally('disks');

async function work(): Promise<void> {
  for (const number of numbers) {
    const round = drawRound(seed * 10_000 + number, versions);
    const { end, findings, transcript } = await runRound(round);
    ends[end]++;
    tally.count(describeRound(round), end === 'failed' && findings.length === 0 ? [end] : findings);
    const details = [
      ...findings.map((one) => `FOUND ${one}`),
      ...(values.verbose || end === 'failed' ? transcript : []),
    ];
    const lines = details.flatMap((text) => text.split('\n'));
    process.stdout.write(`${[`round ${number}: ${describeRound(round)} -> ${end}`, ...lines].join('\n    ')}\n`);
  }
}

process.stdout.write(`seed ${seed}, etcd ${versions.join(', ')}\n`);
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
process.stdout.write(`seed ${seed}: ${JSON.stringify(ends)}\n`);
tally.report(seed);
