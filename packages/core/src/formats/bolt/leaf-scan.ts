import type { PageSource } from './block-cache.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import { boltDamaged, TREE_DEPTH_MAX } from './format.ts';
import { Page, type LeafView } from './page.ts';

/**
 * Yields all leaves of a tree in key order. For speed, leaves are read directly in the block cache, so a view is valid only until the next
 * step or the next read of the same file.
 * @throws EtcdOpsError BOLT_DAMAGED with the page and the failed check, also for a file with circular references.
 */
export function* scanLeaves(
  source: PageSource,
  rootPage: number,
  fromKey?: Uint8Array,
): Generator<LeafView, void, undefined> {
  // `branches` is the path from the root to the current leaf, and `positions` has the child that was taken from each branch.
  const branches: Page[] = [];
  const positions: number[] = [];
  const current = new Page();
  let depth = 0;
  let seekKey = fromKey;
  let lastKey = Buffer.allocUnsafe(64);
  let lastKeyBytes = 0;
  let pageId = rootPage;
  for (;;) {
    source.load(pageId, current, false);
    if (!current.isLeaf) {
      if (depth >= TREE_DEPTH_MAX) {
        throw boltDamaged(source.path, pageId, `the tree is deeper than ${TREE_DEPTH_MAX} levels`);
      }
      // Load the branch again as a copy, because it must outlast the loads of its children.
      const branch = (branches[depth] ??= new Page());
      source.load(pageId, branch, true);
      const position = seekKey === undefined ? 0 : branch.childIndexFor(seekKey);
      positions[depth++] = position;
      pageId = branch.child(position);
      continue;
    }
    if (current.count === 0 && depth > 0) throw boltDamaged(source.path, pageId, 'a leaf below a branch is empty');
    if (current.count > 0) {
      // Check that the keys keep ascending. This also stops an endless scan of a damaged file whose pages refer to each other in a circle.
      const start = current.keyOffset(0);
      if (compareBytes(current.buffer, start, start + current.keyLength(0), lastKey, 0, lastKeyBytes) <= 0) {
        throw boltDamaged(source.path, pageId, 'its keys do not follow those of the leaf before it');
      }
      // Copy the last key for the check of the next leaf.
      const last = current.count - 1;
      lastKeyBytes = current.keyLength(last);
      if (lastKeyBytes > lastKey.length) lastKey = Buffer.allocUnsafe(lastKeyBytes);
      const offset = current.keyOffset(last);
      for (let index = 0; index < lastKeyBytes; index++) lastKey[index] = current.buffer[offset + index]!;
    }
    // Only the first leaf can begin with keys below `fromKey`.
    current.first = seekKey === undefined ? 0 : current.lowerBound(seekKey);
    seekKey = undefined;
    if (current.first < current.count) yield current;
    // Climb to the nearest branch that has another child, and continue with that child.
    while (depth > 0 && positions[depth - 1]! + 1 >= branches[depth - 1]!.count) depth--;
    if (depth === 0) return;
    pageId = branches[depth - 1]!.child(++positions[depth - 1]!);
  }
}
