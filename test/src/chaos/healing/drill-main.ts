/**
 * The drill of outages: `bin/chaos healing --rounds 40 --seed 7`. `--round 12 --rounds 1 --verbose` repeats one round with its logs.
 *
 * Each round starts a daemon, a fleet, or a fleet on three NATS nodes (`--layout daemon`, `fleet` or `three-nodes`), on the oldest or the
 * newest nats-server. There are two etcds and two stores, and faults affect one etcd and one store. Six clusters (`--clusters`) use both
 * the affected etcd and the affected store, and three more use the other combinations. In an odd round, that store, that etcd or both fail
 * for two minutes, along with one of the three NATS nodes. In an even round, two to four short faults of any kind overlap. The daily full
 * snapshot and test restore are due during the faults.
 *
 * The first invariant is healing. After the faults nothing is touched, except that a supervisor starts processes that have exited. Within
 * two minutes:
 *
 * - the stores and an off-site copy can restore every revision of every cluster, and have the daily full snapshots;
 * - the daily test restore and retention have run;
 * - `status` shows no problem.
 *
 * Finally, a restore must have the same hash as etcd. Only one case may need an operator: restarting a fleet's NATS after its disk was
 * full. If `status` asks for that restart, the drill performs it, and the two minutes begin again. The round is counted separately, not as
 * passed.
 *
 * The second invariant is isolation: clusters that no fault touches stay within the budget, and raise no alert (isolation.ts). The budget is
 * in real time, so give each round of `--parallel` a core.
 *
 * The oracle tests each heartbeat, and the last `status`, by a restore (../oracle/oracle.ts).
 */
import { parseArgs } from 'node:util';
import { oldestAndNewestNats } from '@etcd-ops/test-kit';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { describeRound, drawRound, LAYOUTS } from './draw-round.ts';
import { runRound } from './run-round.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '40' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
    parallel: { type: 'string', default: '2' },
    layout: { type: 'string' },
    clusters: { type: 'string', default: '6' },
    /** Set by `bin/chaos` where it can make a mount namespace. */
    mounts: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const numbers = Array.from({ length: Number(values.rounds) }, (_, index) => Number(values.round) + index).values();
const layout = LAYOUTS.find((one) => one === values.layout);
if (layout !== values.layout) throw new Error(`--layout takes ${LAYOUTS.join(', ')}`);
const clusters = Number(values.clusters);
if (!(clusters >= 1)) throw new Error('--clusters takes a number from 1');
const tally = new Tally('healing');

async function play(number: number): Promise<string[]> {
  const round = drawRound(seed, number, {
    layout,
    clusters,
    natsVersions: oldestAndNewestNats(),
    hasDisks: values.mounts,
  });
  const name = `round ${number}: ${describeRound(round)}`;
  try {
    const { end, seconds, findings, restarted, waits = '', claims, log } = await runRound(round);
    return [
      `${name} -> ${[...restarted.map((one) => `${one} exited`), end].join(' -> ')} after ${seconds} s`,
      tally.count(name, findings, { neededPerson: end === 'person' }),
      ...(waits === '' ? [] : [`untouched: ${waits}`]),
      ...(claims === undefined ? [] : [claims]),
      ...findings.map((finding) => `FOUND ${finding}`),
      ...(values.verbose || end === 'failed' ? log.trim().split('\n') : []),
    ];
  } catch (error) {
    tally.count(name, [String(error)]);
    return [`${name} -> broke off: ${error instanceof Error ? error.stack : String(error)}`];
  }
}

async function work(): Promise<void> {
  for (const number of numbers) process.stdout.write(`${(await play(number)).join('\n    ')}\n`);
}

process.stdout.write(`seed ${seed}${values.mounts ? '' : '; no full disks, because those need the right to mount'}\n`);
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
tally.report(seed);
