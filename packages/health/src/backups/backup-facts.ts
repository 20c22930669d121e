import { hostname } from 'node:os';
import {
  canOpenNewest,
  capturedLater,
  describeLater,
  gaps,
  hasUnreadableProof,
  lostStates,
  findStandbys,
  findDispute,
  restorableRanges,
  seenMsAtOrBelow,
  readClockSkew,
  type DamagedEntry,
  type Dispute,
  type Gap,
  type Identities,
  type Inventory,
  type LostState,
  type NewestOpens,
  type ObjectStore,
  type Proofs,
  type TimelineInventory,
  type ClockSkew,
} from '@etcd-ops/core';
import { assessDamage, type FoundDamage } from './found-damage.ts';
import { findLastStored, type LastStored } from './last-stored.ts';
import { readNewestChain, type NewestChain } from './newest-chain.ts';
import { newestSeen, splitByDate } from './newest-seen.ts';
import {
  findClusterRecord,
  readFingerprints,
  recordDiffers,
  recordedSettings,
  type FoundRecord,
} from './recorded-facts.ts';
import { DELETION_ALARM_MS } from '../health-limits.ts';
import { alarmPins, type AlarmPin } from './alarm-pins.ts';
import { findDifferingStandbys } from './shared-settings.ts';

/** What the repository shows of the health of the backups. Times in milliseconds are 0 when they are unknown. */
export interface BackupFacts {
  /** `timeMs` is when the cluster was in that state. */
  newestFull?: { key: string; revision: number; bytes: number; timeMs: number; clusterId: string } | undefined;
  /** The newest restorable revision, and when it was captured. */
  end?: { revision: number; timeMs: number } | undefined;
  lastStored?: LastStored;
  /** The promised revisions that cannot be restored, oldest first. `timeline` is set for an earlier one. */
  gaps: { timeline?: number; after: number; before?: number | undefined; since?: string | undefined }[];
  /** What was captured after `end` and cannot be restored. */
  later?: string | undefined;
  damaged: readonly DamagedEntry[];
  /** Whether the given identities decrypt the newest backup. It is absent when that was not tried. */
  opens?: (NewestOpens & { hasIdentity: boolean }) | undefined;
  /** `to` is the last revision up to which the chain that begins with this full was proven against the cluster. */
  proven?: { full: string; to: number; timeMs: number } | undefined;
  /** The record of a test restore cannot be read. */
  hasUnreadableProof?: boolean;
  /**
   * Set when the newest full is encrypted. `sinceMs` is when the backups began. `decryptedMs` is when a test restore last decrypted them,
   * and `refusedMs` when one last could not.
   */
  sealed?: { sinceMs: number; decryptedMs: number; refusedMs: number } | undefined;
  /** The newest failed proof of a full, unless a newer proof of it succeeded. `damage` is set if the only cause is damaged objects. */
  failedProof?: { at?: string | undefined; problem?: string | undefined; damage?: FoundDamage | undefined } | undefined;
  /** The occasions on which the cluster lost its data, each with the last backed-up state before the loss. */
  lost: LostState[];
  dispute?: Dispute | undefined;
  /** The hosts whose daemons no longer renew their standby records. */
  deadStandbys?: string[];
  differingStandbys?: { host: string; settings: string[] }[];
  clockSkew?: ClockSkew | undefined;
  /** The objects of the newest timeline that are dated in the future. */
  future: { key: string; timeMs: number }[];
  /** The number of expired objects that the store refused to delete. */
  refusedDeletions: number;
  alarmPins: AlarmPin[];
  chain?: NewestChain | undefined;
  /** `cluster.json`. It is absent where a repository without a writer has none, as an imported one may. */
  record?: FoundRecord | undefined;
  /** The fingerprints of the configured recipients. It is absent when they are unknown. */
  recipients?: readonly string[] | undefined;
  /** The host whose services write here, if `cluster.json` names other recipients than their settings. */
  differingHost?: string | undefined;
}

