import { keyAfter, monotonicMs, prefixRange, type KeyRange } from '@etcd-ops/core';
import type { TreePage } from '../browse/schemas/moments.ts';
import { type Child, childOf, endOfChild, itemOf, type TreeOptions } from '../browse/keys/key-tree.ts';

/** After this many keys of one folder have been listed, the rest is counted with a count-only Range request. */
const READ_OF_FOLDER_MAX = 5_000;
/** After this time, a page is returned with the folders found so far. */
const PAGE_MS_MAX = 2_500;

export interface CountableKeys {
  keys(range: KeyRange): AsyncIterable<{ key: Buffer }>;
  count(range: KeyRange): Promise<number>;
}

/** Returns one level of the key tree of a running cluster. Of a large folder, only some keys are listed, and the rest are counted. */
export async function liveTree(
  moment: CountableKeys,
  { prefix, separator, after, limit }: Omit<TreeOptions, 'now'>,
  { pageMsMax = PAGE_MS_MAX } = {},
): Promise<TreePage> {
  const { from: start, to } = prefixRange(prefix);
  const endsMs = monotonicMs() + pageMsMax;
  const children: Child[] = [];
  let from = after === undefined ? start : endOfChild(after, separator);
  // Each pass lists keys until a folder turns out to be large. That folder is counted instead, and the next pass starts after it.
  while (from !== undefined) {
    let resumeAt: Uint8Array | undefined;
    for await (const { key } of moment.keys({ from, to })) {
      let child = children.at(-1);
      if (child === undefined || !contains(child, key)) {
        // A new child begins. End the page before it if the page is full or the time is up.
        if (child !== undefined && (children.length === limit || monotonicMs() > endsMs)) {
          return { ...pageOf(children, prefix), next: child.start.toString('base64url') };
        }
        children.push((child = childOf(key, prefix.length, separator)));
      }
      if (++child.keys < READ_OF_FOLDER_MAX || !child.isFolder) continue;
      resumeAt = endOfChild(child.start, separator);
      child.keys += await moment.count({ from: keyAfter(key), to: resumeAt });
      break;
    }
    from = resumeAt;
  }
  return pageOf(children, prefix);
}

function contains({ start, isFolder }: Child, key: Buffer): boolean {
  return isFolder && key.subarray(0, start.length).equals(start);
}

function pageOf(children: readonly Child[], prefix: Buffer): TreePage {
  return { items: children.map((child) => itemOf(child, prefix.length)) };
}
