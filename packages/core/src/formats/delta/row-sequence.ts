import { readMain, type Revision } from '../rows/revision.ts';
import { RevisionDigest, type RowBlock } from '../rows/row-block.ts';

/**
 * Checks that no row is missing from a delta. Main revisions must be contiguous, and the sub revisions of each must count 0, 1, 2, ... It
 * also hashes the rows of the last revision, for the delta's footer.
 */
export class RowSequence {
  readonly #errorFor: (rule: string) => Error;
  #digest: RevisionDigest | undefined;
  /** The sub revision of the most recently added row. */
  #sub = 0;
  firstRevision: Revision = 0;
  /** The revision of the most recently added row, or 0 if none has been added. */
  lastRevision: Revision = 0;
  rowCount = 0;

  constructor(errorFor: (rule: string) => Error) {
    this.#errorFor = errorFor;
  }

  get lastRevisionRows(): number {
    return this.#digest?.rowCount ?? 0;
  }

  add(block: RowBlock, fromRow: number, toRow: number): void {
    const { data, offsets } = block;
    let main = this.lastRevision;
    let sub = this.#sub;
    let lastRevisionStart = fromRow;
    for (let row = fromRow; row < toRow; row++) {
      const offset = offsets[row]!;
      const rowMain = readMain(data, offset);
      // The sub revision follows the 8 bytes of the main revision and a separator, and has the same encoding.
      const rowSub = readMain(data, offset + 9);
      if (rowMain === main && rowSub === sub + 1) {
        sub = rowSub;
        continue;
      }
      // Otherwise the row must begin the next revision. The very first row (`main` is 0) may begin any revision above 0.
      if (rowSub !== 0 || (rowMain !== main + 1 && main !== 0) || rowMain === 0) {
        throw this.#gapError(rowMain, rowSub, main, sub);
      }
      if (main === 0) this.firstRevision = rowMain;
      main = rowMain;
      sub = 0;
      lastRevisionStart = row;
    }
    this.#digestLast(block, lastRevisionStart, toRow, main);
    this.lastRevision = main;
    this.#sub = sub;
    this.rowCount += toRow - fromRow;
  }

  /** Ends the sequence, and returns the digest of the rows in `lastRevision` (see `RevisionDigest`). */
  finishDigest(): string {
    return this.#digest?.hex() ?? '';
  }

  /** Hashes the rows of the highest revision so far. Hashing all revisions would cost more than all the other checks together. */
  #digestLast(block: RowBlock, fromRow: number, toRow: number, main: Revision): void {
    if (fromRow === toRow) return;
    if (main !== this.lastRevision || this.#digest === undefined) this.#digest = new RevisionDigest();
    for (let row = fromRow; row < toRow; row++) this.#digest.update(block.key(row), block.value(row));
  }

  #gapError(rowMain: Revision, rowSub: number, main: Revision, sub: number): Error {
    if (main === 0) {
      return this.#errorFor(`the first row is (${rowMain}, ${rowSub}), which is not the first row of its revision`);
    }
    return this.#errorFor(`row (${rowMain}, ${rowSub}) does not follow row (${main}, ${sub})`);
  }
}
