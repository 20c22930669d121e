import { resolve } from 'node:path';
import { withoutCredentials } from '@etcd-ops/bus';
import { asOfFlags } from '../options/as-of-option.ts';
import { flagName, type Flags } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { fileSourceFlags } from '../options/keys-options.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { writerFlags } from '../options/writer-options.ts';

const { endpoints, cacert, cert, key: keyFile, insecureSkipTlsVerify, etcdUsername, etcdPasswordFile } = etcdFlags;
const REACH_FLAGS: Flags = { endpoints, cacert, cert, key: keyFile };
const USER_FLAGS: Flags = { insecureSkipTlsVerify, etcdUsername, etcdPasswordFile, ...writerFlags };

const STORE_FLAGS: Flags = {
  ...repositoryFlags,
  ...asOfFlags,
  ...destinationFlags,
  ...layoutFlags,
  // The arguments of --identity-command may contain a token.
  identityFile: identityFlags.identityFile,
};
const SOURCE_FLAGS: Flags = { ...fileSourceFlags, ...STORE_FLAGS, ...REACH_FLAGS };
const FLEET_FLAGS: Flags = { ...natsFlags, ...natsOpsFlags };

type Given = Readonly<Record<string, unknown>>;

/** Returns the flags with which another command reads the same backups, in any directory. None of them contains a secret. */
export function storeFlagsOf(options: Given): string[] {
  const isFile = (options['fromFile'] ?? options['dataDir']) !== undefined;
  const isFolder = !isFile && options['storageProvider'] === 'Local';
  const bucket = isFolder ? { bucket: resolve(String(options['bucket'])) } : {};
  return flagsOf({ ...withAbsolutePaths(options), ...bucket }, { ...fileSourceFlags, ...STORE_FLAGS });
}

/** Returns the flags of the repository alone: a repair adds a backup to it, and takes none of those for reading. */
export function repositoryFlagsOf(options: object): string[] {
  const given = withAbsolutePaths(options as Given);
  const { storageProvider = 'Local', bucket } = given;
  const isFolder =
    storageProvider === 'Local' && typeof bucket === 'string' && bucket !== repositoryFlags.bucket.defaultValue;
  return flagsOf({ ...given, ...(isFolder ? { bucket: resolve(bucket) } : {}) }, repositoryFlags);
}

/** Returns the flags with which another command writes to the same running cluster, in any directory. None of them contains a secret. */
export function etcdFlagsOf(options: object): string[] {
  const given = withAbsolutePaths(options as Given);
  // Without a file for the password, the name of the user may contain it.
  const user = typeof given['etcdUsername'] === 'string' ? given['etcdUsername'] : undefined;
  const reader = given['etcdPasswordFile'] === undefined ? user?.split(':')[0] : user;
  // Commands write only as a user that is named for it.
  const writer =
    given['writeUsername'] === undefined ? { writeUsername: reader, writePasswordFile: given['etcdPasswordFile'] } : {};
  return flagsOf({ ...given, etcdUsername: reader, ...writer }, { ...REACH_FLAGS, ...USER_FLAGS });
}

function withAbsolutePaths(options: Given): Given {
  const flags: Flags = { ...SOURCE_FLAGS, ...USER_FLAGS, ...FLEET_FLAGS };
  const absolute = (path: unknown): unknown => (typeof path === 'string' && path !== '-' ? resolve(path) : path);
  return Object.fromEntries(
    Object.entries(options).map(([key, value]) => {
      if (flags[key]?.completes === undefined || key === 'bucket') return [key, value];
      return [key, Array.isArray(value) ? value.map(absolute) : absolute(value)];
    }),
  );
}

/** Returns the flags with which another command reaches the same fleet. None of them contains a secret. */
export function fleetFlagsOf({ nats = [], ...options }: { nats?: readonly string[] }): string[] {
  return flagsOf({ ...withAbsolutePaths(options), nats: nats.map(withoutCredentials) }, FLEET_FLAGS);
}

/** Returns the flags that gave these options, without those that are at their default. */
export function flagsOf(options: object, flags: Flags = SOURCE_FLAGS): string[] {
  return Object.entries(flags).flatMap(([key, { defaultValue, readTime }]) => {
    const value = (options as Readonly<Record<string, unknown>>)[key];
    if (value === undefined || value === false || value === defaultValue) return [];
    const name = `--${flagName(key)}`;
    if (value === true) return [name];
    if (readTime !== undefined) return [name, new Date(value as number).toISOString()];
    return (Array.isArray(value) ? value : [value]).flatMap((one) => [name, String(one)]);
  });
}
