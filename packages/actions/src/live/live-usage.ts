import type { KeyRange, KeyValue } from '@etcd-ops/core';
import type { Usage } from '../browse/schemas/usage.ts';
import type { LevelPart, UsageLevel } from '../browse/keys/usage-level.ts';
import { EvenSample } from './even-sample.ts';

/** At most this many values are sampled, because etcd reports a value's size only by sending it. */
const VALUES_READ_MAX = 6_000;
/** At least this many values are sampled from each part (folder, kind or namespace), however many parts there are. */
const VALUES_OF_PART_MIN = 4;
const SAMPLE_OF_PART_MAX = 1_000;
/** The maximum total number of sampled keys in memory. With many folders, kinds or namespaces, each gets a smaller sample. */
const SAMPLED_KEYS_MAX = 200_000;
/** The maximum number of folders to track. There may be millions, and few values can be read, so only those with the most keys are kept. */
const FOLDERS_MAX = VALUES_READ_MAX;
const READS_AT_ONCE = 50;

/** The read operations that the usage map needs. */
export interface MeasurableKeys {
  keys(range: KeyRange): AsyncIterable<{ key: Buffer }>;
  get(key: Buffer): Promise<KeyValue | undefined>;
}

/**
 * Estimates the space used by each entry on one level of the console's usage map, in a running cluster. An entry is a folder, kind,
 * namespace or single key. All keys are counted, but only an evenly spaced sample of each entry's values is read. If there are no more than
 * a few thousand keys, all values are read.
 */
export async function liveUsage(moment: MeasurableKeys, level: UsageLevel, limit: number): Promise<Usage> {
  const { groups, rest } = await countKeys(moment, level);
  // The small folders that are not tracked individually (`rest`) count only towards the total.
  const restSizes = await readSizes(moment, rest.sample.list(SAMPLE_OF_PART_MAX));
  let valuesRead = restSizes.length;
  let bytesRead = sumOf(restSizes);
  /** Returns the mean size of the values read so far. It is the estimate for parts whose values are not read. */
  const mean = (): number => bytesRead / Math.max(1, valuesRead);
  const total = { keys: rest.keys, bytes: Math.round(mean() * rest.keys) };
  const parts: Usage['parts'] = [];
  let isEstimated = restSizes.length < rest.keys;
  for (const [index, group] of groups.entries()) {
    const { count } = group.sample;
    const valuesLeft = VALUES_READ_MAX - valuesRead;
    // Share the remaining reads evenly among the remaining groups.
    const share = Math.max(VALUES_OF_PART_MIN, Math.floor(valuesLeft / (groups.length - index)));
    const chosen = valuesLeft <= 0 ? [] : group.sample.list(share);
    const sizes = await readSizes(
      moment,
      chosen.map(({ key }) => key),
    );
    const groupBytesRead = sumOf(sizes);
    valuesRead += sizes.length;
    bytesRead += groupBytesRead;
    const bytes = Math.round((sizes.length === 0 ? mean() : groupBytesRead / sizes.length) * count);
    isEstimated ||= chosen.length < count;
    total.keys += count;
    total.bytes += bytes;
    // All single keys form one group, but each sampled key is shown as an entry of its own.
    if (group.part.isKey) {
      parts.push(...chosen.map(({ part }, at) => ({ ...part.describe(), keys: 1, bytes: sizes[at]! })));
    } else parts.push({ ...group.part.describe(), keys: count, bytes });
  }
  const partCount = groups.reduce((sum, { part, sample }) => sum + (part.isKey ? sample.count : 1), rest.folders);
  const shown = parts.toSorted((left, right) => right.bytes - left.bytes).slice(0, limit);
  return { path: level.path, total, parts: shown, more: partCount - shown.length, isEstimated };
}

interface Group {
  part: LevelPart;
  sample: EvenSample<{ key: Buffer; part: LevelPart }>;
}

type Groups = Map<LevelPart | 'keys', Group>;

/** The totals of the small folders that are not tracked individually. */
interface Rest {
  folders: number;
  keys: number;
  sample: EvenSample<Buffer>;
}

/**
 * Counts the keys in each entry (folder, kind or namespace) of a level of the usage map. The entries with few keys are returned first. The
 * caller can read only a limited number of values, and gives the reads that the small entries do not need to the larger entries.
 */
export async function countKeys(
  moment: MeasurableKeys,
  { range, partOf, isInOrder }: UsageLevel,
): Promise<{ groups: Group[]; rest: Rest }> {
  const groups: Groups = new Map();
  const rest: Rest = { folders: 0, keys: 0, sample: new EvenSample(SAMPLE_OF_PART_MAX) };
  let sampleMax = SAMPLE_OF_PART_MAX;
  let keys = 0;
  for await (const { key } of moment.keys(range)) {
    const part = partOf(key);
    if (part === undefined) continue;
    // The keys that are listed individually on this level share one sample.
    const name = part.isKey ? 'keys' : part;
    let group = groups.get(name);
    if (group === undefined) {
      // Keys arrive in order, so the counts of all earlier folders are final. The smallest of those folders can be merged into one total.
      if (isInOrder && groups.size > 2 * FOLDERS_MAX) sumUpSmallest(groups, rest);
      group = { part, sample: new EvenSample(part.isKey ? VALUES_READ_MAX : sampleMax) };
      groups.set(name, group);
    }
    group.sample.add({ key, part });
    keys++;
    // Halve the samples when they could together exceed the limit.
    const sampledKeysMax = Math.min(keys, groups.size * sampleMax);
    if (sampledKeysMax > SAMPLED_KEYS_MAX && sampleMax > VALUES_OF_PART_MIN) {
      sampleMax = Math.max(VALUES_OF_PART_MIN, Math.floor(sampleMax / 2));
      for (const one of groups.values()) if (!one.part.isKey) one.sample.shrink(sampleMax);
    }
  }
  return { groups: [...groups.values()].toSorted((left, right) => left.sample.count - right.sample.count), rest };
}

/** Keeps the `FOLDERS_MAX` folders with the most keys, and adds all others to `rest`. */
function sumUpSmallest(groups: Groups, rest: Rest): void {
  const folders = [...groups].filter(([, { part }]) => !part.isKey);
  const smallest = folders.toSorted(([, left], [, right]) => right.sample.count - left.sample.count).slice(FOLDERS_MAX);
  for (const [name, { sample }] of smallest) {
    groups.delete(name);
    rest.folders++;
    rest.keys += sample.count;
    for (const { key } of sample.list(SAMPLE_OF_PART_MAX)) rest.sample.add(key);
  }
}

function sumOf(sizes: readonly number[]): number {
  return sizes.reduce((sum, size) => sum + size, 0);
}

async function readSizes(moment: MeasurableKeys, keys: readonly Buffer[]): Promise<number[]> {
  const sizes: number[] = [];
  for (let from = 0; from < keys.length; from += READS_AT_ONCE) {
    const pairs = await Promise.all(keys.slice(from, from + READS_AT_ONCE).map(async (key) => await moment.get(key)));
    sizes.push(...pairs.map((pair) => (pair === undefined ? 0 : pair.key.length + pair.value.length)));
  }
  return sizes;
}
