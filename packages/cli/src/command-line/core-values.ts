// Re-exports what the parser needs from the core. An `import()` of the whole package would put all of it into one chunk of the bundle.
export { readValue } from '@etcd-ops/core';
