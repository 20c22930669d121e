import {
  EtcdOpsError,
  isEtcdOpsError,
  keyText,
  monotonicMs,
  nextBackoffMs,
  prefixRange,
  repeatEvery,
  sideBySide,
  type Clock,
  type KeyRange,
} from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  BACKGROUND_SHARE,
  type Checkpoint,
  type Compared,
  type KeyMapping,
  mayHaveKept,
  MirrorTarget,
  NAMED_MAX,
  paced,
  readCompared,
  readLeaseRecords,
  type Skip,
  skipsOn,
  writeCompared,
} from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import type { MirrorMetrics } from '../metrics.ts';
import { withoutSkipped } from '../applied-changes.ts';
import type { ComparedSource, ComparedState } from './compared-source.ts';
import { digestOf, hashRanges, unequalRanges, type KeyDigest, type UnequalRange } from './range-hashes.ts';

export interface ScheduledComparisonOptions {
  name: string;
  mapping: KeyMapping;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  source: ComparedSource;
  periodMs: number;
  clock: Clock;
  logger: Logger;
  metrics: Pick<MirrorMetrics, 'compared'>;
  signal: AbortSignal;
}

/** The delay between starting the mirror and the first comparison. It is also the delay before a failed comparison is retried. */
const PAUSE_MS = 60_000;
/** How long to wait for a revision to appear in the backups. It appears when the next delta is uploaded. */
const STORED_WAIT_MS = 15 * 60_000;
const STORED_POLL_MS = 1_000;
const STORED_POLL_MS_MAX = 30_000;
/** The maximum length of a key name in the stored result of a comparison. Longer names are truncated. */
const NAME_LENGTH_MAX = 500;

/** A revision of the source and a revision of the target that should have the same contents. */
interface MatchingRevisions {
  checkpoint: Checkpoint;
  targetRevision: number;
  /** The state of the source, as `ComparedSource.find` returned it. */
  point: object;
  /** Maps each lease id of the source to its lease id at the target. */
  leases: ReadonlyMap<bigint, bigint>;
  skips: readonly Skip[];
}

type Totals = Pick<Compared, 'keys' | 'differences' | 'named'>;

/**
 * Periodically compares source and target while the mirror runs. It first hashes the source's key ranges at one revision. It then reads the
 * target at the corresponding target revision, and throttles these reads. It writes nothing except the result of the comparison.
 */
export class ScheduledComparison {
  readonly #options: ScheduledComparisonOptions;
  #hasWarnedOfWait = false;

  constructor(options: ScheduledComparisonOptions) {
    this.#options = options;
  }

  /** Runs until the signal is aborted. */
  async run(): Promise<void> {
    const { clock, signal, periodMs, logger } = this.#options;
    const pauseMs = Math.min(PAUSE_MS, periodMs);
    let waitMs = pauseMs;
    const compare = async (): Promise<void> => {
      try {
        waitMs = (await this.#compareIfDue()) ?? pauseMs;
      } catch (error) {
        if (!signal.aborted) logger.warn('mirror-comparison-failed', { error });
        waitMs = pauseMs;
      }
    };
    await repeatEvery(compare, { everyMs: () => waitMs, signal, clock });
  }

  /** Returns the time until the next comparison; undefined when none is possible now. */
  async #compareIfDue(): Promise<number | undefined> {
    const { keys, name, clock, periodMs, metrics, logger } = this.#options;
    const last = await readCompared(keys, name);
    if (last !== undefined) {
      metrics.compared(last);
      // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- The time of the last comparison is stored.
      const leftMs = last.atMs + periodMs - clock.now();
      // If the previous comparison is dated in the future, a clock was wrong, so compare without waiting.
      if (leftMs > 0 && leftMs <= periodMs) return leftMs;
    }
    const compared = await this.#compare();
    if (compared === undefined) return undefined;
    await writeCompared(keys, name, compared);
    metrics.compared(compared);
    this.#hasWarnedOfWait = false;
    const { revision, keys: count, differences, named } = compared;
    if (differences === 0) logger.info('mirror-contents-equal', { revision, keys: count });
    else logger.warn('mirror-contents-differ', { revision, differences, first: named[0] });
    return periodMs;
  }

