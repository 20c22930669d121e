import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { expect, test } from 'vitest';
import { withTerminal } from './testing/terminal.ts';
import { UrgentVolumes } from './urgent-volumes.ts';

const CLAIM = '/registry/persistentvolumeclaims/shop/data';
const VOLUME = { key: '/registry/persistentvolumes/disk', claim: CLAIM, policy: 'Delete', state: 'kept' } as const;
const PLAN: Omit<UndeleteResult, 'returns'> = { revision: 5, present: 0, leftOut: [] };
const FLAGS = { yes: false, plan: false };

test.for([
  [{}, undefined, 'y', true],
  [{}, undefined, 'n', false],
  [{ yes: true }, undefined, 'y', false],
  [{ plan: true }, undefined, 'y', false],
  [{}, 'StatefulSet db', 'y', false],
  [{ orphans: true }, 'StatefulSet db', 'y', true],
] as const)('with %j, the lost owner %s and the answer %s, a deletion is cancelled: %s', async (row) => {
  const [flags, lostOwner, answer, isCancelled] = row;
  using _terminal = withTerminal([answer]);
  const pendingDeletions = [{ key: CLAIM, action: 'leave' as const, ...(lostOwner && { lostOwner }) }];
  expect(await new UrgentVolumes({ ...FLAGS, ...flags }).askToCancel({ ...PLAN, pendingDeletions })).toBe(isCancelled);
});

test.for([
  [false, true, false],
  [true, false, false],
  [true, true, true],
] as const)('with --cancel-deletion %s and a namespace that is going %s, keeping cancels: %s', async (row) => {
  const [cancelDeletion, isGoing, cancels] = row;
  using _terminal = withTerminal();
  const urgent = new UrgentVolumes({ ...FLAGS, yes: true, cancelDeletion });
  const allowed = await urgent.askToKeep({ ...PLAN, ...(isGoing && { terminating: ['shop'] }) });
  expect(allowed).toEqual({ allowOtherCluster: false, cancelDeletion: cancels });
});

test('a volume that was kept too late stays doubtful in the report, whatever later plans say', () => {
  using _terminal = withTerminal();
  const urgent = new UrgentVolumes(FLAGS);
  urgent.onKept({ ...PLAN, volumes: [{ ...VOLUME, wasReleased: true }] });
  for (const later of [{}, { volumes: [VOLUME] }]) {
    expect(urgent.complete(later)).toEqual({ volumes: [{ ...VOLUME, wasReleased: true }] });
  }
});
