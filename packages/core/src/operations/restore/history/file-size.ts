import { DENSE_SLACK_SHARE } from '../../../formats/bolt/tree-builder.ts';

/** The overhead of page headers and branch pages: 49 bytes for each leaf of at least 4,096 bytes, plus the higher levels of the tree. */
const TREE_SHARE = 0.014;
/**
 * The fixed overhead of a database file: the meta pages, the root bucket, the partly filled last page on each tree level, and the member
 * list.
 */
const FIXED_BYTES = 64 * 1024;

/** Returns an upper bound for the size of a densely packed bbolt file. `entryBytes` counts keys, values and their element headers. */
export function fileBytesMax(entryBytes: number): number {
  return Math.ceil((entryBytes / (1 - DENSE_SLACK_SHARE)) * (1 + TREE_SHARE)) + FIXED_BYTES;
}

/** Estimates the typical file size, assuming that each leaf has half of the maximum unused space. */
export function fileBytesExpected(entryBytes: number): number {
  return Math.ceil((entryBytes / (1 - DENSE_SLACK_SHARE / 2)) * (1 + TREE_SHARE / 2));
}
