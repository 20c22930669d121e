// These need the test runner, so they stay out of `@etcd-ops/core/testing`, which plain programs import too.
export { describeObjectStore } from './object-store-conformance.ts';
export { describeVersions } from './versions-conformance.ts';
