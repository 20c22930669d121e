import { Random } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { chaosSeed } from '../../chaos/world/chaos-env.ts';
import { DrillWorld } from './drill-world.ts';
import { missingForDrill, runRound, type Round } from './drill.ts';

/** A fixed seed, so that only changes of the code make a difference; `bin/chaos kubernetes` tries new seeds, worlds and accidents. */
const seed = chaosSeed(7);
const ROUNDS: readonly Round[] = [
  { seed, accident: 'definition', rotation: 'none', keys: 'old' },
  { seed: seed + 1, accident: 'recreated', rotation: 'none', keys: 'old' },
  { seed: seed + 2, accident: 'namespace', rotation: 'new-name', keys: 'both' },
];

test(
  `undelete undoes accidents under real controllers (ETCD_OPS_TEST_SEED=${seed})`,
  { timeout: 900_000 },
  async (context) => {
    const missing = missingForDrill();
    if (missing !== undefined) context.skip(missing);
    const options = { encrypted: ['secrets'], cbor: true, registryPrefix: '/registry' };
    await using world = await DrillWorld.start(options, new Random(seed));
    for (const round of ROUNDS) {
      const { faults, removed, output } = await runRound(world, round);
      expect(faults, `${JSON.stringify(round)} ${output}`).toEqual([]);
      expect(removed).toBeGreaterThan(0);
    }
  },
);
