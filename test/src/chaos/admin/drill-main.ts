/**
 * The drill of administrator actions: `bin/chaos admin --rounds 30 --seed 7`. `--round 12 --rounds 1 --verbose` repeats one round with
 * its logs, and `--acts clone-host,reboot-slowly` runs a round with the given actions. `--acts` may be repeated.
 *
 * Each round sets up a host with `init`, and does two or three things to it (acts.ts): objects are deleted, the host is cloned or reverted
 * to an older disk, the recovery key is changed, or `init` runs again. Then it only watches, for five minutes.
 *
 * etcd-ops may either repair the damage or raise an alarm. A round fails if a test restore (../oracle/oracle.ts) contradicts a heartbeat or
 * `status`, if the heartbeat stops although `status` reports no problem, or if a clone takes over the backups from the production host.
 * Rounds mostly wait, so about five can run on one core.
 *
 * `--harmless` picks the actions from harmless-acts.ts instead. A round then also fails if an operator is paged, if a shipped alert rule
 * fires, or if the final `status` reports any problem except backups that are dated in the future.
 */
import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { ACT_NAMES, type ActName } from './acts.ts';
import { EARLIER_RELEASE, HARMLESS_ACTS } from './harmless-acts.ts';
import { runRound } from './run-round.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '30' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
    parallel: { type: 'string', default: '5' },
    acts: { type: 'string', multiple: true },
    harmless: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const chosen = values.acts?.map((list) => list.split(',').map(parseAct));
const indexes = Array.from({ length: chosen?.length ?? Number(values.rounds) }).keys();
const tally = new Tally('admin');

function parseAct(text: string): ActName {
  const name = ACT_NAMES.find((one) => one === text);
  if (name === undefined) throw new Error(`There is no act ${text}. The acts are ${ACT_NAMES.join(', ')}.`);
  return name;
}

function drawActs(number: number, random: Random): ActName[] {
  const names = ACT_NAMES.filter(
    (name) => name in HARMLESS_ACTS === values.harmless && (name !== 'upgrade' || EARLIER_RELEASE !== undefined),
  );
  const further = Array.from({ length: random.integer(1, 2) }, () => random.pick(names));
  return [names[(number - 1) % names.length]!, ...further];
}

async function work(): Promise<void> {
  for (const index of indexes) {
    const number = Number(values.round) + index;
    const random = new Random(seed * 10_000 + number);
    const acts = chosen?.[index] ?? drawActs(number, random);
    const { end, summary, findings, transcript } = await runRound(acts, random);
    const details = [
      tally.count(acts.join(), findings),
      summary,
      ...findings.map((one) => `FOUND ${one}`),
      ...(values.verbose || end === 'failed' ? transcript : []),
    ];
    const lines = details.flatMap((text) => text.split('\n'));
    process.stdout.write(`${[`round ${number}: ${acts.join()} -> ${end}`, ...lines].join('\n    ')}\n`);
  }
}

process.stdout.write(`seed ${seed}\n`);
if (values.harmless && EARLIER_RELEASE === undefined) {
  process.stdout.write('No upgrades are drawn, because ETCD_OPS_TEST_EARLIER_RELEASE names no program.\n');
}
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
tally.report(seed);
