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
  const number = countingPart(sample);
  if (number === undefined || pieces < 2) return [];
  const { begin, end } = number;
  const head = sample.last.slice(0, begin);
  const width = end - begin;
  const lastNumber = Number(sample.last.slice(begin, end));
  const sampleSpan = lastNumber - Number(sample.first.slice(begin, end));
  const bound = until?.startsWith(head) === true ? numberOf(until.slice(begin, end), width) : undefined;
  const plannedStep = Math.ceil(sampleSpan * SAMPLES_PER_PAGE * pages);
  const count = bound === undefined ? pieces : Math.min(pieces, Math.floor((bound - lastNumber) / plannedStep));
  const step = bound === undefined ? plannedStep : Math.floor((bound - lastNumber) / count);
  const cuts: string[] = [];
  for (
    let cut = lastNumber + step;
    cuts.length < count - 1 && String(cut).length <= width && cut <= Number.MAX_SAFE_INTEGER;
    cut += step
  ) {
    cuts.push(head + String(cut).padStart(width, '0'));
  }
  return cuts.filter((cut) => until === undefined || cut < until);
}

/**
 * Finds the first embedded number in which two object keys differ. The number must have the same width in both keys, and be larger in the
 * second key.
 */
function countingPart({ first, last }: { first: string; last: string }): { begin: number; end: number } | undefined {
  let begin = 0;
  while (begin < first.length && first[begin] === last[begin]) begin++;
  while (begin > 0 && isDigit(last[begin - 1])) begin--;
  let end = begin;
  while (isDigit(last[end])) end++;
  const [from, to] = [first, last].map((key) => numberOf(key.slice(begin, end), end - begin));
  return from === undefined || to === undefined || to <= from ? undefined : { begin, end };
}

function numberOf(text: string, width: number): number | undefined {
  if (width === 0 || text.length !== width || !/^\d+$/.test(text)) return undefined;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : undefined;
}

function isDigit(letter: string | undefined): boolean {
  return letter !== undefined && letter >= '0' && letter <= '9';
}
