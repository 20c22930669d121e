// Re-exports what `packing-options.ts` needs from the core. An `import()` of the whole package would put all of it into one chunk of the
// bundle.
export { EtcdOpsError, Identities, LEVEL_DEFAULT, LEVEL_MAX, readRecipients } from '@etcd-ops/core';
