import type { ClusterSpec, ClusterReport } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  readVersionsView,
  orError,
  readInventory,
  readProofs,
  readProtection,
  readRetentionRecords,
  isLiveWriter,
  readWriters,
  type Identities,
  type Inventory,
  type ObjectStore,
  type StoreSpec,
  type WriterEntry,
} from '@etcd-ops/core';
import type { InvariantId, Invariants } from '@etcd-ops/texts';
import {
  alarmPins,
  compareChain,
  judgeCluster,
  judgeServices,
  liveHead,
  mostUrgentFirst,
  readBackupFacts,
  readRemoteFacts,
  unconfigured,
  type AgeLimits,
  type BackupFacts,
  type HealthProblem,
  type LiveHead,
} from '@etcd-ops/health';
import { tryReadRecordedCluster } from '@etcd-ops/health/members';
import { readHostRecovery } from '@etcd-ops/health/recovery';
import { skip, type CheckFinding } from './check-finding.ts';
import { checkOffsite, untestedDestinations, type OffsiteStore } from './check-offsite.ts';
import { readEtcdFacts } from './etcd-facts.ts';
import { judgeBackups, judgeDeletions, unknownBackups } from './judge-backups.ts';
import { judgeEtcd } from './judge-etcd.ts';
import { judgeStore } from './judge-store.ts';
import { judgeChanges, judgeProtection } from './judge-versions.ts';
import { probeProblems } from './probe-problems.ts';
import { readStoreFacts } from './store-facts.ts';

export interface ServicesReport {
  /** The services' status report for the cluster. It is absent if the services have not responded, or do not manage the cluster. */
  report?: ClusterReport | undefined;
  /** The problems of the daemon or fleet as a whole. */
  problems: HealthProblem[];
}

export interface CheckRequest {
  cluster: string;
  /** How to connect to the running cluster. If it is undefined, etcd is not checked. */
  etcd: ClusterSpec | undefined;
  /** True if etcd is skipped because its endpoints are unknown. It is false if the user asked to skip etcd. */
  lacksEndpoints?: boolean;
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
  /**
   * Whether the check fails while an alarm about a large deletion is active. Each alarm protects a revision from deletion with a pin. The
   * alarm counts as active as long as that pin is in the store.
   */
  deletions: boolean;
  limits: AgeLimits;
  /**
   * Requests the status report from the services. `pins` lists the repository's revisions that are protected from deletion. The report can
   * add health problems to the result, but does not change the outcome of any single check.
   */
  askReport: (pins: readonly string[] | undefined) => Promise<ServicesReport | undefined>;
  /** Returns the health problems of this host. It is called only if there is no report from the services. */
  findHostProblems?: (backups: BackupFacts | EtcdOpsError) => Promise<HealthProblem[]>;
  /** If the daemon on this host is running but is not backing up, returns the reasons. */
  findIdleDaemon?: () => HealthProblem[] | undefined;
  signal: AbortSignal;
  /** The results of the caller's own checks. */
  moreFindings?: readonly CheckFinding[] | undefined;
}

export interface CheckResult {
  /** The result of each check. The exit code of the command follows from them. */
  findings: CheckFinding[];
  problems: HealthProblem[];
  invariants: Invariants;
  unconfigured: InvariantId[];
  /** The backups are encrypted, and no key was given. */
  lacksKey: boolean;
}

const NOT_ASKED = { id: 'etcd', what: 'etcd', why: { en: 'not checked (--no-etcd)', zh: '未检查（--no-etcd）' } };
const NO_ENDPOINTS = {
  ...NOT_ASKED,
  why: { en: 'not checked without --endpoints', zh: '未给出 --endpoints，因此未检查' },
};

/**
 * Runs `etcd-ops check` for one cluster: probes etcd and the store, and reads the backups. Returns a finding for each probe, and the health
 * problems that follow from the same observations.
 * @throws EtcdOpsError CONFIG_INVALID, CANCELLED.
 */
