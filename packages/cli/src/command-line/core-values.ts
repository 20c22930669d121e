// Loaded instead of the whole package, which would put all of the core into one chunk of the bundle.
export { encodeClusterName, readValue } from '@etcd-ops/core';