export interface BackupFactsOptions {
  inventory: Inventory;
  proofs: Proofs;
  /** Set to try the decryption of the newest backup. */
  decryption?: { identities: Identities | undefined };
  /** Set to look up what the deletions of open alarms have removed. */
  naming?: { identities: () => Promise<Identities | undefined> };
  /** Set by the services that write here. Their settings count instead of the recorded ones. */
  writer?: { recipients: readonly string[] | undefined; identities: Identities | undefined };
  nowMs: number;
  signal?: AbortSignal;
}

/**
 * Collects the facts from which the health of the backups is judged. Most come from the repository's listing (`inventory`) and the results
 * of test restores (`proofs`). It also reads `cluster.json` and the ends of the newest deltas.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readBackupFacts(store: ObjectStore, options: BackupFactsOptions): Promise<BackupFacts> {
  const { inventory, proofs, decryption, naming, writer, nowMs, signal } = options;
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const newest = timeline && newestSeen([timeline], nowMs);
  const { dated, future = [] } = timeline === undefined ? {} : splitByDate(timeline, nowMs);
  const ranges = restorableRanges(inventory).filter((range) => range.timeline === timeline?.timeline);
  const end = ranges.at(-1);
  const later = end && capturedLater(inventory, { timeline: end.timeline, revision: end.to });
  const { proven } = proofs;
  const [chain, found, standbys, clockSkew] = await Promise.all([
    readNewestChain(store, inventory, { identities: (decryption ?? writer)?.identities, signal }),
    findClusterRecord(store, inventory.cluster, signal),
    findStandbys(store, inventory, signal),
    readClockSkew(store, inventory, signal),
  ]);
  const facts: BackupFacts = {
    chain,
    lastStored: findLastStored(inventory, proofs, nowMs),
    record: found === 'missing' && (writer ?? inventory.writers) === undefined ? undefined : found,
    recipients: writer?.recipients ?? (await readRecordedRecipients(found)),
    differingHost: recordDiffers(found, writer?.recipients) ? hostname() : undefined,
    end: end && { revision: end.to, timeMs: future.length === 0 ? (end.toTimeMs ?? 0) : lastSeenMs(dated!, end) },
    gaps: gaps(inventory, nowMs)
      .filter((gap) => gap.timeline === timeline?.timeline || isRecorded(gap, inventory))
      .map(({ timeline: own, after, before }) => {
        if (own !== timeline?.timeline) return { timeline: own, after, before };
        const sinceMs = ranges.find(({ to }) => to === after)?.toTimeMs;
        return { after, before, since: sinceMs === undefined ? undefined : new Date(sinceMs).toISOString() };
      }),
    later: later && describeLater(later),
    damaged: [...inventory.damaged, ...(chain?.damaged ?? [])],
    proven: proven && { full: proven.record.full, to: proven.provenTo, timeMs: Date.parse(proven.record.provedAt) },
    hasUnreadableProof: hasUnreadableProof(proofs.listed),
    failedProof: failedProof(inventory, proofs),
    lost: lostStates(inventory),
    dispute: findDispute(inventory),
    deadStandbys: standbys.dead,
    differingStandbys: findDifferingStandbys(standbys, found),
    clockSkew,
    future,
    refusedDeletions: (inventory.retention?.marks ?? []).flatMap(({ record }) => record.refused ?? []).length,
    alarmPins: alarmPins(inventory.retention?.pins ?? [], nowMs),
  };
  if (newest === undefined) return facts;
  const open = facts.alarmPins.filter(({ at }) => nowMs - Date.parse(at) < DELETION_ALARM_MS);
  if (naming !== undefined && open.length > 0) {
    // It needs the tables of Kubernetes, which must not delay each status.
    const { nameAlarms } = await import('./name-alarms.ts');
    const named = await nameAlarms(open, { store, inventory, identities: await naming.identities() });
    facts.alarmPins = [...facts.alarmPins.filter((one) => !open.includes(one)), ...named];
  }
  const { key, revision, bytes, manifest } = newest.full;
  facts.newestFull = { key, revision, bytes, timeMs: newest.timeMs, clusterId: manifest.clusterId };
  if (manifest.encryption !== undefined) {
    const { record, fulls } = inventory.timelines.find((one) => one.fulls.length > 0)!;
    facts.sealed = {
      sinceMs: record === undefined ? fulls[0]!.createdAtMs : Date.parse(record.startedAt),
      ...keyUses(proofs),
    };
  }
  if (decryption === undefined) return facts;
  const opens = await canOpenNewest(store, inventory.cluster, decryption.identities, { inventory, signal });
  return { ...facts, opens: { ...opens, hasIdentity: decryption.identities !== undefined } };
}

/** Up to 0.6, the holes of earlier timelines were no problem. They become one only by a record, so that an upgrade raises no alarm. */
function isRecorded({ timeline, after, before = Infinity }: Gap, { promise, retention }: Inventory): boolean {
  const isPinned = retention?.pins.some(
    ({ record }) => record.timeline === timeline && after < record.revision && record.revision < before,
  );
  return promise?.record !== undefined || isPinned === true;
}

