// Keeps a replica in sync with one source store. Unlike a plain copy, it also removes the pins that were removed in the source. See
// pin-releases.ts.
//
// After each complete copy, a receipt with a sequence number is written to the source, and then to the off-site copy. Normally, the
// source's receipt is therefore at least as new as the off-site copy's receipt. If it is older, the source must be a cloned store, a
// reverted disk, or the store of a recovery drill. Copying from that source is then refused.
import { hostname } from 'node:os';
import { systemClock } from '../../base/clock.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import {
  findReceiptKey,
  readReceipt,
  receiptKey,
  replacing,
  writeReceipt,
  type CopyReceipt,
} from '../../repository/copy-receipt.ts';
import { endRecord, isEndedRecord } from '../../repository/end-record.ts';
import { pendingReleases } from '../../repository/pin-releases.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { CopySides } from './copy-plan.ts';
import { copyRepository, type CopyOptions, type CopyReport } from './copy-repository.ts';

export interface ReplicaOptions extends Pick<CopyOptions, 'source' | 'target' | 'cluster' | 'signal'> {
  destination: string;
  /** Default: this host's name. */
  host?: string;
}

/** `sent` is the receipt in the source, and `received` is the one in the off-site copy. */
type Receipts = Record<'sent' | 'received', CopyReceipt | undefined>;

/** Brings an off-site copy up to date. A receipt is written only if the whole repository was copied. */
export async function replicate(options: ReplicaOptions & Omit<CopyOptions, 'onListed'>): Promise<CopyReport> {
  const { source, target, cluster, destination, host = hostname(), clock = systemClock, signal } = options;
  const startedAt = new Date(clock.now()).toISOString();
  let listed: CopySides | undefined;
  const report = await copyRepository({
    ...options,
    onListed: async (sides) => {
      listed = sides;
      await requireOwnReplica(options, sides);
    },
  });
  const isPartial = options.dryRun === true || options.pins === false || (options.scope?.kind ?? 'all') !== 'all';
  if (isPartial) return report;

  // Read the receipts again, because another copy from the same source may have finished in the meantime.
  const { sent, received } = await requireOwnReplica(options, listed);
  // Each pin that was removed in the source has left a note there. Remove the pin from the off-site copy, and then delete the note.
  const releases = pendingReleases(cluster, listed?.source.objects.keys() ?? []);
  for (const { pinKey, noteKey } of releases.filter((one) => one.destination === destination)) {
    await ifPermitted(async () => {
      // Before removing a pin from the off-site copy, check that the source still does not have it. A removed pin may have been created
      // again under the same ID, because the pins for a dispute (disputes.ts) have fixed IDs.
      if ((await hasPin(target, pinKey)) && !(await hasPin(source, pinKey))) await endRecord(target, pinKey);
      await source.delete([noteKey]);
    });
  }
  // The source may be one ahead already, if an earlier copy wrote only the first of the two receipts. That number is then reused.
  const sequence = Math.max(sent?.sequence ?? 0, (received?.sequence ?? 0) + 1);
  const receipt: CopyReceipt = { version: 1, kind: 'receipt', sequence, host, startedAt, pins: [] };
  await ifPermitted(async () => {
    await writeReceipt(source, { cluster, destination }, replacing(sent, receipt), signal);
    await writeReceipt(target, { cluster }, replacing(received, receipt), signal);
  });
  return report;
}

/**
 * Reads the receipts from both stores. The off-site copy's receipt is read first, because a copy writes the source's receipt first. In this
 * order, a concurrent copy cannot make the off-site copy appear newer than the source.
 */
export async function readReceipts(
  { source, target, cluster, destination, signal }: ReplicaOptions,
  sides?: CopySides,
): Promise<Receipts> {
  const received = await readReceipt(target, { cluster }, { listed: sides?.target.objects.values(), signal });
  const sent = await readReceipt(source, { cluster, destination }, { listed: sides?.source.objects.values(), signal });
  return { received, sent };
}

/**
 * Returns whether the off-site copy belongs to a different source store. This is decided by the receipts in both stores. A source without a
 * receipt is accepted only on the host that made the most recent copy, because that host may have moved its backups to a new store, or
 * copied them back. It is never accepted if the off-site copy has been promoted to a primary store.
 */
export function followsOther({ sent, received }: Receipts, host: string | undefined): boolean {
  if (received === undefined) return false;
  return sent === undefined
    ? received.host !== host || received.isPromoted === true
    : sent.sequence < received.sequence;
}

/** @throws EtcdOpsError STORE_EXISTS if the off-site copy belongs to a different source store; STORE_.... */
export async function requireOwnReplica(options: ReplicaOptions, sides?: CopySides): Promise<Receipts> {
  const receipts = await readReceipts(options, sides);
  if (!followsOther(receipts, options.host ?? hostname())) return receipts;
  const { host, startedAt, isPromoted, position } = receipts.received!;
  // The source's receipt is unreadable or missing. Even a damaged receipt shows that this store was copied to this destination before, so
  // the copy is allowed if the receipt exists.
  if (receipts.sent === undefined && isPromoted !== true && (await findReceiptKey(options.source, options))) {
    return receipts;
  }
  const [location, key] = [options.target.description, receiptKey(options.cluster, undefined, position?.generation)];
  throw new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `${location} received its last backups from a different store than the source of this copy. The host ${host} copied those backups at ${startedAt}`,
      zh: `${location} 最近的备份来自另一个存储（主机 ${host}，${startedAt}）`,
    },
    remedy: {
      en: `If the primary store is only unreachable, make it available again. A cloned host or a recovery drill needs its own off-site store. If you have permanently replaced the primary store with the store that you are copying from, delete ${key} in the off-site copy.`,
      zh: `若主存储只是暂时无法访问，请将其恢复。克隆的主机或恢复演练需要单独的异地存储。若本存储要永久取代主存储，请删除异地副本中的 ${key}。`,
    },
    facts: { key },
  });
}

/** Returns whether a pin exists. A removed pin may remain as an `ENDED_RECORD`, which is recognised by its size. */
async function hasPin(store: ObjectStore, key: string): Promise<boolean> {
  const found = await store.stat(key);
  return found !== undefined && !isEndedRecord(found);
}

/** Runs a write or deletion, and ignores a refusal. A store that forbids overwriting and deleting can still receive backups. */
async function ifPermitted(change: () => Promise<void>): Promise<void> {
  try {
    await change();
  } catch (error) {
    if (!isEtcdOpsError(error, 'STORE_DENIED') && !isEtcdOpsError(error, 'STORE_REFUSED')) throw error;
  }
}
