/** The description of a parallel file copy, which `copyBeside` passes to each of its worker threads. */
export interface CopyJob {
  /** File descriptors. */
  source: number;
  target: number;
  /** Size of the source. */
  bytes: number;
  /** The offset from which bytes are read but not written. */
  writtenBytes: number;
  pieceBytes: number;
  /** A shared counter with the index of the first piece that no thread has taken. */
  next: Int32Array<SharedArrayBuffer>;
}

/** A piece of the file that has been copied. All pieces but the last have the same size. */
export interface CopiedPiece {
  index: number;
  bytes: number;
  crc32: number;
}
