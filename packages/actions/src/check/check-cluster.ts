import type { ClusterSpec, ClusterReport } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  readVersionsView,
  orError,
  readInventory,
  readProofs,
  readProtection,
  readRetentionRecords,
  type Identities,
  type Inventory,
  type ObjectStore,
  type StoreSpec,
  type WriterEntry,
} from '@etcd-ops/core';
import type { InvariantId } from '@etcd-ops/texts';
import {
  alarmPins,
  compareChain,
  findProblems,
  judgeAbsence,
  judgeAccess,
  judgeCluster,
  judgeFleet,
  liveHead,
  mostUrgentFirst,
  OUTAGE_IDS,
  readBackupFacts,
  readLease,
  readRemoteFacts,
  unconfigured,
  type AbsentServices,
  type AgeLimits,
  type BackupFacts,
  type EtcdAttempt,
  type Health,
  type HealthFacts,
  type HealthProblem,
  type Lease,
} from '@etcd-ops/health';
import { tryReadRecordedCluster } from '@etcd-ops/health/members';
import { readHostRecovery } from '@etcd-ops/health/recovery';
import { skip, type CheckFinding } from './check-finding.ts';
import { checkOffsite, untestedDestinations, type OffsiteStore } from './check-offsite.ts';
import { readEtcdFacts } from './etcd-facts.ts';
import {
  judgeBackups,
  judgeDeletions,
  unknownBackups,
  unreadableBackups,
  type BackupsContext,
} from './judge-backups.ts';
import { judgeEtcd, judgeUnseenEtcd } from './judge-etcd.ts';
import { judgeStore, type StoreFacts } from './judge-store.ts';
import { judgeChanges, judgeProtection } from './judge-versions.ts';
import { probeProblems } from './probe-problems.ts';
import { readStoreFacts } from './store-facts.ts';

export interface ServicesReport {
  /** The services' status report for the cluster. It is absent if the services have not responded, or do not manage the cluster. */
  report?: ClusterReport | undefined;
  /** The problems of the daemon or fleet as a whole. */
  problems: HealthProblem[];
  /** Why the services have not responded. */
  absent?: AbsentServices;
}

export interface CheckRequest {
  cluster: string;
  /** How to connect to the running cluster. If it is undefined, etcd is not checked. */
  etcd: ClusterSpec | undefined;
  /** True if etcd is skipped because its endpoints are unknown. It is false if the user asked to skip etcd. */
  lacksEndpoints?: boolean;
  etcdAccess: Pick<EtcdAttempt, 'isBorrowed' | 'hasCredentials'>;
  /** Whether this machine takes no backups. */
  isWorkstation: boolean;
  /** How far this host's clock is known to be ahead of the store's clock, by which leases are dated. */
  clockAheadMs: number;
  store: ObjectStore;
  storeSpec: StoreSpec;
  offsite?: OffsiteStore | undefined;
  identities: Identities | undefined;
  /** Whether the check may write and delete a small test object in the store. */
  probe: boolean;
  /** Whether to also test every store feature that backups rely on. */
  fullProbe?: boolean | undefined;
  /** Set to search the bucket's object versions for backups that another program has deleted or replaced. */
  changes: { sinceMs: number | undefined } | undefined;
  /** Whether the check fails while a deletion alarm is active. An alarm is active as long as the pin that it created is in the store. */
  deletions: boolean;
  limits: AgeLimits;
  askReport: () => Promise<ServicesReport>;
  findHostProblems: (
    facts: Pick<HealthFacts, 'report' | 'members'> & Pick<StoreReading, 'backups' | 'lease'>,
  ) => Promise<HealthProblem[]>;
  signal: AbortSignal;
  /** The results of the caller's own checks. */
  moreFindings?: readonly CheckFinding[] | undefined;
}

export interface CheckResult extends Pick<Health, 'verdict' | 'outcomes' | 'problems' | 'invariants'> {
  /** The result of each check. A failure sets the exit code of the command, before the verdict does. */
  findings: CheckFinding[];
  unconfigured: InvariantId[];
  /** The backups are encrypted, and no key was given. */
  lacksKey: boolean;
}

