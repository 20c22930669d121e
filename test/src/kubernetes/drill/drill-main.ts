import { inspect, parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { Tally } from '../../chaos/tally.ts';
import { chaosSeed } from '../../chaos/world/chaos-env.ts';
import { ACCIDENTS, type AccidentName } from './accidents.ts';
import { APPLICATION_ACCIDENTS, type ApplicationAccident } from './application-accidents.ts';
import { clusterOfRealNode, clusterOfWorld } from './application-cluster.ts';
import { runApplicationRound, type ApplicationRound } from './application-round.ts';
import { DrillWorld, type WorldOptions } from './drill-world.ts';
import { missingForDrill, runRound, type Round } from './drill.ts';
import { ROLLBACK_SCOPES, runRollbackRound, type RollbackRound } from './rollback-round.ts';

/** The long form: `bin/chaos kubernetes --rounds 60 --seed 7`. In each world every accident and every scope of a rollback happens once; `--world` starts with that world. */
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '60' },
    seed: { type: 'string' },
    world: { type: 'string', default: '1' },
    'rollbacks-only': { type: 'boolean', default: false },
    'applications-only': { type: 'boolean', default: false },
    application: { type: 'string', multiple: true },
    'real-node': { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds);
const seed = values.seed === undefined ? chaosSeed() : Number(values.seed);

function worldOf(random: Random): WorldOptions {
  const encrypted = random.pick([
    [],
    ['secrets'],
    ['secrets'],
    ['secrets', 'configmaps', 'widgets.drill.example'],
    ['*.*'],
  ]);
  return {
    encrypted,
    cbor: random.fraction() < 0.3,
    registryPrefix: random.pick(['/registry', '/registry', '/k8s/prod']),
    kms: encrypted.length > 0 && random.fraction() < 0.3,
  };
}

function roundsOf({ encrypted, kms = false }: WorldOptions, random: Random): Round[] {
  const drawn = (Object.keys(ACCIDENTS) as AccidentName[]).map((accident) => ({
    accident,
    clusterFlags: random.fraction(),
  }));
  // A rotation cannot rewrite the API server's own tables, which a wildcard encrypts, too.
  const rotates = encrypted.length > 0 && !encrypted.includes('*.*');
  return drawn
    .toSorted((left, right) => left.clusterFlags - right.clusterFlags)
    .map(({ accident }) => ({
      seed: random.integer(1, 999_999),
      accident,
      rotation: rotates ? random.pick(['none', 'none', 'none', 'new-name', 'same-name'] as const) : 'none',
      keys: encrypted.length === 0 || kms ? 'none' : random.pick(['none', 'none', 'old', 'both', 'both'] as const),
    }));
}

function applicationRounds(random: Random): ApplicationRound[] {
  const names = (values.application ?? Object.keys(APPLICATION_ACCIDENTS)) as ApplicationAccident[];
  return names.map((application) => ({ seed: random.integer(1, 999_999), application }));
}

const tally = new Tally('kubernetes');
let done = 0;
const isOver = (): boolean => done >= rounds;

/** Ends at the first unexpected fault, because what that left behind would spoil the next rounds. */
async function play<One extends object>(
  planned: readonly One[],
  run: (round: One) => Promise<{ faults: string[]; output?: string }>,
): Promise<void> {
  for (const round of planned.slice(0, rounds - done)) {
    const {
      faults,
      output = '',
      ...facts
    } = await run(round).catch((error: unknown) => ({ faults: [inspect(error)], output: '' }));
    const description = JSON.stringify({ ...round, ...facts });
    const verdict = tally.count(description, faults);
    process.stdout.write(`  round ${++done}: ${description} -> ${verdict}\n`);
    if (faults.length > 0) process.stdout.write(`${faults.map((fault) => `  FAULT ${fault}\n`).join('')}${output}\n`);
    if (verdict === 'failed') return;
  }
}

async function playWorld(index: number): Promise<void> {
  const random = new Random(seed * 1_000 + index);
  const options = worldOf(random);
  const accidents = roundsOf(options, random);
  const rollbacks = ROLLBACK_SCOPES.map((scope): RollbackRound => ({
    seed: random.integer(1, 999_999),
    scope,
    isKilled: random.fraction() < 0.5,
  })).toReversed();
  // A rollback leaves out most kinds that it cannot read, and the judge wants all of them back.
  const isReadable = options.kms !== true || options.encrypted.every((resource) => resource === 'secrets');
  const onlyApplications = values['applications-only'] || values.application !== undefined;
  const planned = [
    ...(values['rollbacks-only'] || onlyApplications ? [] : accidents),
    ...(isReadable && !onlyApplications ? rollbacks : []),
  ];
  // Helm keeps its records in Secrets.
  const applications = options.kms === true || values['rollbacks-only'] ? [] : applicationRounds(random);
  // Applications get a cluster of their own, whose alarms of the hour are not used up.
  for (const series of [planned, applications]) {
    if (series.length === 0 || isOver()) continue;
    process.stdout.write(`seed ${seed}, world ${index}: ${JSON.stringify(options)}\n`);
    await using world = await DrillWorld.start(options, random);
    await play<(typeof series)[number]>(series, async (round) => {
      if ('application' in round) return await runApplicationRound(clusterOfWorld(world), round);
      return 'scope' in round ? { faults: await runRollbackRound(world, round) } : await runRound(world, round);
    });
  }
}

async function playRealNode(index: number): Promise<void> {
  process.stdout.write(`seed ${seed}, world ${index}: the real node\n`);
  await using cluster = await clusterOfRealNode();
  const planned = applicationRounds(new Random(seed * 1_000 + index));
  await play(planned, (round) => runApplicationRound(cluster, round));
}

const missing = values['real-node'] ? undefined : missingForDrill();
if (missing !== undefined) throw new Error(missing);
for (let index = Number(values.world); !isOver(); index++) {
  await (values['real-node'] ? playRealNode : playWorld)(index);
}
tally.report(seed);
