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
 * `--harmless` plays other rounds (harmless/plan.ts), on one host, on three hosts and on a fleet. During each act, it asks `status`,
 * `check`, the console, the webhook and the shipped alert rules, on every kind of machine. harmless/judge.ts compares their answers with
 * what etcd has acknowledged and what the bucket holds. A round also fails if a problem remains at its end. The last rounds cause real
 * faults, which must be reported in time. A round takes about ten minutes and half a core.
 *
 * With `--harmless`, the acts follow their layout: `--acts fleet:kill-watcher,add-cluster`. `--watch 60` shortens the five minutes after
 * the acts to 60 s. `--program main.js` tests the bundle of another version.
 */
import { resolve } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { Tally } from '../tally.ts';
import { chaosSeed } from '../world/chaos-env.ts';
import { ACT_NAMES, type ActName } from './acts.ts';
import { EARLIER_RELEASE } from './harmless/host-acts.ts';
import { drawRounds, parseRound } from './harmless/plan.ts';
import { runRound, WATCH_MS, type Outcome } from './run-round.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string' },
    round: { type: 'string', default: '1' },
    seed: { type: 'string' },
    parallel: { type: 'string' },
    acts: { type: 'string', multiple: true },
    harmless: { type: 'boolean', default: false },
    watch: { type: 'string', default: String(WATCH_MS / 1_000) },
    program: { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
});
if (values.program !== undefined) process.env['ETCD_OPS_TEST_PROGRAM'] = resolve(values.program);
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const count =
  values.acts?.length ?? Number(values.rounds ?? (values.harmless ? drawRounds(new Random(seed)).length : 30));
const rounds = Array.from({ length: count }, (_, index) =>
  planRound(Number(values.round) + index, values.acts?.[index]),
).values();
const tally = new Tally('admin');

function parseAct(text: string): ActName {
  const name = ACT_NAMES.find((one) => one === text);
  if (name === undefined) throw new Error(`There is no act ${text}. The acts are ${ACT_NAMES.join(', ')}.`);
  return name;
}

function planRound(
  number: number,
  chosen: string | undefined,
): { number: number; name: string; play: () => Promise<Outcome> } {
  const random = new Random(seed * 10_000 + number);
  if (values.harmless) {
    const name = chosen ?? drawHarmless(number);
    const play = parseRound(name);
    const onLine = (line: string): void => void (values.verbose && process.stderr.write(`round ${number}: ${line}\n`));
    return { number, name, play: () => play({ random, watchMs: Number(values.watch) * 1_000, onLine }) };
  }
  const acts = chosen?.split(',').map(parseAct) ?? drawActs(number, random);
  return { number, name: acts.join(), play: () => runRound(acts, random) };
}

function drawActs(number: number, random: Random): ActName[] {
  const further = Array.from({ length: random.integer(1, 2) }, () => random.pick(ACT_NAMES));
  return [ACT_NAMES[(number - 1) % ACT_NAMES.length]!, ...further];
}

function drawHarmless(number: number): string {
  const [random, names] = [new Random(seed), [] as string[]];
  while (names.length < number) names.push(...drawRounds(random));
  return names[number - 1]!;
}

async function work(): Promise<void> {
  for (const { number, name, play } of rounds) {
    const beganMs = Date.now();
    const { end, summary, findings, transcript } = await play().catch((error: unknown): Outcome => ({
      end: 'failed',
      summary: 'not played',
      findings: [inspect(error)],
      transcript: [],
    }));
    const details = [
      tally.count(name, findings),
      summary,
      ...findings.map((one) => `FOUND ${one}`),
      ...(values.verbose || end === 'failed' ? transcript : []),
    ];
    const lines = details.flatMap((text) => text.split('\n'));
    const head = `round ${number}: ${name} -> ${end} (${Math.round((Date.now() - beganMs) / 1_000)} s)`;
    process.stdout.write(`${[head, ...lines].join('\n    ')}\n`);
  }
}

process.stdout.write(`seed ${seed}\n`);
if (values.harmless && EARLIER_RELEASE === undefined) {
  process.stdout.write('No upgrades are drawn, because ETCD_OPS_TEST_EARLIER_RELEASE names no program.\n');
}
await Promise.all(Array.from({ length: Number(values.parallel ?? (values.harmless ? 3 : 5)) }, work));
tally.report(seed);
