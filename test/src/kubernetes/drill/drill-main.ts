import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/test-kit';
import { chaosSeed } from '../../chaos/world/chaos-env.ts';
import { ACCIDENTS, type AccidentName } from './accidents.ts';
import { DrillWorld, type WorldOptions } from './drill-world.ts';
import { missingForDrill, runRound, type Round } from './drill.ts';
import { ROLLBACK_SCOPES, runRollbackRound, type RollbackRound } from './rollback-round.ts';
import { runVolumeRound, VOLUME_ACCIDENTS } from './volume-round.ts';

/** The long form: `bin/chaos kubernetes --rounds 60 --seed 7`. In each world every accident and every scope of a rollback happens once; `--world` starts with that world. */
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '60' },
    seed: { type: 'string' },
    world: { type: 'string', default: '1' },
    'rollbacks-only': { type: 'boolean', default: false },
    'volumes-only': { type: 'boolean', default: false },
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
  const drawn = (Object.keys(ACCIDENTS) as AccidentName[]).map((accident) => ({ accident, place: random.fraction() }));
  // A rotation cannot rewrite the API server's own tables, which a wildcard encrypts, too.
  const rotates = encrypted.length > 0 && !encrypted.includes('*.*');
  return drawn
    .toSorted((left, right) => left.place - right.place)
    .map(({ accident }) => ({
      seed: random.integer(1, 999_999),
      accident,
      rotation: rotates ? random.pick(['none', 'none', 'none', 'new-name', 'same-name'] as const) : 'none',
      keys: encrypted.length === 0 || kms ? 'none' : random.pick(['none', 'none', 'old', 'both', 'both'] as const),
    }));
}

const missing = missingForDrill();
if (missing !== undefined) throw new Error(missing);
let [done, failed] = [0, 0];
for (let index = Number(values.world); done < rounds; index++) {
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
  const disks = isReadable ? VOLUME_ACCIDENTS.map((volumes) => ({ seed: random.integer(1, 999_999), volumes })) : [];
  const others = [...(values['rollbacks-only'] ? [] : accidents), ...(isReadable ? rollbacks : [])];
  const planned = [...(values['volumes-only'] ? [] : others), ...(values['rollbacks-only'] ? [] : disks)].slice(
    0,
    rounds - done,
  );
  if (planned.length === 0) continue;
  process.stdout.write(`seed ${seed}, world ${index}: ${JSON.stringify(options)}\n`);
  await using world = await DrillWorld.start(options, random);
  for (const round of planned) {
    const { faults, ...facts } =
      'volumes' in round
        ? { faults: await runVolumeRound(world, round) }
        : 'scope' in round
          ? { faults: await runRollbackRound(world, round) }
          : await runRound(world, round);
    process.stdout.write(`  round ${++done}: ${JSON.stringify({ ...round, ...facts })}\n`);
    if (faults.length === 0) continue;
    process.stdout.write(faults.map((fault) => `  FAULT ${fault}\n`).join(''));
    failed++;
    // What a fault left behind would spoil the next rounds.
    break;
  }
}
process.stdout.write(`${done - failed} of ${done} rounds of seed ${seed} held\n`);
process.exitCode = failed === 0 ? 0 : 1;
