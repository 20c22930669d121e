import type { ComparedSide, RestorePlan } from '@etcd-ops/core';
import { formatCount, localize, terminalLanguage, warningIn, type LocalizedText } from '@etcd-ops/messages';

/** After a restore, `latest` is on the new timeline, which lacks all that the old one received after the restored moment. */
export function noteRestoreBetween({ before, after }: { before: ComparedSide; after: ComparedSide }): void {
  const { timeline: old } = before;
  if (old === undefined || after.timeline === undefined || old >= after.timeline) return;
  const revision = formatCount(before.revision);
  note({
    en: `The cluster was restored or replaced in between: latest is on timeline ${after.timeline}, and lacks what timeline ${old} received after revision ${revision}. To list what was made since, add --timeline ${old}.`,
    zh: `其间集群被恢复或替换过：latest 位于时间线 ${after.timeline}，不含时间线 ${old} 在 revision ${revision} 之后的变更。要列出此后产生的内容，请加上 --timeline ${old}。`,
  });
}

/** A revision alone is that of the newest timeline that has it. */
export function noteOtherTimelines({ warnings }: RestorePlan): void {
  const found = warnings.find(({ id }) => id === 'revisionInOtherTimelines');
  if (found !== undefined) note({ en: found.text, zh: warningIn('zh', found) });
}

/** A history covers one timeline. */
export function noteEarlierTimeline(timeline: number, earlier: number | undefined): void {
  if (earlier === undefined) return;
  note({
    en: `This is timeline ${timeline}. For revisions from before the cluster was restored or replaced, add --timeline ${earlier}.`,
    zh: `以上是时间线 ${timeline}。要查看集群被恢复或替换之前的 revision，请加上 --timeline ${earlier}。`,
  });
}

function note(text: LocalizedText): void {
  process.stderr.write(`etcd-ops: ${localize(text, terminalLanguage())}\n`);
}
