import type { Revision } from '../../formats/rows/revision.ts';

/** How a key changed between two states of a cluster. A key created and deleted in between is not a change. */
export interface KeyChange {
  key: Buffer;
  change: 'created' | 'changed' | 'deleted';
  /** The last revision that changed the key, or undefined if the later state does not have the key. */
  revision: Revision | undefined;
  /** Size of the stored KeyValue afterwards; 0 for a deletion. */
  storedBytes: number;
  /**
   * Set if the change exists only in an earlier timeline of the cluster, which ended when the cluster was restored. The value is the number
   * of that timeline.
   */
  timeline?: number | undefined;
}
