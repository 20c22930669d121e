import { TestRepository } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { World } from '../undelete/testing/index.ts';
import { readRollback } from './read-rollback.ts';

const PART = 'clusterroles/part';
const annotations = { 'meta.helm.sh/release-name': 'web', 'meta.helm.sh/release-namespace': 'shop' };

/** All these clusters have the same keys at the same revisions. */
function clusterWith(verb: string): World {
  const part = { metadata: { annotations }, rules: [{ verbs: [verb] }] };
  return new World('etcd', { 'secrets/shop/sh.helm.release.v1.web.v1': {}, [PART]: part });
}

test.for([
  ['this history', 2, false, false],
  ['another timeline', 1, false, true],
  ['another cluster', 2, true, true],
] as const)(
  'for a moment of %s, a part of a release with an equal revision is compared only if its value may differ',
  async ([, timeline, isOtherCluster, isCompared]) => {
    const [then, now] = [clusterWith(isCompared ? 'list' : 'get'), clusterWith('get')];
    const revision = await now.backUp();
    const { backups, cluster } = now;
    await new TestRepository(backups.directory).addFull(`${backups.directory}.db`, { timeline: 2 });
    backups.open = async () => then.etcd.moment(revision, timeline);
    const head = await cluster.head();
    if (isOtherCluster) cluster.head = async () => ({ ...head, clusterId: 'abc' });
    const request = { namespace: ['shop'], revision, timeline };
    const { live, isPinnable } = await readRollback(request, { backups, cluster, encryption: undefined });
    expect([live.has(`/registry/${PART}`), isPinnable]).toEqual([isCompared, !isOtherCluster]);
  },
);
