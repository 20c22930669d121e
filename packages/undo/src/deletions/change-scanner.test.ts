import { compressed } from '@etcd-ops/kubernetes/testing';
import { expect, test } from 'vitest';
import { bytesOf } from '../undelete/testing/plan-against.ts';
import { ownedBy } from '../undelete/testing/saved-objects.ts';
import { writeOf } from './change-scanner.ts';

test.for([
  [{ metadata: ownedBy('ReplicaSet', 'replicasets/shop/web') }, { hasController: true }],
  [{ status: { phase: 'Succeeded' } }, { isDisposable: true }],
] as const)('compression does not hide that the deletion of a pod is routine: %j', ([fields, lifecycle]) => {
  const value = compressed(bytesOf('pods/shop/web', { kind: 'Pod', ...fields }));
  expect(writeOf({ createRevision: 2, lease: 0n, value })).toMatchObject({ lifecycle });
});
