import { hostname } from 'node:os';
import type { FoundDamage } from '@etcd-ops/bus';
import {
  comparePositions,
  type HistoryPosition,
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
import { assessDamage } from './found-damage.ts';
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
import type { GapFacts } from '../problems/repository-problems.ts';
import { alarmPins, type AlarmPin } from './alarm-pins.ts';
import { findDifferingStandbys } from './shared-settings.ts';

/** The facts about the health of the backups that can be read from the repository. Times in milliseconds are 0 if unknown. */
export interface BackupFacts {
  /** When the listing of the store began. Nothing is known about later uploads. */
  listedMs?: number | undefined;
  /** The newest full snapshot. `timeMs` is when the cluster was in that state. */
  newestFull?: { key: string; revision: number; bytes: number; timeMs: number; clusterId: string } | undefined;
  /** The newest restorable revision, and when it was captured. */
  end?: { revision: number; timeMs: number } | undefined;
  lastStored?: LastStored;
  /**
   * The revisions that are recorded as restorable, but are missing from the backups, oldest first. `timeline` is set only for a gap in one
   * of the cluster's earlier timelines.
   */
  gaps: (GapFacts & { since?: string | undefined })[];
  /** Describes changes that were captured after `end` but cannot be restored. */
  later?: string | undefined;
  damaged: readonly DamagedEntry[];
  /** Whether the given private keys decrypt the newest backup. It is absent if decryption was not tried. */
  opens?: (NewestOpens & { hasIdentity: boolean }) | undefined;
  /** The last successful test restore. It restored the full snapshot `full` and its deltas, and matched the cluster up to revision `to`. */
  proven?: { full: string; to: number; timeMs: number } | undefined;
  /** Whether the repository has a test restore result that cannot be read. */
  hasUnreadableProof?: boolean;
  /**
   * Set if the newest full snapshot is encrypted. `sinceMs` is when the backups began. `decryptedMs` is when a test restore last decrypted
   * them, and `refusedMs` is when a test restore last failed to decrypt them.
   */
  sealed?: { sinceMs: number; decryptedMs: number; refusedMs: number } | undefined;
  /** The newest failed test restore, unless the same snapshot passed a later test. `damage` is set if damage is the only cause. */
  failedProof?: { at?: string | undefined; problem?: string | undefined; damage?: FoundDamage | undefined } | undefined;
  /** The occasions on which the cluster lost its data, each with the last backed-up state before the loss. */
  lost: LostState[];
  dispute?: Dispute | undefined;
  /** The hosts whose standby daemons have stopped renewing their records in the store. */
  deadStandbys?: string[];
  differingStandbys?: { host: string; settings: string[] }[];
  clockSkew?: ClockSkew | undefined;
  /** The backup files of the cluster's newest timeline whose timestamps are in the future. */
  future: { key: string; timeMs: number }[];
  /** The number of expired objects that the store refused to delete. */
  refusedDeletions: number;
  alarmPins: AlarmPin[];
  chain?: NewestChain | undefined;
  /** The content of `cluster.json`. It is absent if the file does not exist and no daemon writes to the repository, as after an import. */
  record?: FoundRecord | undefined;
  /** The fingerprints of the recipients that backups are configured to be encrypted to. It is absent if they are unknown. */
  recipients?: readonly string[] | undefined;
  /** The name of the host that writes these backups, if its configured encryption recipients differ from those in `cluster.json`. */
  differingHost?: string | undefined;
}

export interface BackupFactsOptions extends Pick<BackupFacts, 'listedMs'> {
  inventory: Inventory;
  proofs: Proofs;
  /** Set to try the decryption of the newest backup. */
  decryption?: { identities: Identities | undefined };
  /** Set to look up what was deleted for each open deletion alarm, and to compare encrypted backups that overlap. */
  naming?: { identities: () => Promise<Identities | undefined> };
  /** Set if the caller is a service that writes to this repository. These settings then override those in `cluster.json`. */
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
  const { inventory, proofs, decryption, naming, writer, listedMs, nowMs, signal } = options;
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const newest = timeline && newestSeen([timeline], nowMs);
  // `dated` is the timeline without the files that are dated in the future.
  const { dated, future = [] } = timeline === undefined ? {} : splitByDate(timeline, nowMs);
  const ranges = restorableRanges(inventory).filter((range) => range.timeline === timeline?.timeline);
  const end = ranges.at(-1);
  const later = end && capturedLater(inventory, { timeline: end.timeline, revision: end.to });
  const { proven } = proofs;
  const isEncrypted = timeline?.fulls.at(-1)?.manifest.encryption !== undefined;
  const identities = (decryption ?? writer)?.identities ?? (isEncrypted ? await naming?.identities() : undefined);
  const [chain, clusterRecord, standbys, clockSkew] = await Promise.all([
    readNewestChain(store, inventory, { identities, signal }),
    findClusterRecord(store, inventory.cluster, signal),
    findStandbys(store, inventory, signal),
    readClockSkew(store, inventory, signal),
  ]);
  const facts: BackupFacts = {
    listedMs,
    chain,
    lastStored: findLastStored(inventory, proofs, nowMs),
    record: clusterRecord === 'missing' && (writer ?? inventory.writers) === undefined ? undefined : clusterRecord,
    recipients: writer?.recipients ?? (await readRecordedRecipients(clusterRecord)),
    differingHost: recordDiffers(clusterRecord, writer?.recipients) ? hostname() : undefined,
    // If some files are dated in the future, the time of the range may come from them, so it is computed from the other files.
    end: end && { revision: end.to, timeMs: future.length === 0 ? (end.toTimeMs ?? 0) : lastSeenMs(dated!, end) },
    gaps: gaps(inventory, nowMs)
      .filter((gap) => gap.timeline === timeline?.timeline || isPromisedOrPinned(gap, inventory))
      .map(({ timeline: gapTimeline, after, before }) => {
        if (gapTimeline !== timeline?.timeline) return { timeline: gapTimeline, after, before };
        const [since, endedAt] = [
          ranges.find(({ to }) => to === after)?.toTimeMs,
          ranges.find(({ from }) => from === before)?.fromTimeMs,
        ].map((timeMs) => (timeMs === undefined ? undefined : new Date(timeMs).toISOString()));
        return { after, before, since, endedAt };
      }),
    later: later && describeLater(later),
    damaged: [...inventory.damaged, ...(chain?.damaged ?? [])],
    proven: proven && { full: proven.record.full, to: proven.provenTo, timeMs: Date.parse(proven.record.provedAt) },
    hasUnreadableProof: hasUnreadableProof(proofs.listed),
    failedProof: findFailedProof(inventory, proofs),
    lost: lostStates(inventory),
    dispute: findDispute(inventory),
    deadStandbys: standbys.dead,
    differingStandbys: findDifferingStandbys(standbys, clusterRecord),
    clockSkew,
    future,
    refusedDeletions: (inventory.retention?.marks ?? []).flatMap(({ record }) => record.refused ?? []).length,
    alarmPins: alarmPins(inventory.retention?.pins ?? [], nowMs),
  };
  if (newest === undefined) return facts;
  const openAlarms = facts.alarmPins.filter(({ at }) => nowMs - Date.parse(at) < DELETION_ALARM_MS);
  if (naming !== undefined && openAlarms.length > 0) {
    // The module is loaded on demand, because its Kubernetes tables would slow down every run of `status`.
    const { nameAlarms } = await import('./name-alarms.ts');
    const named = await nameAlarms(openAlarms, { store, inventory, identities: await naming.identities() });
    facts.alarmPins = [...facts.alarmPins.filter((one) => !openAlarms.includes(one)), ...named];
  }
  const { key, revision, bytes, manifest } = newest.full;
  facts.newestFull = { key, revision, bytes, timeMs: newest.timeMs, clusterId: manifest.clusterId };
  if (manifest.encryption !== undefined) {
    // The backups began with the oldest timeline that has a full snapshot.
    const { record, fulls } = inventory.timelines.find((one) => one.fulls.length > 0)!;
    facts.sealed = {
      sinceMs: record === undefined ? fulls[0]!.createdAtMs : Date.parse(record.startedAt),
      ...lastDecryptions(proofs),
    };
  }
  if (decryption === undefined) return facts;
  const opens = await canOpenNewest(store, inventory.cluster, decryption.identities, { inventory, signal });
  return { ...facts, opens: { ...opens, hasIdentity: decryption.identities !== undefined } };
}

/**
 * Returns whether a gap in an earlier timeline lies within the range that is recorded as restorable. Gaps outside that range are not
 * reported, because retention may have caused them.
 */
function isPromisedOrPinned({ timeline, after, before = Infinity }: Gap, { promise, retention }: Inventory): boolean {
  const isPinned = retention?.pins.some(
    ({ record }) => record.timeline === timeline && after < record.revision && record.revision < before,
  );
  return promise?.record !== undefined || isPinned === true;
}

/** Returns the recipients in `cluster.json`. Returns undefined if it refers to a recipients file, because that file is on another host. */
async function readRecordedRecipients(record: FoundRecord): Promise<readonly string[] | undefined> {
  const { encryption } = recordedSettings(record);
  return encryption && encryption.recipientsFile === undefined ? await readFingerprints({ encryption }) : undefined;
}

/**
 * Sets the field `later` if the backups in the store end before the revision that the services report as uploaded. This detects that the
 * newest backup file was deleted, which a listing of the store alone cannot show.
 * @param stored The last uploaded revision. The services MUST have reported it before the store was listed.
 */
export function withStoredEnd(facts: BackupFacts, stored: HistoryPosition | undefined): BackupFacts {
  if (stored === undefined || facts.later !== undefined || !(comparePositions(stored, facts.chain) > 0)) return facts;
  return { ...facts, later: `revision ${stored.revision} of timeline ${stored.timeline} is missing from the store` };
}

function lastDecryptions({ chains, provenChains }: Proofs): { decryptedMs: number; refusedMs: number } {
  // Only test restores of encrypted backups show whether the decryption key works.
  const records = [...chains, ...provenChains].map(({ record }) => record).filter(({ full }) => full.endsWith('.age'));
  // `isUnreadable` is true if the test restore had no key, and absent otherwise.
  const newestMs = (isUnreadable: true | undefined): number =>
    Math.max(
      0,
      ...records.filter((one) => one.isUnreadable === isUnreadable).map(({ provedAt }) => Date.parse(provedAt)),
    );
  return { decryptedMs: newestMs(undefined), refusedMs: newestMs(true) };
}

/** Finds the most serious failure: a failed test restore, then a backup that a verification contradicted, then a damaged object. */
function findFailedProof(inventory: Inventory, { chains }: Proofs): BackupFacts['failedProof'] {
  const records = chains.map(({ record }) => record).filter(({ verdict }) => verdict === 'failed');
  // A record with `damaged` does not come from a test restore, but from another operation that found a damaged object.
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

/** Returns the latest plausible time at which the cluster is known to have been at a revision in this range, or 0 if there is none. */
function lastSeenMs(dated: TimelineInventory, { from, to }: { from: number; to: number }): number {
  const times = [
    ...dated.fulls.map((full) => ({ revision: full.revision, timeMs: seenMsAtOrBelow(full, dated) ?? 0 })),
    ...dated.deltas.map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs })),
  ].filter(({ revision }) => from <= revision && revision <= to);
  return times.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
}
