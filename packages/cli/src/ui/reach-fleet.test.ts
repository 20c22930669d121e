import { expect, test } from 'vitest';
import { repositoryFlags } from '../options/repository-options.ts';
import { meantCluster } from './reach-fleet.ts';

test('the flags for etcd belong to the named cluster, or to the only one unless another was named', () => {
  const unnamed = String(repositoryFlags.clusterName.defaultValue);
  expect(meantCluster(['lab', 'prod'], 'prod')).toBe('prod');
  expect(meantCluster(['prod'], unnamed)).toBe('prod');
  expect(meantCluster(['lab', 'prod'], unnamed)).toBeUndefined();
  expect(meantCluster(['prod'], 'lab')).toBeUndefined();
});
