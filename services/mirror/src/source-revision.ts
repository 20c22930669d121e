import { scanKeyValue, type RowBlock } from '@etcd-ops/core';
import { isReserved, type KeyMapping, type MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { selfMirrorError } from './refuse-source.ts';

/** One change of the source. It is a put if it has a value, and a deletion otherwise. */
export interface SourceChange {
  /** The position of the change within its revision. */
  sub: number;
  /** The name of the key at the target. */
  key: Buffer;
  value: Buffer | undefined;
  /** The lease id at the source, or 0n if the key has no lease. */
  lease: bigint;
}

/** One transaction of the source, limited to the mirrored keys. */
export interface SourceRevision {
  revision: number;
  changes: SourceChange[];
  /** The time by which the source had reached this revision, or 0 if that is unknown. */
  observedMs: number;
}

/**
 * The offset of the sub revision's low four bytes in a bbolt revision key. The key consists of the main revision (8 bytes), a separator and
 * the sub revision, whose high four bytes are never used.
 */
const SUB_OFFSET = 13;
const REVISION_KEY_BYTES = 17;

/** Groups rows by revision. The rows arrive in blocks, and a revision can begin in one block and end in the next. */
export class RevisionReader {
  readonly #mapping: KeyMapping;
  readonly #target: Pick<MirrorTarget, 'isOwnCheckpoint'> | undefined;
  #unfinished: SourceRevision | undefined;

  /** @param target If given, rows that contain its own checkpoint are rejected, because the source is then the target itself. */
  constructor(mapping: KeyMapping, target?: Pick<MirrorTarget, 'isOwnCheckpoint'>) {
    this.#mapping = mapping;
    // The check is needed only if a mirror onto its own source would copy its own writes again.
    this.#target = mapping.overlapsItself ? target : undefined;
  }

  /**
   * Adds the rows from `first` up to, but not including, `end`, and returns the revisions that are complete. The newest revision is held
   * back, because it may continue in the next block. The reader copies any bytes that it keeps.
   * @throws EtcdOpsError MIRROR_ONTO_SOURCE when the source is the target itself.
   */
  add(block: RowBlock, first: number, end: number, observedMs: number): SourceRevision[] {
    const complete: SourceRevision[] = [];
    for (let row = first; row < end; row++) {
      const revision = block.main(row);
      let current = this.#unfinished;
      if (current?.revision !== revision) {
        if (current !== undefined) complete.push(current);
        this.#unfinished = current = { revision, changes: [], observedMs };
      }
      const change = this.#changeOf(block, row);
      if (change !== undefined) current.changes.push(change);
    }
    return complete;
  }

  /** Returns the last revision. Call it only when that revision is known to be complete. */
  end(): SourceRevision[] {
    const last = this.#unfinished;
    this.#unfinished = undefined;
    return last === undefined ? [] : [last];
  }

  /** Decodes one row. Returns undefined if its key is not mirrored. */
  #changeOf(block: RowBlock, row: number): SourceChange | undefined {
    const isDeletion = block.isTombstone(row);
    const start = block.offsets[row]!;
    // A row is a revision key followed by an encoded KeyValue. The revision key of a tombstone has one more byte.
    const pair = scanKeyValue(
      block.data.subarray(start + REVISION_KEY_BYTES + (isDeletion ? 1 : 0), block.offsets[row + 1]),
    );
    // Check every key, including the mirrored keys. Otherwise the checkpoint key could be copied below another prefix, where it would no
    // longer be recognised as one of the mirror's reserved keys.
    if (this.#target !== undefined && isReserved(pair.key) && this.#target.isOwnCheckpoint(pair.key, pair.value)) {
      throw selfMirrorError(this.#mapping);
    }
    const key = this.#mapping.toTarget(pair.key);
    if (key === undefined) return undefined;
    const sub = block.data.readUInt32BE(start + SUB_OFFSET);
    return isDeletion
      ? { sub, key, value: undefined, lease: 0n }
      : { sub, key, value: Buffer.from(pair.value), lease: pair.lease };
  }
}
