import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { planTransaction, sizeOf, type Position } from './plan-transaction.ts';
import type { SourceChange, SourceRevision } from './source-revision.ts';

const LIMITS = { changes: 5, bytes: 400 };

/** Revisions from 1 on: some without mirrored keys, some above the limits, with few different keys. */
const history = fc
  .array(
    fc.uniqueArray(
      fc.record({ key: fc.integer({ min: 0, max: 20 }), bytes: fc.option(fc.integer({ min: 0, max: 150 })) }),
      { selector: ({ key }) => key, maxLength: 12 },
    ),
    { maxLength: 30 },
  )
  .map((revisions) =>
    revisions.map((rows, index): SourceRevision => {
      const changes = rows.map(({ key, bytes }, at): SourceChange => {
        const value = bytes === null ? undefined : Buffer.alloc(bytes, index);
        // Other rows of the revision lie outside of the mirrored range.
        return { sub: at * 3 + 1, key: Buffer.from(`k${key}`), value, lease: 0n };
      });
      return { revision: index + 1, changes, observedMs: index + 1 };
    }),
  );

type State = Map<string, string>;

function apply(state: State, changes: readonly SourceChange[]): void {
  for (const { key, value } of changes) {
    if (value === undefined) state.delete(key.toString());
    else state.set(key.toString(), value.toString('latin1'));
  }
}

function stateAt(revisions: readonly SourceRevision[], revision: number): State {
  const state: State = new Map();
  for (const one of revisions) if (one.revision <= revision) apply(state, one.changes);
  return state;
}

const sorted = (state: State): [string, string][] => [...state].toSorted(([left], [right]) => (left < right ? -1 : 1));

describe('planTransaction', () => {
  test('gives whole revisions in order, within the limits, from any position on', () => {
    fc.assert(
      fc.property(history, fc.infiniteStream(fc.boolean()), (revisions, restarts) => {
        const state: State = new Map();
        let position: Position = { revision: 0, part: 0 };
        let queue = [...revisions];
        for (;;) {
          const plan = planTransaction(queue, position, LIMITS);
          if (plan === undefined) break;
          const { changes } = plan;
          expect(new Set(changes.map(({ key }) => key.toString())).size).toBe(changes.length);
          expect(changes.length).toBeLessThanOrEqual(LIMITS.changes);
          const bytes = changes.reduce((sum, change) => sum + sizeOf(change), 0);
          if (changes.length > 1) expect(bytes).toBeLessThanOrEqual(LIMITS.bytes);
          apply(state, changes);
          position = plan.position;
          // Only a revision above the limits is ever seen in part.
          if (position.part === 0) expect(sorted(state)).toEqual(sorted(stateAt(revisions, position.revision)));
          else {
            const size = revisions[position.revision]!.changes;
            const isLarge =
              size.length > LIMITS.changes || size.reduce((sum, one) => sum + sizeOf(one), 0) > LIMITS.bytes;
            expect(isLarge).toBe(true);
          }
          // A new process reads again from an earlier point.
          const isRestarted = restarts.next().value;
          queue = isRestarted ? [...revisions] : queue.slice(plan.taken);
        }
        expect(position).toEqual({ revision: revisions.length, part: 0 });
        expect(sorted(state)).toEqual(sorted(stateAt(revisions, Infinity)));
      }),
      { seed: 21, numRuns: 500 },
    );
  });

  test('keeps every version of a key', () => {
    const put = (revision: number, key: string): SourceRevision => ({
      revision,
      observedMs: revision,
      changes: [{ sub: 0, key: Buffer.from(key), value: Buffer.from(`${revision}`), lease: 0n }],
    });
    const plan = planTransaction([put(1, 'a'), put(2, 'b'), put(3, 'a')], { revision: 0, part: 0 }, LIMITS);
    expect(plan).toMatchObject({ taken: 2, position: { revision: 2, part: 0 }, observedMs: 2 });
  });

  test('reads only a few changes of a large revision for each of its parts', () => {
    const all = Array.from({ length: 10_000 }, (_, sub): SourceChange => {
      return { sub, key: Buffer.from(`k${sub}`), value: undefined, lease: 0n };
    });
    const read = new Set<string | symbol>();
    const changes = new Proxy(all, { get: (_, name): unknown => read.add(name) && Reflect.get(all, name) });
    const plan = planTransaction([{ revision: 2, observedMs: 1, changes }], { revision: 1, part: 7_000 }, LIMITS);
    expect(plan).toMatchObject({ changes: all.slice(7_000, 7_005), position: { revision: 1, part: 7_005 } });
    expect(read.size).toBeLessThan(50);
  });
});