export async function checkCluster(request: CheckRequest): Promise<CheckResult> {
  const { limits, signal } = request;
  const recorded = request.etcd && (await tryReadRecordedCluster(request.store, request.cluster));
  const etcd = request.etcd && (await readEtcdFacts(request.etcd, recorded, signal));
  const stored = await checkStore(request, etcd && liveHead(etcd.cluster));
  const findings = [
    ...(etcd === undefined ? [skip(request.lacksEndpoints === true ? NO_ENDPOINTS : NOT_ASKED)] : judgeEtcd(etcd)),
    ...stored.findings,
    ...(await checkCopies(request, stored)),
    ...(request.moreFindings ?? []),
  ];
  const { backups } = stored;
  const pins = backups instanceof EtcdOpsError ? undefined : backups.alarmPins.map(({ pin }) => pin);
  const services = await request.askReport(pins);
  const { store, cluster } = request;
  // With --store-as-of, the bucket is read as it was in the past, which cannot be compared with the running etcd.
  const isStoreCurrent = store.asOfMs === undefined;
  const compared =
    request.etcd && isStoreCurrent ? await compareChain(request.etcd, etcd?.cluster, backups) : undefined;
  // If the services sent no report, their state is read from the records that they have written to the store.
  const needsStoredReport = services?.report === undefined && isStoreCurrent;
  const { writerHead, found = [] } = needsStoredReport
    ? await readRemoteFacts(store, cluster, stored.writers ?? [])
    : {};
  const ofHost = (needsStoredReport && (await request.findHostProblems?.(backups))) || [];
  const facts = {
    report: services?.report,
    members: etcd?.cluster,
    backups,
    compared,
    writerHead,
    recovery: isStoreCurrent ? await readHostRecovery(cluster, Date.now()) : undefined,
    found: [...found, ...ofHost],
  };
  const { problems, invariants } = judgeCluster(facts, { nowMs: Date.now(), limits });
  const isUnattended = needsStoredReport && stored.isUnattended === true;
  const ofAbsence = isUnattended ? (request.findIdleDaemon?.() ?? judgeServices(undefined)) : [];
  const ofServices = services?.problems.length ? services.problems : ofAbsence;
  return {
    findings,
    problems: mostUrgentFirst([...problems, ...ofServices, ...probeProblems(findings, problems)]),
    invariants,
    unconfigured: unconfigured(facts),
    lacksKey: request.identities === undefined && !(backups instanceof EtcdOpsError) && backups.sealed !== undefined,
  };
}

/**
 * Returns whether a daemon once wrote to this repository, but no daemon is active now. The result is false for an off-site copy, because
 * the records of which daemon is active are not copied. It is also false for a repository without deltas, which holds only one-off backups.
 */
function isUnattendedRepository({ timelines }: Inventory, entries: readonly WriterEntry[]): boolean {
  const writing = entries.filter(({ record }) => record.state === 'writes');
  const hadDaemon = writing.length > 0 || (entries.length > 0 && timelines.some(({ deltas }) => deltas.length > 0));
  return hadDaemon && !writing.some((entry) => isLiveWriter(entry, Date.now()));
}

interface CheckedStore {
  findings: CheckFinding[];
  backups: BackupFacts | EtcdOpsError;
  inventory?: Inventory | undefined;
  writers?: WriterEntry[] | undefined;
  isUnattended?: boolean | undefined;
}

async function checkCopies(request: CheckRequest, { backups, inventory }: CheckedStore): Promise<CheckFinding[]> {
  const { cluster, store, offsite, identities, signal } = request;
  // A past state of the primary store cannot be compared with the current off-site copy.
  if (store.asOfMs !== undefined) return [];
  const context = { cluster, first: inventory && { store, inventory }, identities, nowMs: Date.now(), signal };
  // An off-site copy contains the same list of copy destinations as the primary store. The two stores differ in the records of which daemon
  // is active, which only the primary store has.
  const isSource = inventory?.writers !== undefined && !(backups instanceof EtcdOpsError);
  return [
    ...(offsite === undefined ? [] : [await checkOffsite(offsite, context)]),
    ...(isSource ? untestedDestinations(backups, offsite) : []),
  ];
}

async function checkStore(request: CheckRequest, live: LiveHead | undefined): Promise<CheckedStore> {
  const { cluster, store, storeSpec: spec, identities, probe, fullProbe, changes, limits, signal } = request;
  const facts = await readStoreFacts(store, { cluster, spec, probe, fullProbe, signal });
  if (facts.list !== true) return { findings: [...judgeStore(facts), unknownBackups(facts.list)], backups: facts.list };
  const nowMs = Date.now();
  const read = await orError(async () => {
    const [inventory, proofs] = await Promise.all([
      readInventory(store, cluster, { signal }),
      readProofs(store, cluster, { signal }),
    ]);
    const keys = { decryption: { identities }, naming: { identities: () => Promise.resolve(identities) } };
    const backups = await readBackupFacts(store, { inventory, proofs, ...keys, nowMs, signal });
    const writers = await readWriters(store, cluster, inventory.writers ?? []);
    return { inventory, backups, writers, isUnattended: isUnattendedRepository(inventory, writers) };
  });
  const { inventory, backups, writers, isUnattended } = read instanceof EtcdOpsError ? { backups: read } : read;
  const isRead = !(backups instanceof EtcdOpsError);
  const bucket = facts.bucket instanceof Error ? undefined : facts.bucket;
  const scope = { cluster, nowMs, sinceMs: changes?.sinceMs, bucket, signal };
  const records = request.deletions ? await readRetentionRecords(store, cluster, { signal }) : undefined;
  const findings = [
    ...judgeStore({ ...facts, newestFullBytes: isRead ? backups.newestFull?.bytes : undefined }),
    ...(isRead ? judgeBackups(backups, { nowMs, live, limits }) : [unknownBackups(backups)]),
    ...(changes === undefined ? [] : judgeChanges(await readVersionsView(store, scope))),
    ...(inventory === undefined ? [] : judgeProtection(await readProtection(store, inventory, scope), nowMs)),
    ...(records === undefined ? [] : judgeDeletions(alarmPins(records.pins, nowMs))),
  ];
  return { findings, backups, inventory, writers, isUnattended };
}
