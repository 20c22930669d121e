/** Size to which etcd preallocates a segment (64 * 1000 * 1000; etcd server/storage/wal). */
export const WAL_FILE_BYTES = 64_000_000;

/**
 * The WAL space that etcd needs at startup. It allocates the rest of its last segment (ZeroToEnd in fileutil.go) and the next segment
 * (file_pipeline.go). Without space for the next segment, etcd runs until the last segment is full, and then exits.
 */
export const WAL_START_BYTES = 2 * WAL_FILE_BYTES;
