import type { AuditPage } from '@etcd-ops/http-api';
import type { SeenValue } from './seen-values.ts';

/** The part of an audit entry that says which values the user was shown. */
export type SeenList = Pick<AuditPage['actions'][number], 'seen' | 'unlisted' | 'sawAll'>;

/** The maximum length of a name in the audit log. Longer names are truncated, because a key may have hundreds of kilobytes. */
const NAME_LENGTH_MAX = 500;
/** The maximum number of values that one entry lists. It covers a page of a search or a history, and the diffs of a rollback. */
const LISTED_MAX = 250;
/** The maximum number of values that the entries of one stream list, so that watching a busy cluster cannot evict the audit log. */
const STREAM_LISTED_MAX = 1_000;
const FLUSH_MS = 2_000;
/** The interval between the entries of a stream that only counts its values. */
const COUNTING_FLUSH_MS = 60_000;

export function truncatedName(name: string): string {
  return name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}... (${name.length} characters)` : name;
}

/** Collects the values for one entry. Those beyond the limit are counted, with the range of their revisions. */
class SeenCollector {
  count = 0;
  readonly #limit: number;
  readonly #revisions = new Map<string, Set<number | undefined>>();
  #unlisted: SeenList['unlisted'];

  constructor(limit: number) {
    this.#limit = limit;
  }

  add({ key, revision }: SeenValue): void {
    const revisions = this.#revisions.get(key) ?? new Set();
    if (revisions.has(revision)) return;
    if (this.count++ < this.#limit) {
      this.#revisions.set(key, revisions.add(revision));
      return;
    }
    const { values = 0, from = revision, to = revision } = this.#unlisted ?? {};
    const known = [from, to, revision].filter((one) => one !== undefined);
    this.#unlisted = {
      values: values + 1,
      ...(known.length > 0 && { from: Math.min(...known), to: Math.max(...known) }),
    };
  }

  list(): SeenList {
    const seen = [...this.#revisions].map(([key, revisions]) => ({
      key: truncatedName(key),
      revisions: [...revisions].filter((one) => one !== undefined).toSorted((left, right) => left - right),
    }));
    return { ...(seen.length > 0 && { seen }), ...(this.#unlisted && { unlisted: this.#unlisted }) };
  }
}

export function listSeen(values: readonly SeenValue[]): SeenList {
  const collector = new SeenCollector(LISTED_MAX);
  for (const value of values) collector.add(value);
  return collector.list();
}

/** Groups the values of a stream's events into audit entries. */
export class StreamedValues {
  readonly #record: (list: SeenList) => void;
  #listable = STREAM_LISTED_MAX;
  #pending: { collector: SeenCollector; timer: NodeJS.Timeout } | undefined;

  constructor(record: (list: SeenList) => void) {
    this.#record = record;
  }

  add(values: readonly SeenValue[]): void {
    for (const value of values) {
      const limit = Math.min(this.#listable, LISTED_MAX);
      this.#pending ??= {
        collector: new SeenCollector(limit),
        timer: setTimeout(() => this.flush(), limit > 0 ? FLUSH_MS : COUNTING_FLUSH_MS).unref(),
      };
      this.#pending.collector.add(value);
      // A full list is written at once, so that values are counted only after the stream's own limit.
      if (this.#pending.collector.count === limit && limit < this.#listable) this.flush();
    }
  }

  flush(): void {
    if (this.#pending === undefined) return;
    const { collector, timer } = this.#pending;
    this.#pending = undefined;
    clearTimeout(timer);
    this.#listable = Math.max(0, this.#listable - collector.count);
    this.#record(collector.list());
  }
}
