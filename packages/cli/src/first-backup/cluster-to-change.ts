import { clusterSpecSchema, storingIn, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, isMissing, type ObjectStore } from '@etcd-ops/core';
import { addressOf, isLoopback } from '@etcd-ops/core/addresses';
import { parseEndpoint } from '@etcd-ops/etcd-client';
import { shellLine } from '@etcd-ops/texts';
import { withEtcdctlVariables } from '../daemon/etcdctl-variables.ts';
import { passwordFileOf } from '../daemon/password-file.ts';
import type { AsOfOptions } from '../options/as-of-option.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf, withoutReplacedUsers } from '../options/etcd-spec.ts';
import { identitiesOf, recipientsSpecOf } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { withoutMissingFiles } from '../store/daemon-specs.ts';
import { connectFleet, readFleetSpec, type NatsOptions } from '@etcd-ops/daemon';
import { isSameLocation, readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import { chooseEncryption, type EncryptionOptions } from '../store/choose-encryption.ts';

type ClusterOptions = EtcdOptions & RepositoryOptions & AsOfOptions & NatsOptions & EncryptionOptions;

export interface ClusterToChange<Options> extends AsyncDisposable {
  /** The cluster's settings. Their recipients are not verified, so a backup MUST use `forBackup` instead. */
  readonly cluster: ClusterSpec;
  forBackup(urgency?: Pick<EncryptionOptions, 'isEmergency'>): Promise<ClusterSpec>;
  /** False if neither a fleet nor the repository has the cluster's settings. */
  readonly isConfigured: boolean;
  /** The command's options. With --nats, the repository options come from the fleet. */
  readonly options: Options;
}

/**
 * Returns the configuration of a cluster that a command is about to back up and then change, as `recover` and `members remove` do. This
 * safety backup must have the same settings as the daemon's backups. The settings therefore come from the fleet (--nats), or from the copy
 * of its settings that the daemon saved in the repository. Flags override these settings. An attacker could forge the copy in the
 * repository, so that copy is not trusted to select the encryption recipients or the server that receives a password.
 */
export async function clusterToChange<Options extends ClusterOptions>(
  given: Options,
): Promise<ClusterToChange<Options>> {
  const fleetSpec = given.nats === undefined ? undefined : await readManagedSpec(given);
  const located = fleetSpec === undefined ? given : { ...given, ...optionsOfStore(fleetSpec.store) };
  const options = await withEtcdctlVariables(located);
  await using opened = new AsyncDisposableStack();
  const password = opened.use(await passwordFileOf(options));
  const storeLocation = fleetSpec?.store ?? storeSpec(options);
  const etcdFromFlags = etcdSpecOf({ ...options, ...password.options });
  const { endpoints, tls, auth, maintenanceAuth } = etcdFromFlags;
  const savedSpec =
    fleetSpec === undefined
      ? await readRecordedSpec(storeLocation, options, etcdFromFlags)
      : withoutReplacedUsers(fleetSpec, etcdFromFlags);
  const usesGivenEndpoints = options.endpoints !== undefined || savedSpec === undefined;
  // Start from the saved settings, if there are any, and override them with the flags.
  const cluster = clusterSpecSchema.parse({
    ...(savedSpec === undefined
      ? { version: 1, name: options.clusterName, store: storeLocation }
      : storingIn(savedSpec, withRecordedSse(storeLocation, savedSpec))),
    ...(usesGivenEndpoints ? { endpoints } : {}),
    ...(tls === undefined ? {} : { tls }),
    ...(auth === undefined ? {} : { auth }),
    ...(maintenanceAuth === undefined ? {} : { maintenanceAuth }),
    timeouts: {
      ...savedSpec?.timeouts,
      connectMs: options.etcdConnectionTimeout,
      // Use the longer of the flag's timeout and the saved one. The flag's default may be too short for a large database.
      snapshotMs: Math.max(options.etcdSnapshotTimeout, savedSpec?.timeouts.snapshotMs ?? 0),
      defragMs: Math.max(options.etcdDefragTimeout, savedSpec?.timeouts.defragMs ?? 0),
    },
  });
  const forBackup: ClusterToChange<Options>['forBackup'] = async (urgency) => {
    const encryption =
      fleetSpec === undefined
        ? await withStore(storeLocation, options, (store) =>
            chooseEncryption(store, savedSpec, { ...options, ...urgency }),
          )
        : await encryptionOfFleet(fleetSpec, options);
    return { ...cluster, ...(encryption && { encryption }) };
  };
  const kept = opened.move();
  return {
    cluster,
    forBackup,
    options,
    isConfigured: savedSpec !== undefined,
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Adds the daemon's server-side encryption setting, because the bucket's policy may refuse uploads without it. */
function withRecordedSse(location: ClusterSpec['store'], stored: ClusterSpec): ClusterSpec['store'] {
  if (!isSameLocation(stored.store, location) || !('sse' in stored.store)) return location;
  return { sse: stored.store.sse, ...location } as ClusterSpec['store'];
}

/** Returns the encryption settings for a fleet's cluster. If the fleet's recipients file is on another host, the user's key is used. */
async function encryptionOfFleet(
  { encryption }: ClusterSpec,
  options: EncryptionOptions,
): Promise<ClusterSpec['encryption']> {
  const { recipients = [], recipientsFile } = encryption ?? {};
  // The user's keys are read only if the recipients file is missing on this host.
  const identities =
    recipientsFile === undefined || !isMissing(recipientsFile) ? undefined : await identitiesOf(options);
  return (
    recipientsSpecOf(options) ??
    (identities === undefined ? encryption : { recipients: [...recipients, ...identities.confirmed] })
  );
}

async function readManagedSpec(options: ClusterOptions): Promise<ClusterSpec> {
  await using bus = await connectFleet(options);
  return (await readFleetSpec(bus, options.clusterName)).spec;
}

/**
 * Opens the store for one read. With --store-as-of, the store is read as it was at the given time, because an attacker may since have
 * forged the cluster settings that are saved in the store.
 */
async function withStore<Result>(
  location: ClusterSpec['store'],
  options: AsOfOptions,
  read: (store: ObjectStore) => Promise<Result>,
): Promise<Result> {
  await using store = await openGivenStore(location, options);
  return await read(store);
}

/**
 * Reads the cluster settings that are saved in the repository. Forged settings could name any local file as the password file, and make
 * this command send the file's content to any server. The saved etcd login is therefore used only if the user has specified the etcd server
 * or its CA. If the login is ignored and etcd requires one, the user sees etcd's authentication error.
 */
async function readRecordedSpec(
  location: ClusterSpec['store'],
  options: ClusterOptions,
  etcdFromFlags: ReturnType<typeof etcdSpecOf>,
): Promise<ClusterSpec | undefined> {
  const stored = await withStore(location, options, (store) => readStoredSpec(store, options.clusterName));
  if (stored?.spec === undefined) return undefined;
  const { auth, maintenanceAuth, ...spec } = withoutMissingFiles(stored.spec);
  const hasGivenCa = etcdFromFlags.tls?.caFile !== undefined && etcdFromFlags.tls.insecureSkipVerify !== true;
  // The user has chosen the server if no stored TLS setting is used, and either the endpoints or a CA that verifies them are given.
  const usesNoStoredTls = etcdFromFlags.tls !== undefined || spec.tls === undefined;
  const isServerChosenByUser =
    usesNoStoredTls &&
    (options.endpoints !== undefined ||
      (hasGivenCa && spec.endpoints.every((one) => parseEndpoint(one, etcdFromFlags.tls).secure)));
  const isOnThisHost = usesNoStoredTls && spec.endpoints.map(addressOf).every(isLoopback);
  // A password from the flags may also be sent to this host. Otherwise refuse, and suggest the flags that confirm the stored settings.
  if ((etcdFromFlags.auth ?? etcdFromFlags.maintenanceAuth) !== undefined && !isServerChosenByUser && !isOnThisHost) {
    const flags = shellLine([
      ...(options.endpoints === undefined ? ['--endpoints', spec.endpoints.join()] : []),
      ...Object.entries(
        usesNoStoredTls ? {} : { cacert: spec.tls?.caFile, cert: spec.tls?.certFile, key: spec.tls?.keyFile },
      ).flatMap(([flag, path]) => (path === undefined ? [] : [`--${flag}`, path])),
      ...(!usesNoStoredTls && spec.tls?.insecureSkipVerify === true ? ['--insecure-skip-tls-verify'] : []),
    ]);
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'The password was not sent to etcd. The connection settings for etcd come only from the store, where someone could have forged them',
        zh: '访问 etcd 的方式仅来自存储中的记录，因此不发送密码',
      },
      remedy: { en: `If these settings are correct, add ${flags}`, zh: `若这些设置无误，请加上 ${flags}` },
    });
  }
  const isUsable = (login: NonNullable<ClusterSpec['auth']>): boolean =>
    isServerChosenByUser && !isMissing(login.passwordFile);
  return {
    ...spec,
    ...(auth && isUsable(auth) && { auth }),
    ...(maintenanceAuth && isUsable(maintenanceAuth) && { maintenanceAuth }),
  };
}
