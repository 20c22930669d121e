import { prefixRange, type KeySelection } from '@etcd-ops/core';
import type { ObjectSelector } from './select-objects.ts';

/** Converts a selection of Kubernetes objects to a selection of their etcd keys. */
export function selectionOfObjects(selector: ObjectSelector): KeySelection {
  return {
    ranges: selector.prefixes.map((prefix) => prefixRange(Buffer.from(prefix))),
    isSelected: (key) => selector.select(key) !== undefined,
  };
}
