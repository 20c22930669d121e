// Loaded instead of the whole package, which would put all of the core into one chunk of the bundle.
export { EtcdOpsError, Identities, LEVEL_DEFAULT, LEVEL_MAX, readRecipients } from '@etcd-ops/core';
