/** Size to which etcd preallocates a segment (64 * 1000 * 1000; etcd server/storage/wal). */
export const WAL_FILE_BYTES = 64_000_000;

/**
 * At its start, etcd allocates the rest of its last segment (ZeroToEnd in fileutil.go) and the next one (file_pipeline.go). Without space
 * for the second, it serves until the first is full, and then exits.
 */
export const WAL_START_BYTES = 2 * WAL_FILE_BYTES;
