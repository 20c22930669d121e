import { isDeepStrictEqual } from 'node:util';
import {
  checkRecipients,
  clusterRecordKey,
  decodeClusterRecord,
  decryptBuffer,
  encodeClusterRecord,
  encryptBuffer,
  orError,
  readClusterRecord,
  type ClusterRecord,
  type Identities,
  type ObjectStore,
} from '@etcd-ops/core';
import { z } from 'zod';
import { identitiesOf } from '../options/packing-options.ts';
import type { SettingsDraft } from './settings-draft.ts';

const RECORD_BYTES_MAX = 1024 * 1024;
/**
 * Settings whose files are shared between hosts. --notify-command is never shared, because write access to the store must not be enough to
 * make a host run a program.
 */
const FILE_SETTINGS = ['notifyUrlFile', 'notifySecretFile', 'notifyHeadersFile', 'heartbeatUrlFile'] as const;
const TEXT_SETTINGS = ['notifyFormat', 'notifyLanguage'] as const;

/**
 * The daemons' private key and notification receivers. They are stored encrypted in the repository, so that a further host needs only the
 * recovery key.
 */
export type SharedSecrets = Partial<
  Record<'identity' | (typeof FILE_SETTINGS)[number] | (typeof TEXT_SETTINGS)[number], string>
>;

/**
 * Reads the shared secrets from the cluster's record in the repository, and decrypts them.
 * @throws EtcdOpsError IDENTITY_MISSING, or that of the store.
 */
export async function readSharedSecrets(
  store: ObjectStore,
  cluster: string,
  identities: Identities,
): Promise<SharedSecrets> {
  const record = await readClusterRecord(store, cluster);
  return record === undefined
    ? {}
    : z.record(z.string(), z.string()).parse(JSON.parse(await unseal(record, identities)));
}

/** Gives the draft the receivers of the other hosts, except where it has its own. */
export function adoptReceivers(draft: SettingsDraft, shared: SharedSecrets): void {
  const hasWebhook = draft.has('notifyUrlFile');
  const isAdopted = (key: (typeof FILE_SETTINGS)[number] | (typeof TEXT_SETTINGS)[number]): boolean =>
    shared[key] !== undefined && !draft.has(key) && !(hasWebhook && key.startsWith('notify'));
  for (const key of FILE_SETTINGS.filter(isAdopted)) draft.setSecret(key, shared[key]!);
  for (const key of TEXT_SETTINGS.filter(isAdopted)) draft.set(key, shared[key]!);
}

export function hasReceiver(draft: SettingsDraft): boolean {
  return draft.has('notifyUrlFile', 'notifyCommand');
}

/** Returns whether `init` has given some host of the cluster a receiver. That fact needs no key. */
export async function readHostsNotify(store: ObjectStore, cluster: string): Promise<boolean> {
  return (await readRecord(store, cluster)).hostsNotify === true;
}

/** Returns whether the private key may be shared with other hosts. Only the key that `init` keeps in its secrets folder may be. */
export function hasSharedKey(draft: SettingsDraft): boolean {
  return draft.has('encryptionRecipients') && draft.get('identityFile') === draft.secretPath('identityFile');
}

/**
 * Stores what further hosts need, unless the repository already has just that. A locked bucket may refuse to replace the record.
 * @throws EtcdOpsError of the store.
 */
export async function shareWithHosts(store: ObjectStore, cluster: string, draft: SettingsDraft): Promise<void> {
  const record = await readRecord(store, cluster);
  const wanted = await withSharedSecrets(record, draft);
  if (!isDeepStrictEqual(wanted, record)) await store.put(clusterRecordKey(cluster), encodeClusterRecord(wanted));
}

export async function withSharedSecrets(record: ClusterRecord, draft: SettingsDraft): Promise<ClusterRecord> {
  return {
    ...record,
    ...(hasReceiver(draft) && { hostsNotify: true }),
    ...(draft.get('controlPlaneFiles') === 'true' && { filesRecipients: [...draft.values.get('filesRecipients')!] }),
    ...(hasSharedKey(draft) && { hostSecrets: await sealSecrets(record, draft) }),
  };
}

async function sealSecrets(record: ClusterRecord, draft: SettingsDraft): Promise<string> {
  const recipients = draft.values.get('encryptionRecipients')!;
  const plain = JSON.stringify({
    identity: draft.readSecret('identityFile'),
    // An age file does not reveal its recipients. Listing them here makes a new recipient cause a new encryption.
    recipients: recipients.toSorted().join(),
    ...Object.fromEntries([
      ...FILE_SETTINGS.map((key) => [key, draft.readSecret(key)]),
      ...TEXT_SETTINGS.map((key) => [key, draft.get(key)]),
    ]),
  });
  const earlier = await orError(async () => await unseal(record, (await identitiesOf(await draft.options()))!));
  if (earlier === plain) return record.hostSecrets!;
  return (await encryptBuffer(Buffer.from(plain), await checkRecipients(recipients))).toString('base64');
}

async function unseal({ cluster, hostSecrets }: ClusterRecord, identities: Identities): Promise<string> {
  if (hostSecrets === undefined) return '{}';
  return String(await decryptBuffer(clusterRecordKey(cluster), Buffer.from(hostSecrets, 'base64'), identities));
}

async function readRecord(store: ObjectStore, cluster: string): Promise<ClusterRecord> {
  return decodeClusterRecord(await store.get(clusterRecordKey(cluster), { bytesMax: RECORD_BYTES_MAX }));
}