/** Returns the recorded recipients, or undefined if the record names a file of them, because that file is on another host. */
async function readRecordedRecipients(record: FoundRecord): Promise<readonly string[] | undefined> {
  const { encryption } = recordedSettings(record);
  return encryption && encryption.recipientsFile === undefined ? await readFingerprints({ encryption }) : undefined;
}

/**
 * Sets `later` if the backups end before the revision that the services report as stored. A listing alone cannot show that its newest
 * object was deleted.
 * @param stored It MUST have been reported before the listing began.
 */
export function withStoredEnd(
  facts: BackupFacts,
  stored: { timeline: number; revision: number } | undefined,
): BackupFacts {
  const { chain, later } = facts;
  if (stored === undefined || chain === undefined || later !== undefined) return facts;
  const isShort = (stored.timeline - chain.timeline || stored.revision - chain.revision) > 0;
  return isShort
    ? { ...facts, later: `the store lacks revision ${stored.revision} of timeline ${stored.timeline}` }
    : facts;
}

function keyUses({ chains, provenChains }: Proofs): { decryptedMs: number; refusedMs: number } {
  // A proof of a chain from before the encryption says nothing about the key.
  const records = [...chains, ...provenChains].map(({ record }) => record).filter(({ full }) => full.endsWith('.age'));
  const newestMs = (isUnreadable: true | undefined): number =>
    Math.max(
      0,
      ...records.filter((one) => one.isUnreadable === isUnreadable).map(({ provedAt }) => Date.parse(provedAt)),
    );
  return { decryptedMs: newestMs(undefined), refusedMs: newestMs(true) };
}

function failedProof(inventory: Inventory, { chains }: Proofs): BackupFacts['failedProof'] {
  const records = chains.map(({ record }) => record).filter(({ verdict }) => verdict === 'failed');
  const failed = records.find(({ damaged }) => damaged === undefined);
  if (failed !== undefined) {
    return { at: failed.provedAt, problem: [failed.full, failed.problem].filter(Boolean).join(': ') };
  }
  const { doubts = [] } = inventory;
  const doubt = doubts.find(({ isDamaged }) => isDamaged !== true) ?? doubts[0];
  if (doubt === undefined) return undefined;
  const problem = `${doubt.key}: ${doubt.reason}`;
  if (doubt.isDamaged !== true) return { problem };
  const keys = doubts.map(({ key }) => key);
  const at = records.find(({ damaged }) => keys.includes(damaged!.key))?.provedAt;
  return { at, problem, damage: assessDamage(inventory, keys) };
}

/** Returns the last credible time at which the cluster was seen in a range, or 0 when there is none. */
function lastSeenMs(dated: TimelineInventory, { from, to }: { from: number; to: number }): number {
  const times = [
    ...dated.fulls.map((full) => ({ revision: full.revision, timeMs: seenMsAtOrBelow(full, dated) ?? 0 })),
    ...dated.deltas.map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs })),
  ].filter(({ revision }) => from <= revision && revision <= to);
  return times.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
}
