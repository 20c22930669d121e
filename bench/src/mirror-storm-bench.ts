/**
 * Compares the target of a mirror with its source after a load with injected faults. This is the long form of `mirror.chaos.test.ts`:
 *
 *     bin/bench mirror-storm [--rounds 10] [--seed 7] [--follower etcd-ops|from-cluster|make-mirror]
 *
 * The run fails if the target of an etcd-ops mirror is wrong. The errors of `etcdctl make-mirror` are only counted.
 *
 * Each round kills the follower, both watchers, NATS and each etcd, cuts four connections, and compacts the source. `make-mirror` is
 * restarted when it exits.
 */
import { parseArgs } from 'node:util';
import { chaosSeed, etcdOpsMirror, etcdOpsMirrorFromCluster, makeMirror, runMirrorStorm } from '@etcd-ops/test';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    seed: { type: 'string' },
    follower: { type: 'string', default: 'etcd-ops' },
  },
});
const followers = new Map([
  ['etcd-ops', etcdOpsMirror],
  ['from-cluster', etcdOpsMirrorFromCluster],
  ['make-mirror', makeMirror],
]);
const follower = followers.get(values.follower);
if (follower === undefined) throw new Error(`--follower is one of ${[...followers.keys()].join(', ')}`);
const seed = values.seed === undefined ? chaosSeed() : Number(values.seed);
const report = await runMirrorStorm({
  seed,
  rounds: Number(values.rounds),
  follower,
  // Use a short timeout for make-mirror, which never catches up after it has missed a deletion.
  settleMsMax: follower === makeMirror ? 20_000 : 120_000,
});
process.stdout.write(`${values.follower}, seed ${seed}, ${values.rounds} rounds: ${JSON.stringify(report)}\n`);
const { missing, extra, values: wrongValues, leases, lost, outOfOrder, torn } = report;
// A mirror that watches the cluster cannot replay the revisions that a compaction has removed, so only its final state must be equal.
const historyErrors = follower === etcdOpsMirror ? lost + outOfOrder + torn : 0;
if (follower !== makeMirror && missing + extra + wrongValues + leases + historyErrors > 0) process.exitCode = 1;
