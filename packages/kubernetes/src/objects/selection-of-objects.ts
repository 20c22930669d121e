import { prefixRange, type KeySelection } from '@etcd-ops/core';
import type { ObjectSelector } from './select-objects.ts';

/** The keys of selected Kubernetes objects. */
export function selectionOfObjects(selector: ObjectSelector): KeySelection {
  return {
    ranges: selector.prefixes.map((prefix) => prefixRange(Buffer.from(prefix))),
    isSelected: (key) => selector.select(key) !== undefined,
  };
}
