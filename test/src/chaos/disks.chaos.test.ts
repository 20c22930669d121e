import { etcdVersions, missingBinary } from '@etcd-ops/test-kit';
import { test } from 'vitest';
import { describeRound, type Round } from './disks/draw-round.ts';
import { runRound } from './disks/run-round.ts';

const versions = etcdVersions({ withBuilt: true });
const [oldest = '', newest = ''] = [versions.at(0), versions.at(-1)];

/** One round for each command. `bin/chaos disks` draws rounds at random. */
const ROUNDS: readonly Round[] = [
  {
    seed: 1,
    version: oldest,
    history: 'new',
    hasBackup: false,
    members: [{ database: 'deleted', log: 'none', snapshots: 'all garbled' }],
    command: 'ensure',
  },
  {
    seed: 2,
    version: newest,
    history: 'restored',
    hasBackup: true,
    members: [{ database: 'emptied', log: 'none', snapshots: 'none' }],
    command: 'recover quorum',
  },
];

test.for(ROUNDS.map((round) => [describeRound(round), round] as const))(
  'the printed advice brings back every write: %s',
  async ([, round], { skip, expect }) => {
    if (versions.length === 0) skip(missingBinary('etcd'));
    const { end, findings, transcript } = await runRound(round);
    expect({ end, findings }, transcript.join('\n')).toEqual({ end: 'all', findings: [] });
  },
);
