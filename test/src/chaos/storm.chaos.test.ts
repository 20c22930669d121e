import { etcdVersions, findBinary, missingBinary, NATS_VERSIONS } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { PROCESS_FAULTS } from './faults/process-faults.ts';
import { SERVER_FAULTS } from './faults/server-faults.ts';
import { runStorm } from './storm.ts';
import { chaosSeed } from './world/chaos-env.ts';
import { LIGHT_LOAD } from './world/storm-load.ts';

/** The long form is `bin/chaos --rounds 1000`. */
const ROUNDS = 4;
/** The two storms share all kinds of faults between them. */
const FAULTS = [...PROCESS_FAULTS, ...SERVER_FAULTS].map(([maker]) => maker);
const TIMEOUT_MS = 600_000;
/** A fixed seed, so that only changes of the code make a difference; the long form tries new seeds. */
const seed = chaosSeed(20_261_120);

test.for([
  { etcd: etcdVersions().at(0), etcdMembers: 1, nats: NATS_VERSIONS[0], seed },
  { etcd: etcdVersions().at(-1), etcdMembers: 3, nats: NATS_VERSIONS[1] ?? NATS_VERSIONS[0], seed: seed + 1 },
] as const)(
  `${ROUNDS} rounds over $etcdMembers etcd $etcd and a nats-server $nats lose nothing (ETCD_OPS_TEST_SEED=${seed})`,
  { timeout: TIMEOUT_MS },
  async ({ etcd, etcdMembers, nats, seed: stormSeed }, context) => {
    if (etcd === undefined) return context.skip(missingBinary('etcd'));
    if (findBinary('nats-server', nats) === undefined) return context.skip(missingBinary('nats-server', nats));
    const world = { etcdVersion: etcd, etcdMembers, natsVersion: nats };
    const faults = FAULTS.filter((_, index) => index % 2 === stormSeed - seed);
    const report = await runStorm({ seed: stormSeed, rounds: ROUNDS, faults, world, ...LIGHT_LOAD });
    expect(report.rounds).toHaveLength(ROUNDS);
    // Check that the storm covered its cases: rows were compared, events came in several parts, and more than one daemon was active.
    expect(report.rounds.reduce((sum, { rows }) => sum + rows, 0)).toBeGreaterThan(1_000);
    expect(report.splitEvents).toBeGreaterThan(0);
    expect(report.writers).toBeGreaterThan(1);
  },
);
