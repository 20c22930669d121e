import { expect, test } from 'vitest';
import { hasVolumeWork, keepVolumes, type VolumeReport } from './keep-volumes.ts';
import type { VolumeAccess } from './volume-access.ts';

/** The state of the one object of the cluster. `contended`: each write of it meets a conflict. */
type Found = 'erasing' | 'retained' | 'gone' | 'unreadable' | 'contended';

function clusterWith(found: Found) {
  const writes: string[] = [];
  const write = async (what: string): Promise<boolean> => found !== 'contended' && writes.push(what) > 0;
  const access: VolumeAccess = async () => {
    if (found === 'gone' || found === 'unreadable') return found === 'gone' ? undefined : found;
    const metadata = found === 'retained' ? {} : { deletionTimestamp: '2026-11-20T06:00:00Z' };
    return {
      object: { metadata, spec: { persistentVolumeReclaimPolicy: found === 'retained' ? 'Retain' : 'Delete' } },
      setPolicies: ({ policy }) => write(policy),
      cancelDeletion: ({ orphans }) => write(orphans ? 'orphan' : 'cancel'),
    };
  };
  return { writes, access };
}

test.for<[planned: string, Found, outcome: string]>([
  ['endangered', 'erasing', 'kept Retain'],
  ['endangered', 'retained', 'kept'],
  ['endangered', 'gone', 'lost'],
  ['endangered', 'unreadable', 'endangered'],
  ['endangered', 'contended', 'endangered'],
  ['lost', 'erasing', 'lost'],
])('a volume that was %s and is %s is reported as kept only if it is: %s', async ([state, found, outcome]) => {
  const { writes, access } = clusterWith(found);
  const report = { volumes: [{ key: '/registry/persistentvolumes/disk', state }] } as VolumeReport;
  const { volumes } = await keepVolumes(report, {}, { access });
  expect([volumes![0]!.state, ...writes].join(' ')).toBe(outcome);
});

test.for<[request: object, lostOwner: string | undefined, Found, outcome: string]>([
  [{}, undefined, 'erasing', 'await'],
  [{ orphans: true }, 'pod', 'erasing', 'await'],
  [{ cancelDeletion: true }, 'pod', 'erasing', 'await'],
  [{ cancelDeletion: true }, undefined, 'erasing', 'cancelled cancel'],
  [{ cancelDeletion: true, orphans: true }, undefined, 'erasing', 'cancelled cancel'],
  [{ cancelDeletion: true, orphans: true }, 'pod', 'erasing', 'cancelled orphan'],
  [{ cancelDeletion: true }, undefined, 'retained', 'cancelled'],
  [{ cancelDeletion: true }, undefined, 'gone', 'missed'],
  [{ cancelDeletion: true }, undefined, 'unreadable', 'missed'],
  [{ cancelDeletion: true }, undefined, 'contended', 'missed'],
])(
  'with %j, the deletion of a claim whose lost owner is %s, and that is %s: %s',
  async ([request, lostOwner, found, outcome]) => {
    const { writes, access } = clusterWith(found);
    const pending = { key: '/registry/persistentvolumeclaims/shop/data', action: 'await', lostOwner };
    const { pendingDeletions } = await keepVolumes({ pendingDeletions: [pending] } as VolumeReport, request, {
      access,
    });
    expect([pendingDeletions![0]!.action, ...writes].join(' ')).toBe(outcome);
  },
);

test('a deletion that is only awaited is no work', () => {
  const isWork = (...actions: string[]): boolean =>
    hasVolumeWork({ pendingDeletions: actions.map((action) => ({ action })) } as VolumeReport);
  expect([isWork(), isWork('await'), isWork('await', 'cancel')]).toEqual([false, false, true]);
});
