import { resolve } from 'node:path';
import { withoutCredentials } from '@etcd-ops/bus';
import type { NatsOptions, OpsOptions } from '@etcd-ops/daemon';
import type { NatsReach } from '@etcd-ops/gateway';
import { asOfFlags } from '../options/as-of-option.ts';
import type { Flags } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { flagWords } from '../options/flag-words.ts';
import { fileSourceFlags } from '../options/keys-options.ts';
import { layoutFlags } from '../options/layout-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { writerFlags } from '../options/writer-options.ts';

const { endpoints, cacert, cert, key: keyFile, insecureSkipTlsVerify, etcdUsername, etcdPasswordFile } = etcdFlags;
const REACH_FLAGS: Flags = { endpoints, cacert, cert, key: keyFile };
const READER_FLAGS: Flags = { ...REACH_FLAGS, insecureSkipTlsVerify, etcdUsername, etcdPasswordFile };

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
export function storeFlagsOf(options: Given, flags: Flags = { ...fileSourceFlags, ...STORE_FLAGS }): string[] {
  const { storageProvider = 'Local', bucket } = options;
  const isFile = (options['fromFile'] ?? options['dataDir']) !== undefined;
  const isFolder = !isFile && storageProvider === 'Local' && typeof bucket === 'string';
  return flagsOf({ ...withAbsolutePaths(options), ...(isFolder ? { bucket: resolve(bucket) } : {}) }, flags);
}

/** Returns the flags of the repository alone, for a repair, which adds a backup. Without a bucket, it finds the daemon's. */
export function repositoryFlagsOf(options: object): string[] {
  const { bucket, ...others } = options as Given;
  return storeFlagsOf(bucket === repositoryFlags.bucket.defaultValue ? others : { ...others, bucket }, repositoryFlags);
}

/** Returns the flags with which another command writes to the same running cluster, in any directory. None of them contains a secret. */
export function etcdFlagsOf(options: object, flags: Flags = { ...READER_FLAGS, ...writerFlags }): string[] {
  const given = withAbsolutePaths(options as Given);
  // Without a file for the password, the name of the user may contain it.
  const user = typeof given['etcdUsername'] === 'string' ? given['etcdUsername'] : undefined;
  const reader = given['etcdPasswordFile'] === undefined ? user?.split(':')[0] : user;
  // Commands write only as a user that is named for it.
  const writer =
    given['writeUsername'] === undefined ? { writeUsername: reader, writePasswordFile: given['etcdPasswordFile'] } : {};
  return flagsOf({ ...given, etcdUsername: reader, ...writer }, flags);
}

/** Returns the etcd flags for a repair command. They omit the user for writing, which only commands that write keys accept. */
export function repairEtcdFlagsOf(options: object): string[] {
  return etcdFlagsOf(options, READER_FLAGS);
}

function withAbsolutePaths(options: Given): Given {
  const flags: Flags = { ...SOURCE_FLAGS, ...READER_FLAGS, ...writerFlags, ...FLEET_FLAGS };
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

/** Returns how another program reaches the same fleet. Where NATS has two accounts, requests go to OPS. */
export function natsReachOf(options: NatsOptions & OpsOptions): NatsReach {
  const given = withAbsolutePaths({ ...options }) as typeof options;
  const { natsOpsUser: user, natsOpsPasswordFile: passwordFile, natsOpsNkey: nkey, natsOpsCreds: creds } = given;
  const login =
    (user ?? nkey ?? creds) === undefined
      ? {
          user: given.natsUser,
          passwordFile: given.natsPasswordFile,
          tokenFile: given.natsTokenFile,
          nkey: given.natsNkey,
          creds: given.natsCreds,
        }
      : { user, passwordFile, nkey, creds };
  const servers = (given.nats ?? []).map(withoutCredentials);
  return { servers, ...login, cacert: given.natsCacert, cert: given.natsCert, key: given.natsKey };
}

/** Returns the flags that gave these options; by default those that name backups and their cluster. */
export function flagsOf(options: object, flags: Flags = SOURCE_FLAGS): string[] {
  return flagWords(options, flags);
}
