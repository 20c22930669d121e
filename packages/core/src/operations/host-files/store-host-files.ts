import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { decryptBuffer, encryptBuffer } from '../../formats/encryption/age-buffer.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { Recipients } from '../../formats/encryption/recipients.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import { hostFilesKey } from '../../repository/keys/host-files-key.ts';
import type { FullEntry, HostFilesEntry, Inventory } from '../../repository/inventory.ts';
import { newestFullOf } from '../../repository/newest-full.ts';
import { noBackup } from '../../repository/planning/not-restorable.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';
import type { RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { planRestoreFrom } from '../../repository/histories/plan-one-history.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { packHostFiles, unpackHostFiles } from './archive.ts';
import { HOST_FILES_BYTES_MAX, type HostFile } from './host-file.ts';
import { resolvePin } from '../../repository/find-pin.ts';

/** The size limit of a stored archive. It allows for the overhead that compression and encryption add to incompressible files. */
const STORED_BYTES_MAX = 2 * HOST_FILES_BYTES_MAX;

/** Packs and encrypts the files of a host, and returns the bytes to store. */
export async function sealHostFiles(files: readonly HostFile[], recipients: Recipients): Promise<Buffer> {
  return await encryptBuffer(await packHostFiles(files), recipients);
}

/** Downloads, decrypts and unpacks the stored files of a host. It throws IDENTITY_MISSING if no private key matches. */
export async function fetchHostFiles(
  store: ObjectStore,
  { key }: HostFilesEntry,
  identities: Identities | undefined,
): Promise<HostFile[]> {
  const stored = await store.get(key, { bytesMax: STORED_BYTES_MAX });
  return await unpackHostFiles(key, await decryptBuffer(key, stored, identities));
}

/** Copies the host files of one full snapshot to the full snapshot that replaces it. They are not decrypted, so no key is needed. */
export async function carryHostFiles(store: ObjectStore, from: FullEntry, toKey: string): Promise<void> {
  const to = parseObjectKey(toKey);
  if (to?.kind !== 'full') return;
  for (const { key, host, changedAtMs } of from.hostFiles ?? []) {
    const body = await store.get(key, { bytesMax: STORED_BYTES_MAX });
    await store.put(hostFilesKey({ ...to, host, changedAtMs }), body, { ifAbsent: true });
  }
}

/**
 * Finishes an interrupted copy of host files (see `carryHostFiles`). The newest full snapshot may have been built from an older snapshot
 * and its deltas. In that case, this function copies any missing host files from the older snapshot. Returns whether anything was copied.
 */
export async function completeHostFiles(store: ObjectStore, { timelines }: Inventory): Promise<boolean> {
  const newest = newestFullOf({ timelines });
  // Only `compact` builds a full snapshot from an older one. Its manifest names that one in `proof.base`.
  if (newest?.manifest.cause !== 'compact') return false;
  const { hostFiles = [], manifest } = newest;
  const base = timelines.flatMap(({ fulls }) => fulls).find(({ key }) => key === manifest.proof?.['base']);
  // An archive is missing unless the newest snapshot has an equally new one for that host.
  const missing = (base?.hostFiles ?? []).filter(({ host, changedAtMs = 0 }) =>
    hostFiles.every((one) => one.host !== host || (one.changedAtMs ?? 0) < changedAtMs),
  );
  if (base === undefined || missing.length === 0) return false;
  await carryHostFiles(store, { ...base, hostFiles: missing }, newest.key);
  return true;
}

/**
 * Works like `chooseHostFiles`, but first converts a target revision to a time. The time is needed because host files can also change
 * between two full snapshots.
 * @throws EtcdOpsError NO_BACKUP, HOST_FILES_MISSING, STORE_...
 */
export async function findHostFiles(
  store: ObjectStore,
  inventory: Inventory,
  { host, target: requested, identities }: { host: string; target: RestoreTarget; identities?: Identities | undefined },
): Promise<HostFilesEntry> {
  const target = resolvePin(inventory, requested);
  const newest = chooseHostFiles(inventory, host, target);
  if (target.kind !== 'revision') return newest;
  const plan = await planRestoreFrom(store, inventory, target, { identities }).catch((error: unknown) => {
    if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') && !isEtcdOpsError(error, 'PROOF_FAILED')) throw error;
  });
  // Ignore the timelines after the one that has the revision.
  const timelines = inventory.timelines.filter(
    ({ timeline }) => timeline <= (target.timeline ?? plan?.timeline ?? Infinity),
  );
  // Host files are kept longer than deltas. If the deltas are gone, the time of the revision is unknown, so use the time of the full
  // snapshot before that revision.
  return chooseHostFiles({ ...inventory, timelines }, host, target, plan?.latestObservedMs ?? newest.createdAtMs);
}

/**
 * Selects the newest files of a host that were backed up no later than the requested point in time.
 * @throws EtcdOpsError NO_BACKUP; HOST_FILES_MISSING, which lists the hosts that do have files.
 */
export function chooseHostFiles(
  inventory: Inventory,
  host: string,
  target: RestoreTarget,
  changedByMs = target.kind === 'time' ? target.timeMs : Infinity,
): HostFilesEntry {
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) throw noBackup(inventory);
  const isWanted = (full: FullEntry): boolean => {
    const { key, timeline, revision } = full;
    if (target.kind === 'snapshot') return key === target.key || key.endsWith(`/${target.key}`);
    if (target.timeline !== undefined && timeline !== target.timeline) return false;
    if (target.kind === 'revision') return revision <= target.revision;
    return target.kind === 'latest' || reachedMsOf(full) <= target.timeMs;
  };
  const ofAllHosts = inventory.timelines
    .flatMap(({ fulls }) => fulls)
    .filter(isWanted)
    .flatMap(({ hostFiles = [] }) => hostFiles);
  const ofHost = ofAllHosts.filter((entry) => entry.host === host);
  // If all of the host's archives are newer than the requested time, use the oldest.
  const chosen = ofHost.findLast(({ changedAtMs = 0 }) => changedAtMs <= changedByMs) ?? ofHost[0];
  if (chosen !== undefined) return chosen;
  const hosts = [...new Set(ofAllHosts.map((entry) => entry.host))].toSorted();
  const { cluster } = inventory;
  throw new EtcdOpsError('HOST_FILES_MISSING', {
    message: `The backups of ${cluster} contain no files of the host ${host}${hosts.length === 0 ? '' : `. They contain files only of ${hosts.join(', ')}`}`,
    ...(hosts.length === 0 ? {} : { remedy: `Specify the host: --files-host ${hosts[0]}` }),
    facts: { cluster, host, hosts: hosts.join(', ') },
  });
}
