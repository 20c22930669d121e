import { etcdVersions, missingBinary } from '@etcd-ops/test-kit';
import { afterAll, test } from 'vitest';
import { describeRound, type Round } from './drill/draw-round.ts';
import { FirstData } from './drill/first-data.ts';
import { runRound } from './drill/run-round.ts';

const TIMEOUT_MS = 900_000;
const versions = etcdVersions({ withBuilt: true });
const [oldest = '', newest = ''] = [versions.at(0), versions.at(-1)];
const usual = { leader: 'm1', isDropping: false, repairsHosts: false };

/** One round for each way out. `bin/chaos clusters` draws rounds at random. */
const ROUNDS: readonly Round[] = [
  {
    ...usual,
    version: oldest,
    size: 5,
    faults: [
      { kind: 'damaged', members: ['m1'] },
      { kind: 'wiped', members: ['m5'] },
    ],
  },
  { ...usual, version: newest, size: 3, faults: [{ kind: 'wiped', members: ['m1', 'm2'] }] },
  {
    ...usual,
    version: newest,
    size: 3,
    faults: [
      { kind: 'full', members: [] },
      { kind: 'balancer', members: [] },
    ],
  },
  {
    ...usual,
    version: oldest,
    size: 3,
    faults: [
      { kind: 'isolated', members: ['m1'] },
      { kind: 'expired', members: ['m2'] },
    ],
  },
  { ...usual, version: newest, size: 3, faults: [{ kind: 'forced', members: ['m1'] }] },
  { ...usual, version: newest, size: 1, faults: [{ kind: 'alarm', members: [] }] },
];

const data = new FirstData();
afterAll(async () => await data[Symbol.asyncDispose]());

test.concurrent.for(ROUNDS.map((round) => [describeRound(round), round] as const))(
  'the printed advice leads out: %s',
  { timeout: TIMEOUT_MS },
  async ([, round], { skip, expect }) => {
    if (versions.length === 0) skip(missingBinary('etcd'));
    const { end, findings, steps, transcript } = await runRound(round, data);
    expect({ end, findings }, transcript.join('\n')).toEqual({ end: 'healthy', findings: [] });
    expect(steps.length).toBeGreaterThan(0);
  },
);
