import { expect, test } from 'vitest';
import type { KeyVersion, Moment } from '../moments/moment.ts';
import { openBeforeDeletion, type PastPoint } from './open-before-deletion.ts';
import type { SelectedPast } from './past-selection.ts';

const SHOP: SelectedPast = {
  by: 'objects',
  prefixes: [],
  namespaces: ['shop'],
  kinds: undefined,
  registryPrefixes: ['/registry'],
  ranges: [],
  isSelected: () => true,
};

/** A moment that has only the versions of the namespace, newest first, each being deleted or not. */
function momentOf(revision: number, compactRevision: number, versions: readonly [number, boolean][]): Moment {
  const put = (isGoing: boolean): KeyVersion['put'] => {
    const metadata = { name: 'shop', ...(isGoing ? { deletionTimestamp: '2026-11-20T06:00:00Z' } : {}) };
    const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
    return { key: Buffer.from('k'), value, createRevision: 2, modRevision: revision, version: 1, lease: 0n };
  };
  const moment = {
    facts: { source: 'test', revision, compactRevision, timeline: 3, leasesUnknown: [], warnings: [] },
    versions: async function* () {
      for (const [at, isGoing] of versions) if (at <= revision) yield { revision: at, sub: 0, put: put(isGoing) };
    },
    at: (other: number) => momentOf(other, compactRevision, versions),
    [Symbol.asyncDispose]: () => Promise.reject(new Error('The caller closes it: another read may share it')),
  };
  return moment as unknown as Moment;
}

test('goes back to before the deletion of a namespace began, and leaves closing to the caller', async () => {
  const asked: PastPoint[] = [];
  const moments = [
    momentOf(40, 30, [
      [40, true],
      [30, true],
    ]),
    momentOf(29, 10, [
      [25, true],
      [20, false],
    ]),
  ];
  const open = (point: PastPoint): Promise<Moment> => {
    asked.push(point);
    return Promise.resolve(moments[asked.length - 1]!);
  };
  expect((await openBeforeDeletion(SHOP, open)).facts.revision).toBe(24);
  expect(asked).toEqual([{ beforeDelete: '/registry/namespaces/shop' }, { revision: 29, timeline: 3 }]);
});