const SKIPPED_BY_FLAG = { id: 'etcd', what: 'etcd', why: { en: 'not checked (--no-etcd)', zh: '未检查（--no-etcd）' } };
const NO_ENDPOINTS = {
  ...SKIPPED_BY_FLAG,
  why: { en: 'not checked without --endpoints', zh: '未给出 --endpoints，因此未检查' },
};

/**
 * Runs `etcd-ops check` for one cluster: probes etcd and the store, and reads the backups. Returns a finding for each probe, and the health
 * problems that follow from the same observations.
 * @throws EtcdOpsError CONFIG_INVALID, CANCELLED.
 */
export async function checkCluster(request: CheckRequest): Promise<CheckResult> {
  const { store, cluster, limits, signal } = request;
  const recordedCluster = request.etcd && (await tryReadRecordedCluster(store, cluster));
  const etcdFacts = request.etcd && (await readEtcdFacts(request.etcd, recordedCluster, signal));
  const storeReading = await readStore(request);
  const { backups, lease } = storeReading;
  // With --store-as-of, the bucket is read as it was in the past, which cannot be compared with the running etcd or the daemon.
  const isStoreCurrent = store.asOfMs === undefined;
  const remote = isStoreCurrent ? await readRemoteFacts(store, cluster, storeReading.writers ?? []) : {};
  const { alertedOutage } = remote;
  const services = isStoreCurrent ? await request.askReport() : undefined;
  const report = services?.report;
  // Decide whether etcd's failures are a fault of etcd, or only mean that this machine has no access to it.
  const hasReportedOutage =
    report === undefined
      ? alertedOutage !== undefined
      : findProblems({ report }, { nowMs: Date.now() }).some(({ id }) => OUTAGE_IDS.includes(id));
  const { endpoints = [], clusterId } = etcdFacts?.cluster.facts ?? {};
  const isOtherCluster =
    recordedCluster !== undefined && endpoints.some(({ status }) => status) && clusterId !== recordedCluster.clusterId;
  const attempt = { ...request.etcdAccess, endpoints, isOtherCluster };
  const missingAccess = etcdFacts && judgeAccess(attempt, { lease, hasReportedOutage });
  // Without access, what etcd answered says nothing about its health, so it is not used.
  const members = missingAccess === undefined ? etcdFacts?.cluster : undefined;
  // If the services sent no report, their state is read from the records that they have written to the store.
  const needsRecords = report === undefined && isStoreCurrent;
  const hostProblems = isStoreCurrent ? await request.findHostProblems({ report, members, backups, lease }) : [];
  const absenceProblems = needsRecords ? judgeAbsence(services?.absent ?? { state: 'none' }, [lease]).problems : [];
  const fleetProblems = services?.problems.length ? services.problems : absenceProblems;
  const facts = {
    ...remote,
    report,
    members,
    backups,
    compared: request.etcd && isStoreCurrent ? await compareChain(request.etcd, members, backups) : undefined,
    recovery: isStoreCurrent ? await readHostRecovery(cluster, Date.now()) : undefined,
    found: [...((needsRecords && remote.found) || []), ...hostProblems],
    fleetProblems,
  };
  const options = { nowMs: Date.now(), limits };
  const health = judgeCluster(facts, options);
  const etcdSkipped = skip(request.lacksEndpoints === true ? NO_ENDPOINTS : SKIPPED_BY_FLAG);
  const ofEtcd = { live: members && liveHead(members), lease: remote.lease, current: health.outcomes.current };
  const findings = [
    ...(etcdFacts === undefined
      ? [etcdSkipped]
      : missingAccess === undefined
        ? judgeEtcd(etcdFacts)
        : judgeUnseenEtcd(missingAccess)),
    ...(await checkStore(request, storeReading, ofEtcd)),
    ...(await checkCopies(request, storeReading)),
    ...(request.moreFindings ?? []),
  ];
  return {
    findings,
    ...verdictOfCheck(health, fleetProblems, findings, options),
    invariants: health.invariants,
    unconfigured: unconfigured(facts),
    lacksKey: request.identities === undefined && !(backups instanceof EtcdOpsError) && backups.sealed !== undefined,
  };
}

