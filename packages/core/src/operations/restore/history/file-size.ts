import { DENSE_SLACK_SHARE } from '../../../formats/bolt/tree-builder.ts';

/** Page headers and branches: 49 bytes for each leaf of at least 4,096, and the levels above. */
const TREE_SHARE = 0.014;
/** Meta pages, the root, the last pages of each level, and the membership. */
const FIXED_BYTES = 64 * 1024;

/** Returns an upper bound for the size of a densely packed bbolt file. `entryBytes` counts keys, values and their element headers. */
export function fileBytesMax(entryBytes: number): number {
  return Math.ceil((entryBytes / (1 - DENSE_SLACK_SHARE)) * (1 + TREE_SHARE)) + FIXED_BYTES;
}

/** Estimates the usual file size, assuming that a leaf has half of the permitted slack. */
export function fileBytesExpected(entryBytes: number): number {
  return Math.ceil((entryBytes / (1 - DENSE_SLACK_SHARE / 2)) * (1 + TREE_SHARE / 2));
}
