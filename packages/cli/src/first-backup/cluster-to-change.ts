import { existsSync } from 'node:fs';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { withEtcdctlVariables } from '../daemon/etcdctl-variables.ts';
import { passwordFileOf } from '../daemon/password-file.ts';
import type { AsOfOptions } from '../options/as-of-option.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf, withoutReplacedUsers } from '../options/etcd-spec.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { withoutMissingFiles } from '../store/daemon-specs.ts';
import { connectFleet, readFleetSpec, type NatsOptions } from '@etcd-ops/daemon';
import { isSamePlace, readStoredSpec } from '@etcd-ops/daemon/stored-specs';

type ClusterOptions = EtcdOptions & RepositoryOptions & AsOfOptions & NatsOptions & IdentityOptions;

export interface ClusterToChange<Options> extends AsyncDisposable {
  readonly cluster: ClusterSpec;
  /** False when neither a fleet nor the repository has its settings. */
  readonly isConfigured: boolean;
  /** The given options; with --nats, those for the repository come from the fleet. */
  readonly options: Options;
}

/**
 * Returns the configuration of a cluster that a command is about to back up and change, as `recover` and `members remove` do. That safety
 * backup must match the daemon's backups. So encryption, compression and endpoints come from the fleet (--nats) or from the record in the
 * repository, and flags override them.
 * @throws EtcdOpsError of the store and the bus, USAGE, CONFIG_INVALID.
 */
export async function clusterToChange<Options extends ClusterOptions>(
  given: Options,
): Promise<ClusterToChange<Options>> {
  const managed = given.nats === undefined ? undefined : await readManagedSpec(given);
  const located = managed === undefined ? given : { ...given, ...optionsOfStore(managed.store) };
  const options = await withEtcdctlVariables(located);
  await using opened = new AsyncDisposableStack();
  const password = opened.use(await passwordFileOf(options));
  const place = managed?.store ?? storeSpec(options);
  const own = etcdSpecOf({ ...options, ...password.options });
  const { endpoints, tls, auth, maintenanceAuth } = own;
  const stored = managed === undefined ? await readRecordedSpec(place, options) : withoutReplacedUsers(managed, own);
  const usesGivenEndpoints = options.endpoints !== undefined || stored === undefined;
  const cluster = clusterSpecSchema.parse({
    ...(stored ?? { version: 1, name: options.clusterName }),
    store: withRecordedSse(place, stored),
    ...(await encryptionFromHere(stored, options)),
    ...(usesGivenEndpoints ? { endpoints } : {}),
    ...(tls === undefined ? {} : { tls }),
    ...(auth === undefined ? {} : { auth }),
    ...(maintenanceAuth === undefined ? {} : { maintenanceAuth }),
    timeouts: {
      ...stored?.timeouts,
      connectMs: options.etcdConnectionTimeout,
      // A flag that is not given has its default, which may be too short for a database that was configured with more.
      snapshotMs: Math.max(options.etcdSnapshotTimeout, stored?.timeouts.snapshotMs ?? 0),
      defragMs: Math.max(options.etcdDefragTimeout, stored?.timeouts.defragMs ?? 0),
    },
  });
  const kept = opened.move();
  return { cluster, options, isConfigured: stored !== undefined, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Adds the daemon's server-side encryption setting, because the bucket's policy may refuse uploads without it. */
function withRecordedSse(place: ClusterSpec['store'], stored: ClusterSpec | undefined): ClusterSpec['store'] {
  if (stored === undefined || !isSamePlace(stored.store, place) || !('sse' in stored.store)) return place;
  return { sse: stored.store.sse, ...place } as ClusterSpec['store'];
}

/** Where the daemon's file of public keys is on another host, or no settings are recorded, a backup is encrypted to the user's key. */
async function encryptionFromHere(
  stored: ClusterSpec | undefined,
  options: IdentityOptions,
): Promise<Pick<ClusterSpec, 'encryption'>> {
  const { recipients = [], recipientsFile } = stored?.encryption ?? {};
  if (stored !== undefined && (recipientsFile === undefined || existsSync(recipientsFile))) return {};
  const own = (await identitiesOf(options))?.recipients;
  return own === undefined ? {} : { encryption: { recipients: [...recipients, ...own] } };
}

async function readManagedSpec(options: ClusterOptions): Promise<ClusterSpec> {
  await using bus = await connectFleet(options);
  return (await readFleetSpec(bus, options.clusterName)).spec;
}

async function readRecordedSpec(
  place: ClusterSpec['store'],
  options: ClusterOptions,
): Promise<ClusterSpec | undefined> {
  // The record is read as of --store-as-of, because it names the endpoints and may have been forged since.
  const store = await openGivenStore(place, options);
  try {
    const spec = (await readStoredSpec(store, options.clusterName))?.spec;
    return spec && withoutUnavailableLogins(withoutMissingFiles(spec));
  } finally {
    await store.close?.();
  }
}

/** Drops the logins whose password files are not on this host. If etcd needs a user, its own error then says so. */
function withoutUnavailableLogins({ auth, maintenanceAuth, ...spec }: ClusterSpec): ClusterSpec {
  const isHere = (one: ClusterSpec['auth']): boolean => one !== undefined && existsSync(one.passwordFile);
  return {
    ...spec,
    ...(auth !== undefined && isHere(auth) ? { auth } : {}),
    ...(maintenanceAuth !== undefined && isHere(maintenanceAuth) ? { maintenanceAuth } : {}),
  };
}
