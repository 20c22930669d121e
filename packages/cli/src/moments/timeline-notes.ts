import { formatCount, localize, terminalLanguage, type LocalizedText } from '@etcd-ops/texts';
import { writeStderr } from '../output/say.ts';

/**
 * Prints a note about changes in the output of `diff` that are not in the latest state. If a change exists only in an earlier timeline,
 * `diff` prints the number of that timeline next to the change.
 */
export function noteDroppedChanges(count: number, timeline: number): void {
  const number = formatCount(count);
  note({
    en: `The cluster was restored or replaced during this period, so ${number} of these changes are not in the latest state. Those changes are marked with the number of their timeline (the history before the restore or replacement). To compare within that timeline only, add --timeline ${timeline}.`,
    zh: `其间集群被恢复或替换过，因此 latest 不含其中 ${number} 项变更；这些变更已标出所属的时间线。加上 --timeline ${timeline} 可只在该时间线内比较。`,
  });
}

/**
 * Prints a note that suggests running `history` on an earlier timeline. Revisions that the restore discarded are omitted from the output,
 * and exist only in the earlier timeline.
 */
export function noteEarlierTimeline(timeline: number, earlier: number | undefined): void {
  if (earlier === undefined) return;
  note({
    en: `This is timeline ${timeline}, the cluster's history after a restore or replacement. To see the revisions that were discarded at that time, add --timeline ${earlier}.`,
    zh: `以上是时间线 ${timeline}。要查看集群被恢复或替换时舍弃的 revision，请加上 --timeline ${earlier}。`,
  });
}

function note(text: LocalizedText): void {
  writeStderr(`etcd-ops: ${localize(text, terminalLanguage())}\n`);
}
