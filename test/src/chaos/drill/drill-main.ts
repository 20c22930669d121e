import { parseArgs } from 'node:util';
import { etcdVersions } from '@etcd-ops/test-kit';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { describeRound, drawLostQuorum, drawMistake, drawRound } from './draw-round.ts';
import { FirstData } from './first-data.ts';
import { runRound } from './run-round.ts';

/** The long form: `bin/chaos clusters --rounds 200 --seed 7`. `--round 12 --rounds 1` repeats one round, `--verbose` prints its commands. */
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '200' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
    etcd: { type: 'string' },
    parallel: { type: 'string', default: '4' },
    'lost-quorum': { type: 'boolean', default: false },
    'by-hand': { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const versions = values.etcd === undefined ? etcdVersions({ withBuilt: true }) : [values.etcd];
const numbers = Array.from({ length: Number(values.rounds) }, (_, index) => Number(values.round) + index).values();
const draw = values['lost-quorum'] ? drawLostQuorum : values['by-hand'] ? drawMistake : drawRound;
const ends = { healthy: 0, person: 0, failed: 0 };
const tally = new Tally('clusters');

await using data = new FirstData();

async function work(): Promise<void> {
  for (const number of numbers) {
    const round = draw(seed * 10_000 + number, versions);
    const begunMs = performance.now();
    const { end, findings, steps, transcript } = await runRound(round, data);
    ends[end]++;
    tally.count(describeRound(round), end === 'failed' && findings.length === 0 ? [end] : findings);
    const seconds = Math.round((performance.now() - begunMs) / 1_000);
    const details = [
      ...findings.map((finding) => `FOUND ${finding}`),
      ...(values.verbose || end === 'failed' ? transcript : []),
    ];
    const lines = details.flatMap((text) => text.split('\n')).filter((line) => line !== '');
    const headline = `round ${number}: ${describeRound(round)} -> ${[...steps, end].join(' -> ')} (${seconds} s)`;
    process.stdout.write(`${[headline, ...lines].join('\n    ')}\n`);
  }
}

process.stdout.write(`seed ${seed}, etcd ${versions.join(', ')}\n`);
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
process.stdout.write(`seed ${seed}: ${JSON.stringify(ends)}\n`);
tally.report(seed);
