/**
 * For bench/src/detection-bench.ts: reviews the deltas of a folder again as delta tasks do, with their etcd and a NATS of its own. Prints
 * the microseconds of CPU for each row in each range of revisions. Reading the deltas is not counted.
 *
 *     review-cost.ts ENDPOINT FOLDER CLUSTER FIRST-LAST...
 */
import { LocalStore, openStoredDelta, readInventory, RowBlock, STORED_PLAIN } from '@etcd-ops/core';
import { DeletionReview } from '../deletions/deletion-review.ts';
import { UploaderFixture } from './uploader-fixture.ts';

const [endpoint = '', folder = '', cluster = '', ...texts] = process.argv.slice(2);
const ranges = texts.map((text) => {
  const [first = 0, last = 0] = text.split('-').map(Number);
  return { first, last, rows: 0, microseconds: 0 };
});

await using fixture = await UploaderFixture.open([endpoint]);
const { spec, context, store } = fixture;
const { signal } = new AbortController();
const options = { spec, context, store, signal, packing: STORED_PLAIN };
const source = new LocalStore(folder);
for (const entry of (await readInventory(source, cluster)).timelines[0]!.deltas) {
  const delta = await openStoredDelta(source, entry, { isWhole: true });
  const times = await delta.times();
  const blocks: RowBlock[] = [];
  for await (const block of delta.rowBlocks()) blocks.push(RowBlock.parse(Buffer.from(block.bytes)));

  const before = process.cpuUsage();
  const review = new DeletionReview({ ...options, taskId: String(entry.first) });
  let next = 0;
  for (const block of blocks) {
    // One call for each frame, as the stream had them.
    for (let from = 0, to = 0; from < block.rowCount; from = to) {
      while (times[next]!.revision < block.main(from)) next++;
      const { revision: last, observedMs } = times[next]!;
      to = block.firstRowAbove(last);
      review.addRows(block, { from, to }, { last, observedMs });
    }
  }
  await review.review(delta.facts);
  const { user, system } = process.cpuUsage(before);

  const range = ranges.find(({ first, last }) => first <= entry.last && entry.last <= last);
  if (range === undefined) continue;
  range.microseconds += user + system;
  for (const { rowCount } of blocks) range.rows += rowCount;
}
console.log(JSON.stringify(ranges.map(({ microseconds, rows }) => microseconds / rows)));
