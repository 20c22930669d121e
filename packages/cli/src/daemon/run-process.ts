// The entry point of `etcd-ops service`. It is imported instead of the whole package, so that each process loads only its own service.
export { runService } from '@etcd-ops/daemon';
