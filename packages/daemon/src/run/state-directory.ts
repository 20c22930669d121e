/** The names of the default state directories. `claimStateDir` chooses the one that a backup uses, and `findStateDir` looks for it. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { encodeClusterName, flagsOfStore, type StoreSpec } from '@etcd-ops/core';
import { orUndefined } from './or-undefined.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The options of a command that select a repository. */
export interface RepositoryName {
  storageProvider: string;
  bucket: string;
  clusterName: string;
  storeFolder?: string | undefined;
  storeEndpoint?: string | undefined;
  storeAccount?: string | undefined;
}

/**
 * The file that marks an unfinished move. It is in the new state directory, and contains the path of the previous one, which stays valid
 * for as long as it exists.
 */
export const MOVE_NOTE = 'move-from';
/** The `StateDirectory=` of the systemd units, which is also the home directory of their user. */
const SERVICE_STATE = '/var/lib/etcd-ops';
const ENDPOINT_VARIABLES: Readonly<Record<string, string[]>> = {
  S3: ['AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'],
  OSS: ['OSS_ENDPOINT'],
};
/** Linux gives up after this many symbolic links too (path_resolution(7)). */
const LINKS_MAX = 40;

export function repositoryName(store: StoreSpec, clusterName: string): RepositoryName {
  return { ...flagsOfStore(store), storageProvider: store.provider, bucket: store.bucket, clusterName };
}

/** Returns the directory that holds this user's state directories, following the XDG Base Directory Specification. */
export function userStateRoot(environment: Environment): string {
  const { XDG_STATE_HOME: stateHome = '', HOME: given = '' } = environment;
  // sudo may keep the caller's HOME. Directories that root created there would lock that user out.
  const isBorrowed = process.getuid?.() === 0 && (orUndefined(() => statSync(given).uid) ?? 0) !== 0;
  const home = isAbsolute(given) && !isBorrowed ? given : (orUndefined(() => userInfo().homedir) ?? '/');
  // The service ignores XDG_STATE_HOME, because commands look for its state without knowing its environment.
  if ([SERVICE_STATE, serviceStateRoot(environment)].includes(home)) return home;
  return isAbsolute(stateHome) ? join(stateHome, 'etcd-ops') : stateRootOfHome(home);
}

export function stateRootOfHome(home: string): string {
  return resolve('/', home, '.local', 'state', 'etcd-ops');
}

export function serviceStateRoot({ ETCD_OPS_SYSTEM_ROOT: systemRoot = '' }: Environment): string {
  return join(systemRoot, SERVICE_STATE);
}

/** Returns `<store>/<cluster>`, the path of a default state directory below its root. All spellings of a store give the same path. */
export function stateDirName(repository: RepositoryName, environment: Environment): string {
  const { storageProvider, bucket, clusterName, storeFolder = '', storeAccount = '' } = repository;
  const cluster = encodeClusterName(clusterName);
  if (storageProvider === 'Local') return join(`folder-${shortHash(followLinks(resolve(bucket)))}`, cluster);
  const ofVariables = ENDPOINT_VARIABLES[storageProvider]?.map((name) => environment[name]).find(Boolean);
  const endpoint = repository.storeEndpoint ?? ofVariables ?? '';
  // The scheme is left out, so that turning on TLS keeps the directory.
  const server = endpoint.toLowerCase().replaceAll(/^https?:\/\/|\/+$/g, '');
  const location = [storageProvider, server, storeAccount, bucket, storeFolder.replaceAll(/^\/+|\/+$/g, '')];
  return join(`${encodeClusterName(bucket)}-${shortHash(location.join('\n'))}`, cluster);
}

/** Returns the default state directory of versions up to 0.11: inside a local store, or else below the working directory. */
export function formerStateDir(
  { storageProvider, bucket, clusterName }: RepositoryName,
  workingDirectory = '.',
): string {
  const cluster = encodeClusterName(clusterName);
  return storageProvider === 'Local'
    ? resolve(bucket, '.etcd-ops', cluster)
    : resolve(workingDirectory, '.etcd-ops', encodeClusterName(bucket), cluster);
}

/** Returns whether a path is inside the directory of a local store, where other users may be able to read and write it. */
export function isInStore(path: string, { provider, bucket }: StoreSpec): boolean {
  const real = (one: string): string => (existsSync(one) ? realpathSync(one) : resolve(one));
  return (
    provider === 'Local' && [resolve, real].some((form) => join(form(path), sep).startsWith(join(form(bucket), sep)))
  );
}

export function readNote(stateDir: string, name: string): string | undefined {
  return orUndefined(() => readFileSync(join(stateDir, name), 'utf8'));
}

export function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

/** Resolves symbolic links, even if their target is missing. A store must keep its name while its share is not mounted. */
export function followLinks(path: string, linksLeft = LINKS_MAX): string {
  if (path === dirname(path)) return path;
  const parent = followLinks(dirname(path), linksLeft);
  const joined = join(parent, basename(path));
  const target = linksLeft === 0 ? undefined : orUndefined(() => readlinkSync(joined));
  return target === undefined ? joined : followLinks(resolve(parent, target), linksLeft - 1);
}
