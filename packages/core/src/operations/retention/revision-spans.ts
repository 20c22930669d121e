import { firstIndex } from '../../base/first-index.ts';

/** Revisions from `first` to `last`, both inclusive. */
export interface RevisionSpan {
  first: number;
  last: number;
}

/** A set of revisions with a fast check whether it overlaps a span. */
export class RevisionSpans {
  readonly #runs: RevisionSpan[] = [];

  constructor(spans: readonly RevisionSpan[]) {
    const ascending = spans.filter(({ first, last }) => first <= last).toSorted((a, b) => a.first - b.first);
    for (const { first, last } of ascending) {
      const run = this.#runs.at(-1);
      if (run === undefined || first > run.last + 1) this.#runs.push({ first, last });
      else run.last = Math.max(run.last, last);
    }
  }

  meets({ first, last }: RevisionSpan): boolean {
    const run = this.#runs[firstIndex(this.#runs.length, (index) => this.#runs[index]!.last >= first)];
    return (run?.first ?? Infinity) <= last;
  }
}
