import type { Revision } from '../../formats/rows/revision.ts';

/** How a key changed between two moments. A key created and deleted in between is not a change. */
export interface KeyChange {
  key: Buffer;
  change: 'created' | 'changed' | 'deleted';
  /** Last revision that changed it; undefined when the later side does not have it. */
  revision: Revision | undefined;
  /** Size of the stored KeyValue afterwards; 0 for a deletion. */
  storedBytes: number;
  /** Set where only this timeline has the change, which ended before that of the later side began. */
  timeline?: number | undefined;
}
