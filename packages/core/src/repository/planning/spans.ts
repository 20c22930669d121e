import { firstIndex } from '../../base/first-index.ts';

/** The revisions from `from` to `to` inclusive, within one timeline. */
export interface Span {
  timeline: number;
  from: number;
  to: number;
}

/** Returns the same revisions as ascending spans that neither touch nor overlap. */
function unite(spans: readonly Span[]): Span[] {
  const united: Span[] = [];
  for (const { timeline, from, to } of spans.toSorted(
    (left, right) => left.timeline - right.timeline || left.from - right.from,
  )) {
    const last = united.at(-1);
    if (last?.timeline === timeline && from <= last.to + 1) last.to = Math.max(last.to, to);
    else if (from <= to) united.push({ timeline, from, to });
  }
  return united;
}

/** Returns the revisions of `spans` that are not in `others`. Only a span in `others` may end at Infinity. */
export function subtract(spans: readonly Span[], others: readonly Span[]): Span[] {
  const byTimeline = Map.groupBy(unite(others), ({ timeline }) => timeline);
  return unite(spans).flatMap(({ timeline, from, to }) => {
    const cuts = byTimeline.get(timeline) ?? [];
    const rest: Span[] = [];
    let restFrom = from;
    for (let index = firstEndingFrom(cuts, from); index < cuts.length && cuts[index]!.from <= to; index++) {
      const cut = cuts[index]!;
      if (cut.from > restFrom) rest.push({ timeline, from: restFrom, to: cut.from - 1 });
      restFrom = cut.to + 1;
    }
    return restFrom <= to ? [...rest, { timeline, from: restFrom, to }] : rest;
  });
}

export function intersect(spans: readonly Span[], others: readonly Span[]): Span[] {
  return subtract(spans, subtract(spans, others));
}

/** Returns the index of the first span that ends at or after a revision. The spans must belong to one timeline, in ascending order. */
export function firstEndingFrom(spans: readonly Span[], revision: number): number {
  return firstIndex(spans.length, (index) => spans[index]!.to >= revision);
}
