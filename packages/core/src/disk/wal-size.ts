/** Size to which etcd preallocates a segment (64 * 1000 * 1000; etcd server/storage/wal). */
export const WAL_FILE_BYTES = 64_000_000;

/**
 * The WAL space that etcd needs at startup. etcd allocates the rest of its current WAL segment (ZeroToEnd in fileutil.go), and one more
 * segment (file_pipeline.go). If the extra segment does not fit, etcd runs until the current segment is full, and then exits.
 */
export const WAL_START_BYTES = 2 * WAL_FILE_BYTES;
