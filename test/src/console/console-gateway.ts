import { snapshotDownloads } from '@etcd-ops/actions/restore';
import { LocalStore, openFileMoment, type MomentCacheOptions } from '@etcd-ops/core';
import {
  createGateway,
  FileSource,
  LocalReads,
  RepositorySource,
  type AuditLine,
  type Gateway,
  type SignInOptions,
} from '@etcd-ops/gateway';
import type { TempDir } from '@etcd-ops/test-kit';
import type { ShopRepository } from './shop-repository.ts';

/** The server of `etcd-ops ui` in this process, over the repository and its snapshot file. */
export async function consoleGateway(
  { bucket, cluster, snapshot }: ShopRepository,
  { scratch, pages, signIn }: { scratch: TempDir; pages?: string; signIn?: SignInOptions },
): Promise<Gateway & { faults: unknown[]; audit: AuditLine[] }> {
  const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
  const store = new LocalStore(bucket);
  const flags = ['--bucket', bucket, '--cluster-name', cluster];
  const repository = new RepositorySource({
    snapshotWriter: snapshotDownloads,
    name: cluster,
    store,
    identities: undefined,
    isTranslated: false,
    flags,
  });
  const faults: unknown[] = [];
  const audit: AuditLine[] = [];
  const gateway = await createGateway({
    reads: new LocalReads([repository, await snapshotSource(snapshot, cache)], cache),
    version: '0.0.0',
    pages,
    signIn,
    audit: (line) => audit.push(line),
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
    onFault: (error) => faults.push(error),
  });
  return { ...gateway, faults, audit, [Symbol.asyncDispose]: async () => await gateway[Symbol.asyncDispose]() };
}

/** A snapshot file as a source of the console. */
export async function snapshotSource(path: string, cache: MomentCacheOptions): Promise<FileSource> {
  await using newest = await openFileMoment(path, { cache });
  const { revision, compactRevision } = newest.facts;
  const flags = ['--from-file', path];
  return new FileSource({ path, shown: path, isTemporary: false, flags, revision, compactRevision });
}
