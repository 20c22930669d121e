/**
 * The factor for predicting the range of keys that one page of a listing covers, from a sample of half a page. The factor is slightly below
 * 2, because exceeding the page by even one key would cost another request.
 */
const SAMPLES_PER_PAGE = 1.875;

/**
 * Chooses the keys ("cuts") that split the rest of a bucket listing into ranges, which can be listed in parallel. Our object names contain
 * ascending, zero-padded numbers, so the cuts are extrapolated from `sample`, a range of keys that were just listed. For example, with a
 * sample from `d/0100` to `d/0200` and `pages` set to 2, the ranges end at `d/0575`, `d/0950` and so on. A wrong guess costs requests, but
 * loses no keys. `until` is the last wanted key, or undefined for the end of the folder. `pieces` is the maximum number of ranges.
 */
export function listingCuts(
  sample: { first: string; last: string },
  { until, pieces, pages }: { until: string | undefined; pieces: number; pages: number },
): string[] {
  const counter = findCounter(sample);
  if (counter === undefined || pieces < 2) return [];
  const { begin, end } = counter;
  const keyPrefix = sample.last.slice(0, begin);
  const width = end - begin;
  const lastNumber = Number(sample.last.slice(begin, end));
  const sampleSpan = lastNumber - Number(sample.first.slice(begin, end));
  // If `until` has the same form as the sample, its number is the end. The rest is then divided evenly, in steps of at least `plannedStep`.
  const endNumber = until?.startsWith(keyPrefix) === true ? parseFixedWidth(until.slice(begin, end), width) : undefined;
  const plannedStep = Math.ceil(sampleSpan * SAMPLES_PER_PAGE * pages);
  const count = endNumber === undefined ? pieces : Math.min(pieces, Math.floor((endNumber - lastNumber) / plannedStep));
  const step = endNumber === undefined ? plannedStep : Math.floor((endNumber - lastNumber) / count);
  const cuts: string[] = [];
  // `count` ranges need one cut fewer. Stop early if the number outgrows its width.
  for (
    let cut = lastNumber + step;
    cuts.length < count - 1 && String(cut).length <= width && cut <= Number.MAX_SAFE_INTEGER;
    cut += step
  ) {
    cuts.push(keyPrefix + String(cut).padStart(width, '0'));
  }
  return cuts.filter((cut) => until === undefined || cut < until);
}

/** Finds the first number in which two object keys differ. It must have the same width in both, and be larger in the second. */
function findCounter({ first, last }: { first: string; last: string }): { begin: number; end: number } | undefined {
  let begin = 0;
  // Find the first difference, and then widen it to the whole number around it.
  while (begin < first.length && first[begin] === last[begin]) begin++;
  while (begin > 0 && isDigit(last[begin - 1])) begin--;
  let end = begin;
  while (isDigit(last[end])) end++;
  const [from, to] = [first, last].map((key) => parseFixedWidth(key.slice(begin, end), end - begin));
  return from === undefined || to === undefined || to <= from ? undefined : { begin, end };
}

function parseFixedWidth(text: string, width: number): number | undefined {
  if (width === 0 || text.length !== width || !/^\d+$/.test(text)) return undefined;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : undefined;
}

function isDigit(letter: string | undefined): boolean {
  return letter !== undefined && letter >= '0' && letter <= '9';
}
