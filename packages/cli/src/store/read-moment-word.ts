import { isStateName, readInventory, readRetentionRecords, requirePin, type PinRecord } from '@etcd-ops/core';
import { showTimesIn, UsageError } from '@etcd-ops/texts';
import { parseMomentWord, TimeError, withNewestRevision, type MomentWord } from '@etcd-ops/texts/parse';
import { understoodTime } from '../options/understood-time.ts';
import { say } from '../output/say.ts';
import { openChosenStore, type ChosenStoreOptions } from './chosen-store.ts';

interface MomentWordOptions extends ChosenStoreOptions {
  nats?: string[];
  fromFile?: string;
  dataDir?: string;
  output?: string;
  progress?: string;
}

/**
 * Parses an argument that names a point in time: a time (`10m`), a revision (`184467`), the name of a pin, `latest` or `live`. For a time,
 * it prints the exact time that it uses. A large number may be a revision or a Unix time, so it is compared with the latest revision in the
 * backups.
 */
export async function readMomentWord(typed: string, options: MomentWordOptions): Promise<MomentWord> {
  let word = parseWord(typed);
  if (word.kind === 'revision' && word.unixTime !== undefined) {
    word = withNewestRevision(word, await newestRevision(options));
  }
  // A name must be that of an existing pin. With --nats, the restorer service checks this.
  if (word.kind === 'snapshot' && options.nats === undefined && !isStateName(word.key)) {
    requirePin(await readPins(options), word.key);
  }
  // From here on, the command prints times in the zone that the user typed.
  if (word.kind === 'time') showTimesIn(word.zone);
  const note = word.kind === 'time' ? understoodTime(`"${typed}"`, word, options) : undefined;
  if (note !== undefined) say(note);
  return word;
}

function parseWord(typed: string): MomentWord {
  try {
    return parseMomentWord(typed, { nowMs: Date.now() });
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
    const generalRemedy = {
      en: 'Specify a time (10m, "yesterday 14:00", 2026-11-20T06:00:00Z), a revision (184467), a revision in a timeline (184467@2), the name of a pin, latest or live.',
      zh: '请写时间（10分钟前、“昨天 14:00”、2026-11-20T06:00:00Z）、revision（184467）、某时间线的 revision（184467@2）、固定点的名称、latest 或 live。',
    };
    const message = { en: `"${typed}" is not a point in time`, zh: `"${typed}" 不是一个时间点` };
    throw new UsageError([{ message, remedy: error.isTimeLike ? error.said : generalRemedy }]);
  }
}

/** If --snapshot names a pin, replaces that option with the backup's revision and timeline. */
export async function withPinnedRevision<Options extends MomentWordOptions & { snapshot?: string }>(
  options: Options,
): Promise<Options> {
  if (options.snapshot === undefined) return options;
  const { revision, timeline } = requirePin(await readPins(options), options.snapshot);
  return { ...options, snapshot: undefined, revision, timeline };
}

/** Reads the repository's pins. Returns an empty list if there is no repository to read. */
export async function readPins(options: MomentWordOptions): Promise<{ record: PinRecord }[]> {
  if ((options.nats ?? options.fromFile ?? options.dataDir) !== undefined) return [];
  await using store = await openChosenStore(options);
  return (await readRetentionRecords(store, options.clusterName, { kinds: ['pin'] })).pins;
}

/** Returns the highest stored revision. Without a repository to read, it returns Infinity, so that any number is taken as a revision. */
async function newestRevision(options: MomentWordOptions): Promise<number> {
  if ((options.nats ?? options.fromFile ?? options.dataDir) !== undefined) return Infinity;
  await using store = await openChosenStore(options);
  const { timelines } = await readInventory(store, options.clusterName);
  const revisions = timelines.flatMap(({ fulls, deltas }) => [
    ...fulls.map(({ revision }) => revision),
    ...deltas.map(({ last }) => last),
  ]);
  return revisions.length === 0 ? Infinity : revisions.reduce((most, revision) => Math.max(most, revision));
}
