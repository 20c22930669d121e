export const DELTA_PERIOD_MS = 3_000;
/** The application writes to etcd this often. */
export const WRITE_PERIOD_MS = 2_000;
