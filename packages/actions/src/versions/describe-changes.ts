import type { ForeignChanges } from '@etcd-ops/core';
import { formatCount, formatNumberOf, type LocalizedText } from '@etcd-ops/texts';

type PastState = NonNullable<ForeignChanges['whole']>;

export interface DescribedChanges {
  /** What was deleted or replaced, and when the repository was last intact. The text has no full stop at its end. */
  what: LocalizedText;
  remedy: LocalizedText;
  /** The value of `--store-as-of` that makes the most revisions restorable. */
  asOf: string;
}

/**
 * Describes the backup objects that another program has deleted or replaced in a versioned bucket, and explains how to read their old
 * versions. Returns undefined if there are none. `whole` is the repository as it was just before the earliest deletion or replacement.
 * `newest` is a later state of the repository that reaches a higher revision, if there is one.
 */
export function describeChanges({ changes, whole, newest }: ForeignChanges): DescribedChanges | undefined {
  const [first] = changes;
  if (first === undefined || whole === undefined) return undefined;
  const deleted = changes.filter(({ kind }) => kind === 'deleted').length;
  const counts = [
    { count: deleted, en: 'deleted', zh: '删除' },
    { count: changes.length - deleted, en: 'replaced', zh: '替换' },
  ].filter(({ count }) => count > 0);
  const countsText = {
    en: counts.map(({ count, en }) => `${en} ${formatNumberOf(count, 'object')}`).join(' and '),
    zh: counts.map(({ count, zh }) => `${zh}了 ${formatCount(count)} 个对象`).join('，'),
  };
  const when = first.atMs === undefined ? UNDATED : describeLastIntact(whole);
  const later = newest === undefined ? { en: '', zh: '' } : describeLaterState(newest);
  const asOf = timeOf(newest ?? whole);
  return {
    what: {
      en: `someone other than etcd-ops ${countsText.en}, beginning with ${first.key}. ${when.en}${later.en}`,
      zh: `etcd-ops 之外的程序${countsText.zh}，最早的是 ${first.key}。${when.zh}${later.zh}`,
    },
    remedy: {
      en: `Read the old versions with --store-as-of ${asOf}, or copy them to another store by adding that flag to \`etcd-ops copy\`. If this was not an accident, revoke the store's credentials first: docs/operations/locked-buckets.md.`,
      zh: `请用 --store-as-of ${asOf} 读取旧版本；\`etcd-ops copy\` 加上该参数即可将其复制到其他存储。若并非误操作，请先吊销存储的凭证，见 docs/zh/operations/locked-buckets.md。`,
    },
    asOf,
  };
}

const UNDATED = { en: 'The store does not record when this happened', zh: '存储未记录删除的时间' };

function describeLastIntact(state: PastState): LocalizedText {
  const time = timeOf(state);
  if (state.head === undefined) {
    return {
      en: `The first change came after ${time}, but no full snapshot from that time is left in the bucket`,
      zh: `最早的改动发生在 ${time} 之后，但当时的全量备份已不存在`,
    };
  }
  const revision = formatCount(state.head.revision);
  return {
    en: `The repository was last intact at ${time}, up to revision ${revision}`,
    zh: `仓库最后一次完整是在 ${time}，可恢复到 revision ${revision}`,
  };
}

function describeLaterState(state: PastState): LocalizedText {
  const [time, revision] = [timeOf(state), formatCount(state.head!.revision)];
  return {
    en: `. Backups continued, and at ${time} they reached revision ${revision}`,
    zh: `。此后备份仍在继续，在 ${time} 可恢复到 revision ${revision}`,
  };
}

/** Formats the time with milliseconds, because a backup may have been written in the same second in which the changes began. */
function timeOf({ asOfMs }: PastState): string {
  return new Date(asOfMs).toISOString();
}