  /** Compares the whole range, if necessary in several passes at different revisions. Returns undefined if that is impossible now. */
  async #compare(): Promise<Compared | undefined> {
    const totals: Totals = { keys: 0, differences: 0, named: [] };
    let wasStuck = false;
    for (let from: Buffer | undefined; ;) {
      const pair = await this.#findPair();
      if (pair === undefined) return undefined;
      const reached = await this.#compareFrom(from, pair, totals);
      if (reached === 'end') {
        return { version: 1, atMs: this.#options.clock.now(), revision: pair.checkpoint.revision, ...totals };
      }
      // Gives up after two passes in a row without progress.
      const isStuck = reached === from;
      if (isStuck && wasStuck) throw compactedTooSoon();
      wasStuck = isStuck;
      from = reached;
    }
  }

  /**
   * Finds the source state that the target should equal. Returns undefined if there is none: during a copy, while a revision is half
   * written (`part`), after a write by another client (`changedKey`), or after a promotion.
   */
  async #findPair(): Promise<MatchingRevisions | undefined> {
    const { keys, name, signal, source: comparedSource, clock } = this.#options;
    const target = new MirrorTarget(keys, { name, signal, deadlineMs: PAUSE_MS });
    const targetRevision = await target.load();
    const { checkpoint, requests } = target;
    if (checkpoint === undefined || checkpoint.copying === true || checkpoint.part !== undefined) return undefined;
    if (checkpoint.changedKey !== undefined || requests.promotedMs !== undefined) return undefined;
    const records = await readLeaseRecords(keys, name, targetRevision);
    const leases = new Map(records.map(({ source, id }) => [source, id]));
    const { revision, source } = checkpoint;
    const wanted = { kind: 'revision', revision, timeline: source.timeline } as const;
    const deadline = monotonicMs(clock) + STORED_WAIT_MS;
    // Polls until the backups contain the checkpoint's revision.
    for (let pollMs = STORED_POLL_MS; ; pollMs = nextBackoffMs(pollMs, STORED_POLL_MS_MAX)) {
      try {
        const point = await comparedSource.find(wanted, { signal });
        if (point === undefined) return this.#warnOfWait(revision);
        return { checkpoint, targetRevision, point, leases, skips: skipsOn(source.timeline, requests) };
      } catch (error) {
        if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') || monotonicMs(clock) > deadline) throw error;
        await clock.sleep(pollMs, signal);
      }
    }
  }

  /** Warns once that the comparison must wait, because the source has already compacted the last revision that the mirror applied. */
  #warnOfWait(revision: number): undefined {
    if (this.#hasWarnedOfWait) return;
    this.#hasWarnedOfWait = true;
    this.#options.logger.warn('mirror-comparison-waits', { revision });
  }

  /**
   * Compares the keys, starting at `from`, and returns `end` if all keys were compared. The comparison may stop early, for example if the
   * target compacts the revision during the read. In that case, the method returns the key at which to continue.
   */
  async #compareFrom(
    from: Buffer | undefined,
    pair: MatchingRevisions,
    totals: Totals,
  ): Promise<Buffer | undefined | 'end'> {
    const { source, signal } = this.#options;
    const open = async (): Promise<ComparedState> => await source.open(pair.point, signal);
    /** The first key that this call does not compare. The comparison continues from this key at a later revision. */
    let resumeKey: Buffer | undefined;
    const hashes = await (async () => {
      // Close the opened source data before the slow read of the target begins, because an opened backup can use gigabytes of disk space.
      await using moment = await open();
      const digests = this.#digestsOfSource(moment, { from, end: undefined }, pair);
      return await hashRanges(takeAtMost(digests, source.keysAtOnce, (next) => void (resumeKey = next)));
    })();
    let reached: Buffer | undefined | 'end' = from;
    const onReached = (end: Buffer | undefined, keys: number): void => {
      // The last range has no end. The comparison is then complete, unless the source's keys were cut off at `resumeKey`.
      reached = end ?? resumeKey ?? 'end';
      totals.keys += keys;
    };
    await using opened = new AsyncDisposableStack();
    let moment: ComparedState | undefined;
    try {
      for await (const range of unequalRanges(hashes, this.#digestsOfTarget(from, resumeKey, pair), onReached)) {
        // The source is opened again only if a range differs, to find the keys that differ.
        moment ??= opened.use(await open());
        await this.#recordDifferences(
          moment,
          { ...range, from: range.from ?? from, end: range.end ?? resumeKey },
          { pair, found: totals },
        );
      }
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
    }
    return reached;
  }

  async #recordDifferences(
    moment: ComparedState,
    range: UnequalRange,
    { pair, found: totals }: { pair: MatchingRevisions; found: Totals },
  ): Promise<void> {
    for await (const { key, left, right } of sideBySide(this.#digestsOfSource(moment, range, pair), range.found)) {
      const difference = differenceOf(left, right);
      if (difference === undefined || (await this.#isSkipped(moment, key, pair))) continue;
      totals.differences++;
      if (totals.named.length === NAMED_MAX) continue;
      totals.named.push({ key: keyText(key).slice(0, NAME_LENGTH_MAX), difference });
    }
  }

  /** Returns whether the user told the mirror to skip a key's most recent change. */
  async #isSkipped(moment: ComparedState, key: Buffer, { skips, checkpoint }: MatchingRevisions): Promise<boolean> {
    if (skips.length === 0) return false;
    const { mapping } = this.#options;
    // Only the newest version is needed, so the loop returns at once.
    for await (const { revision, sub, put } of moment.versions(mapping.toSource(key))) {
      const change = { sub, key, value: put === undefined ? undefined : Buffer.from(put.value), lease: 0n };
      const { changes } = withoutSkipped({ revision, changes: [change], observedMs: 0 }, { skips, mapping });
      return changes.length === 0;
    }
    // The source has no version of the key. The key may have been deleted there, and the user may have skipped that deletion.
    return this.#options.source.hidesDeletions === true && mayHaveKept(key, checkpoint.revision, { skips, mapping });
  }

  async *#digestsOfSource(
    moment: ComparedState,
    { from, end }: Pick<UnequalRange, 'from' | 'end'>,
    { checkpoint, leases }: MatchingRevisions,
  ): AsyncGenerator<KeyDigest, void, undefined> {
    const { mapping } = this.#options;
    const all = prefixRange(mapping.prefix);
    const range: KeyRange = {
      from: from === undefined ? all.from : mapping.toSource(from),
      to: end === undefined ? all.to : mapping.toSource(end),
    };
    for await (const { key, value, lease } of moment.range(range)) {
      const mapped = mapping.toTarget(key);
      // Use -1n if the source's lease has no counterpart at the target. etcd assigns no negative lease ids, so the key is then reported as
      // different.
      const targetLease = lease === 0n || checkpoint.leases === 'none' ? 0n : (leases.get(lease) ?? -1n);
      if (mapped !== undefined) yield digestOf(mapped, value, targetLease);
    }
  }

  async *#digestsOfTarget(
    from: Buffer | undefined,
    end: Buffer | undefined,
    { targetRevision }: MatchingRevisions,
  ): AsyncGenerator<KeyDigest, void, undefined> {
    const { keys, mapping, clock, signal } = this.#options;
    const first = from === undefined ? {} : { from };
    const pages = keys.scan(mapping.toPrefix, { revision: targetRevision, ...first });
    for await (const page of paced(pages, { share: BACKGROUND_SHARE, clock, signal })) {
      for (const { key, value, lease } of page) {
        if (end !== undefined && key.compare(end) >= 0) return;
        if (mapping.contains(key)) yield digestOf(key, value, lease);
      }
    }
  }
}

/** Yields at most `count` digests. If more remain, `onRest` receives the key of the next one. */
async function* takeAtMost(
  digests: AsyncIterable<KeyDigest>,
  count = Infinity,
  onRest: (next: Buffer) => void,
): AsyncGenerator<KeyDigest, void, undefined> {
  let remaining = count;
  for await (const digest of digests) {
    if (remaining-- === 0) return onRest(digest.key);
    yield digest;
  }
}

function differenceOf(source: KeyDigest | undefined, target: KeyDigest | undefined): string | undefined {
  if (source === undefined) return 'extra';
  if (target === undefined) return 'missing';
  if (source.value !== target.value) return 'value';
  return source.lease === target.lease ? undefined : 'lease';
}

function compactedTooSoon(): EtcdOpsError {
  return new EtcdOpsError('ETCD_COMPACTED', {
    message: {
      en: 'The mirror could not be compared with its source, because the target cluster compacts revisions before the comparison has finished reading them',
      zh: '目标压缩历史的速度快于比较读取的速度',
    },
    remedy: {
      en: 'Compact the target cluster less often, or compare manually from time to time with `etcd-ops mirror compare`.',
      zh: '请降低其压缩频率，或不时用 `etcd-ops mirror compare` 比较。',
    },
  });
}
