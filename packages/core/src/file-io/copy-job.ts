/** The description of a parallel file copy, which `copyBeside` passes to each of its worker threads. */
export interface CopyJob {
  /** File descriptors. */
  source: number;
  target: number;
  /** Size of the source. */
  bytes: number;
  /** Only the bytes before this offset are written to the target. The rest of the source is only read. */
  writtenBytes: number;
  pieceBytes: number;
  /** A counter that the threads share. It holds the index of the next chunk of the file that no thread has started to copy. */
  next: Int32Array<SharedArrayBuffer>;
}

/** A piece of the file that has been copied. All pieces but the last have the same size. */
export interface CopiedPiece {
  index: number;
  bytes: number;
  crc32: number;
}
