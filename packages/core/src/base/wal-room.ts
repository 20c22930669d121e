/** Size to which etcd preallocates a segment (64 * 1000 * 1000; etcd server/storage/wal). */
export const WAL_FILE_BYTES = 64_000_000;
