import { isDeepStrictEqual } from 'node:util';
import {
  checkRecipients,
  clusterRecordKey,
  decodeClusterRecord,
  encodeClusterRecord,
  encryptBuffer,
  type ClusterRecord,
  type ObjectStore,
} from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { openHostSecrets, withMacs, type HostSecrets } from '../store/host-secrets.ts';
import type { InitContext } from './init-context.ts';
import { removesReceiver } from './remove-receivers.ts';

const RECORD_BYTES_MAX = 1024 * 1024;
/**
 * Settings whose files are shared between hosts. --notify-command is never shared, because write access to the store must not be enough to
 * make a host run a program.
 */
const FILE_SETTINGS = ['notifyUrlFile', 'notifySecretFile', 'notifyHeadersFile', 'heartbeatUrlFile'] as const;
const TEXT_SETTINGS = ['notifyFormat', 'notifyLanguage'] as const;
/**
 * The settings of the off-site store that hosts share through the primary store. The off-site credentials are not shared, so that access to
 * the primary store is not enough to delete the off-site copy.
 */
export const OFFSITE_SETTINGS = [
  'offsiteBucket',
  'offsiteEndpoint',
  'offsiteRegion',
  'offsiteKeep',
  'offsiteAddressing',
  'offsiteSse',
] as const;

/** Adds the other hosts' off-site store to the draft. The shared fields MUST have been authenticated. */
export function adoptOffsite(draft: SettingsDraft, shared: HostSecrets['fields']): void {
  for (const key of OFFSITE_SETTINGS) draft.setDefault(key, shared[key]);
  if (shared['offsiteCacert'] !== undefined && !draft.has('offsiteCacert')) {
    draft.setSecret('offsiteCacert', shared['offsiteCacert']);
  }
}

/** Adds the other hosts' alert receivers to the draft if they are authenticated, unless the draft already has receivers. */
export function adoptReceivers(draft: SettingsDraft, { fields: shared, isAuthentic }: HostSecrets): void {
  if (!isAuthentic) return;
  const hasWebhook = draft.has('notifyUrlFile');
  const isAdopted = (key: (typeof FILE_SETTINGS)[number] | (typeof TEXT_SETTINGS)[number]): boolean =>
    // A host with its own webhook takes none of the shared `notify` settings, but may still take the heartbeat.
    shared[key] !== undefined && !draft.has(key) && !(hasWebhook && key.startsWith('notify'));
  for (const key of FILE_SETTINGS.filter(isAdopted)) draft.setSecret(key, shared[key]!);
  for (const key of TEXT_SETTINGS.filter(isAdopted)) draft.set(key, shared[key]!);
}

export function hasReceiver(draft: SettingsDraft): boolean {
  return draft.has('notifyUrlFile', 'notifyCommand');
}

/** Returns whether `init` has configured an alert receiver on any host of the cluster. Reading this needs no key. */
export async function readHostsNotify(store: ObjectStore, cluster: string): Promise<boolean> {
  return (await readRecord(store, cluster)).hostsNotify === true;
}

/** Returns whether the private key may be shared with other hosts. Only the key that `init` keeps in its secrets directory is shared. */
export function hasSharedKey(draft: SettingsDraft): boolean {
  return draft.has('encryptionRecipients') && draft.get('identityFile') === draft.secretPath('identityFile');
}

/**
 * Saves the settings and secrets for other hosts in the cluster's record, unless the record is already up to date. A bucket with object
 * lock may refuse to replace the record.
 */
export async function shareWithHosts(store: ObjectStore, cluster: string, context: InitContext): Promise<void> {
  const record = await readRecord(store, cluster);
  const wanted = await withSharedSecrets({ ...record, cluster }, context);
  if (!isDeepStrictEqual(wanted, record)) await store.put(clusterRecordKey(cluster), encodeClusterRecord(wanted));
}

/** Returns the cluster's record with what other hosts need: whether alerts are set up, the files' recipients, and the sealed secrets. */
export async function withSharedSecrets(record: ClusterRecord, context: InitContext): Promise<ClusterRecord> {
  const { draft, given } = context;
  return {
    ...record,
    ...((hasReceiver(draft) || removesReceiver(given, 'notifyUrl')) && { hostsNotify: hasReceiver(draft) }),
    ...(draft.get('controlPlaneFiles') === 'true' && { filesRecipients: [...draft.values.get('filesRecipients')!] }),
    ...(hasSharedKey(draft) && { hostSecrets: await sealSecrets(record, context) }),
  };
}

/** Returns the shared secrets, authenticated and encrypted, in base64. Unchanged secrets keep their stored form. */
async function sealSecrets(record: ClusterRecord, { draft, given, warnings }: InitContext): Promise<string> {
  const { cluster } = record;
  const recipients = draft.values.get('encryptionRecipients')!;
  const key = (await identitiesOf(await draft.options()))!;
  const fields = {
    identity: draft.readSecret('identityFile'),
    recipients: recipients.toSorted().join(),
    ...Object.fromEntries([
      ...FILE_SETTINGS.map((name) => [name, draft.readSecret(name)]),
      ...[...TEXT_SETTINGS, ...OFFSITE_SETTINGS].map((name) => [name, draft.get(name)]),
    ]),
    offsiteCacert: draft.readSecret('offsiteCacert'),
    offsiteHasKeys: draft.has('offsiteCredentialsFile') ? 'true' : undefined,
  };
  const plain = JSON.stringify(withMacs(fields, cluster, key.only(recipients)));
  const storedSecrets = await openHostSecrets(record, { cluster, key, trusted: recipients });
  if (JSON.stringify(storedSecrets?.fields) === plain) return record.hostSecrets!;
  // An old repository has shared secrets without a MAC. Do not replace such secrets if they are encrypted to a key that this host could not
  // verify. The new secrets would not be encrypted to that key, and it may be the user's recovery key.
  const locksOut =
    storedSecrets?.isAuthentic === false && storedSecrets.recipients.some((one) => !recipients.includes(one));
  if (locksOut && !given.overwrite && given.rotateKey === undefined) {
    warnings.push({
      en: 'The secrets that the hosts share in the bucket are not authenticated, so init cannot tell who wrote them. On every host, run init with --overwrite, and pass the recovery key with --identity-file. Begin with the host that you set up first.',
      zh: '各主机在 bucket 中共享的机密未经认证。请先在第一台主机、再在其他主机上运行 init，带上 --overwrite，并用 --identity-file 给出恢复密钥。',
    });
    return record.hostSecrets!;
  }
  return (await encryptBuffer(Buffer.from(plain), await checkRecipients(recipients))).toString('base64');
}

async function readRecord(store: ObjectStore, cluster: string): Promise<ClusterRecord> {
  return decodeClusterRecord(await store.get(clusterRecordKey(cluster), { bytesMax: RECORD_BYTES_MAX }));
}
