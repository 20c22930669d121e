import { EtcdOpsError, type KeyRange, type KeyValue, type Moment } from '@etcd-ops/core';

export const SORT_TARGETS = ['KEY', 'CREATE', 'MODIFY', 'VERSION', 'VALUE'] as const;
export type SortTarget = (typeof SORT_TARGETS)[number];

export interface SortOptions {
  sortBy: SortTarget;
  descending: boolean;
}

/** The memory limit for sorting keys. For comparison, etcd also sorts in memory, and holds the whole result of every concurrent request. */
const SORTED_BYTES_MAX = 512 * 1024 * 1024;
/** The memory that the JavaScript object for one key needs, in addition to the key's data. */
const ENTRY_BYTES = 250;

/** Yields the pairs of a range in the requested order. Any order other than by key needs memory for all pairs. */
export async function* sortedRange(
  moment: Pick<Moment, 'range'>,
  range: KeyRange,
  { sortBy, descending }: SortOptions,
): AsyncGenerator<KeyValue, void, undefined> {
  if (sortBy === 'KEY') return yield* moment.range({ ...range, descending });
  const found: KeyValue[] = [];
  let bytes = 0;
  for await (const pair of moment.range(range)) {
    found.push(pair);
    bytes += pair.key.length + pair.value.length + ENTRY_BYTES;
    if (bytes > SORTED_BYTES_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', {
        message: {
          en: `More than ${SORTED_BYTES_MAX / 1024 ** 2} MiB of memory would be needed to sort by ${sortBy}`,
          zh: `按 ${sortBy} 排序需要超过 ${SORTED_BYTES_MAX / 1024 ** 2} MiB 的内存`,
        },
        remedy: {
          en: 'Use a more specific prefix, or omit --sort-by. The default order by key has no size limit.',
          zh: '请指定更长的前缀，或去掉 --sort-by：按 key 本身的顺序输出没有大小限制。',
        },
      });
    }
  }
  const compare = COMPARISONS[sortBy];
  const sign = descending ? -1 : 1;
  yield* found.sort((left, right) => compare(left, right) * sign);
}

const COMPARISONS: Record<Exclude<SortTarget, 'KEY'>, (left: KeyValue, right: KeyValue) => number> = {
  CREATE: (left, right) => left.createRevision - right.createRevision,
  MODIFY: (left, right) => left.modRevision - right.modRevision,
  VERSION: (left, right) => left.version - right.version,
  VALUE: (left, right) => Buffer.compare(left.value, right.value),
};
