// A command loads this file instead of the whole package, so that a service's process holds nothing of the others.
export { runService } from '@etcd-ops/daemon';
