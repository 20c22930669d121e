import { parseArgs } from 'node:util';
import { etcdOpsMirror, etcdOpsMirrorFromCluster, makeMirror } from '../mirror/followers.ts';
import { runMirrorStorm } from './mirror-storm.ts';
import { chaosSeed } from './world/chaos-env.ts';

/**
 * The long form, and `etcdctl make-mirror` under the same faults. Needs `ETCD_OPS_TOOLS_DIR`:
 *
 *     node test/src/chaos/mirror-storm-main.ts --rounds 20 --seed 7 [--follower from-cluster|make-mirror]
 */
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
