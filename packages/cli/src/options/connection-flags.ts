import { resolve } from 'node:path';
import { asOfFlags } from './as-of-option.ts';
import { currentCall, type Call } from './call.ts';
import type { Flags } from './define-command.ts';
import { destinationFlags } from './destination-option.ts';
import { etcdFlags } from './etcd-options.ts';
import { flagWords, ANY_VALUE } from './flag-words.ts';
import { fileSourceFlags } from './keys-options.ts';
import { layoutFlags } from './layout-options.ts';
import { liveWriteFlags } from './live-write-options.ts';
import { natsFlags, natsOpsFlags } from './nats-options.ts';
import { identityFlags } from './packing-options.ts';
import { repositoryFlags } from './repository-options.ts';
import type { SavedOptions } from './saved-options.ts';
import { writerFlags } from './writer-options.ts';

const { endpoints, cacert, cert, key, insecureSkipTlsVerify, etcdUsername, etcdPasswordFile } = etcdFlags;
const ETCD = { endpoints, cacert, cert, key, insecureSkipTlsVerify };
// Suggested commands repeat only --identity-file, because the arguments of --identity-command may contain a token.
const { identityFile } = identityFlags;
const GROUPS = {
  backups: { ...fileSourceFlags, ...repositoryFlags, ...asOfFlags, ...destinationFlags, ...layoutFlags, identityFile },
  repository: repositoryFlags,
  reader: { ...ETCD, etcdUsername, etcdPasswordFile },
  writer: { ...ETCD, etcdUsername, etcdPasswordFile, ...writerFlags },
  fleet: { ...natsFlags, ...natsOpsFlags },
};

type Options = Record<string, unknown>;

/**
 * Returns the flags that select the same backups or cluster from any directory and any shell. Unlike `reachFlags`, which repeats only the
 * command line, the result includes settings from environment variables, files and the spec of a cluster.
 */
export function connectionFlags(group: keyof typeof GROUPS, options: object): string[] {
  const given = withAbsolutePaths(options, GROUPS[group]);
  const { storageProvider = 'Local', bucket, fromFile, dataDir, etcdUsername: user } = options as Options;
  // In three cases the bucket is not made absolute: it is remote, a file is read instead, or it is the default. `flagWords` omits the
  // default, and `recover` then finds the daemon's repository by itself.
  const isDefaultBucket = group === 'repository' && bucket === repositoryFlags.bucket.defaultValue;
  if (isDefaultBucket || storageProvider !== 'Local' || (fromFile ?? dataDir) !== undefined) given['bucket'] = bucket;
  // Pass the etcd user as --write-username too, because commands write keys only as the user of --write-username.
  if (given['writeUsername'] === undefined && typeof user === 'string') {
    // Without a password file, the user may be `name:password`, and the password must not be shown.
    given['writeUsername'] = given['etcdPasswordFile'] === undefined ? user.split(':')[0] : user;
    given['writePasswordFile'] = given['etcdPasswordFile'];
  }
  return flagWords(given, GROUPS[group]);
}

/**
 * Returns the flags that make a suggested `undelete` or `rollback` command use the same backups and cluster as the running command.
 * --destination is left out, because the undelete or rollback request already contains it.
 */
export function undoFlags(options: object, call: Pick<Call, 'settings'> | undefined = currentCall()): string[] {
  const { destination: _, ...given } = options as Options;
  if (given['nats'] !== undefined) {
    return ['--cluster-name', String(given['clusterName']), ...connectionFlags('fleet', given)];
  }
  const { encryptionConfig, writeUsername, writePasswordFile, ssh, sudoPasswordFile } = liveWriteFlags;
  // If one etcd user both reads and writes, as with --user, leave out the --write-* flags. They would name a temporary password file.
  const writer = given['etcdUsername'] === given['writeUsername'] ? {} : { writeUsername, writePasswordFile };
  return flagWords(withoutSaved(given, call), {
    config: ANY_VALUE,
    ...GROUPS.backups,
    // With --endpoints, the suggested command would not use SSH.
    ...(given['isOverSsh'] === true ? { ssh, sudoPasswordFile } : ETCD),
    encryptionConfig,
    ...writer,
    kubeconfig: ANY_VALUE,
    context: ANY_VALUE,
  });
}

/**
 * Removes settings from a suggested command if that command will read them from the configuration file of `init` anyway. The cluster name
 * is kept, so that the command does not apply a configuration file that describes another cluster. JSON output keeps every setting, because
 * a program may run the command on another machine.
 */
function withoutSaved(options: Options & SavedOptions, call: Pick<Call, 'settings'> | undefined): Options {
  const { savedByInit: saved, configPath, output } = options;
  if (saved === undefined || output === 'json') return options;
  // A saved bucket URL also implies the provider and the folder, unless those were set separately.
  const impliedByBucket = saved.includes('bucket')
    ? ['storageProvider', 'storeFolder'].filter((name) => !call?.settings.has(name))
    : [];
  const omitted = new Set([...saved, ...impliedByBucket]);
  const kept = Object.entries(options).filter(([name]) => name === 'clusterName' || !omitted.has(name));
  return { ...Object.fromEntries(kept), config: call?.settings.has('config') ? configPath : undefined };
}

/** Makes the values of path flags absolute. A path flag is one with shell completion (`completes`), and `-` is not a path. */
export function withAbsolutePaths(options: object, flags: Flags = GROUPS.fleet): Options {
  const absolute = (path: unknown): unknown =>
    Array.isArray(path) ? path.map(absolute) : typeof path === 'string' && path !== '-' ? resolve(path) : path;
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [
      name,
      flags[name]?.completes === undefined ? value : absolute(value),
    ]),
  );
}
