export { isRetriable, retry, retryDelayMs } from '@etcd-ops/core';
