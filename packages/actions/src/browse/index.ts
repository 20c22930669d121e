export { LocalReads } from './local-reads.ts';
export type { LocalPasts, MomentPlace, Reads, RemotePasts, SnapshotChoice } from './reads.ts';
export type { ClusterSource } from './sources/cluster-source.ts';
export type { RunningKeys } from './sources/continued-timeline.ts';
export { FileSource, type FileSourceOptions } from './sources/file-source.ts';
export { RepositorySource, type RepositorySourceOptions } from './sources/repository-source.ts';
export { isSecretKey } from './keys/secret-keys.ts';
export { withoutContent } from './keys/show-value.ts';
