import fc from 'fast-check';
import { expect, test } from 'vitest';
import { RevisionSpans } from './revision-spans.ts';

const span = fc.record({ first: fc.nat(20), last: fc.nat(20) });

test('a span is met exactly if it has a revision of the set, whose spans may be nested, adjacent or empty', () => {
  const property = fc.property(fc.array(span, { maxLength: 5 }), fc.nat(20), fc.nat(3), (spans, first, more) => {
    const asked = Array.from({ length: more + 1 }, (_, index) => first + index);
    const isMet = asked.some((revision) => spans.some((one) => one.first <= revision && revision <= one.last));
    expect(new RevisionSpans(spans).meets({ first, last: first + more })).toBe(isMet);
  });
  fc.assert(property, { numRuns: 1_000 });
});
