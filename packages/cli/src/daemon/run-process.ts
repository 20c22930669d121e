// The entry point of `etcd-ops service`. It is loaded instead of the whole package, so that a process holds only its own service.
export { runService } from '@etcd-ops/daemon';