/** Combines the health of the cluster with the problems of its services and of the tests that have failed. */
export function verdictOfCheck(
  health: Health,
  fleetProblems: readonly HealthProblem[],
  findings: readonly CheckFinding[],
  options: { nowMs: number },
): Pick<Health, 'verdict' | 'outcomes' | 'problems'> {
  const whole = judgeFleet([...fleetProblems, ...probeProblems(findings, health.problems)], [health], options);
  const problems = mostUrgentFirst([...health.problems, ...whole.problems]);
  return { verdict: whole.verdict, outcomes: health.outcomes, problems };
}

interface StoreReading {
  probed: StoreFacts;
  backups: BackupFacts | EtcdOpsError;
  lease: Lease;
  inventory?: Inventory;
  writers?: readonly WriterEntry[];
}

async function checkCopies(request: CheckRequest, { backups, inventory }: StoreReading): Promise<CheckFinding[]> {
  const { cluster, store, offsite, identities, signal } = request;
  // A past state of the primary store cannot be compared with the current off-site copy.
  if (store.asOfMs !== undefined) return [];
  const context = { cluster, first: inventory && { store, inventory }, identities, nowMs: Date.now(), signal };
  // An off-site copy contains the same list of copy destinations as the primary store. The two stores differ in the records of which daemon
  // is active, which only the primary store has.
  const isPrimaryStore = inventory?.writers !== undefined && !(backups instanceof EtcdOpsError);
  return [
    ...(offsite === undefined ? [] : [await checkOffsite(offsite, context)]),
    ...(isPrimaryStore ? untestedDestinations(backups, offsite) : []),
  ];
}

async function readStore(request: CheckRequest): Promise<StoreReading> {
  const { cluster, store, storeSpec: spec, identities, probe, fullProbe, signal } = request;
  const probed = await readStoreFacts(store, { cluster, spec, probe, fullProbe, signal });
  const unreadable = (error: EtcdOpsError): StoreReading => ({ probed, backups: error, lease: { state: 'unknown' } });
  // `list` is true if the store could be listed, and otherwise holds the error.
  if (probed.list !== true) return unreadable(probed.list);
  const read = await orError(async () => {
    const listedMs = Date.now();
    const [inventory, proofs] = await Promise.all([
      readInventory(store, cluster, { signal }),
      readProofs(store, cluster, { signal }),
    ]);
    const keys = { decryption: { identities }, naming: { identities: () => Promise.resolve(identities) } };
    const backups = await readBackupFacts(store, { inventory, proofs, ...keys, listedMs, nowMs: Date.now(), signal });
    const { writers, lease } = await readLease(store, inventory, { clockAheadMs: request.clockAheadMs, signal });
    return { probed, inventory, backups, writers, lease };
  });
  return read instanceof EtcdOpsError ? unreadable(read) : read;
}

async function checkStore(
  { cluster, store, changes, limits, deletions, isWorkstation, signal }: CheckRequest,
  { probed, backups, inventory }: StoreReading,
  ofEtcd: Pick<BackupsContext, 'live' | 'lease' | 'current'>,
): Promise<CheckFinding[]> {
  if (probed.list !== true) return [...judgeStore(probed), unknownBackups()];
  const nowMs = Date.now();
  const isRead = !(backups instanceof EtcdOpsError);
  const bucket = probed.bucket instanceof Error ? undefined : probed.bucket;
  const scope = { cluster, nowMs, sinceMs: changes?.sinceMs, bucket, signal };
  const records = deletions ? await readRetentionRecords(store, cluster, { signal }) : undefined;
  return [
    ...judgeStore({
      ...probed,
      isReader: isWorkstation,
      newestFullBytes: isRead ? backups.newestFull?.bytes : undefined,
    }),
    ...(isRead ? judgeBackups(backups, { nowMs, limits, ...ofEtcd }) : [unreadableBackups(backups)]),
    ...(changes === undefined ? [] : judgeChanges(await readVersionsView(store, scope))),
    ...(inventory === undefined ? [] : judgeProtection(await readProtection(store, inventory, scope), nowMs)),
    ...(records === undefined ? [] : judgeDeletions(alarmPins(records.pins, nowMs))),
  ];
}
