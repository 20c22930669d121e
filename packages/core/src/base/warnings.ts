import { historyCommand } from './remedy/history-command.ts';
import { PLAIN_SURFACE, type Surface } from './remedy/remedy.ts';

/** A group of objects that failed verification for the same reason. It names one object, and counts the others. */
type DoubtFacts = { key: string; others: number; reason: string };

/**
 * Describes backups that are newer than the newest restorable revision. `unusable` names the first unusable object among these backups, and
 * says why it cannot be used.
 */
type LaterFacts = { capturedTo: number; unusable: string };

/** A revision of etcd, and a time at which etcd was seen to have reached it. */
export type SeenRevision = { revision: number; at: string };

/** Changes that could not be uploaded in time. */
export type UnstoredChanges = {
  reason: string;
  /** The last captured revision and the time of its capture, if they are known. */
  captured?: { timeline: number; revision: number; at?: string };
  /** The state directory or NATS server that could not be reached. If it is set, captured changes may still be waiting there for upload. */
  unreachable?: string;
  /**
   * The last time that a daemon ran with the state directory named in `unreachable`. The warning no longer applies if a daemon has reported
   * its status after that time.
   */
  leftAt?: string;
  /** The latest revision that etcd is known to have reached, whether or not it was captured. */
  reached?: SeenRevision;
  /** Whether capture is paused. If it is, etcd may have newer changes that etcd-ops has not seen. */
  isPaused?: boolean;
};

/**
 * The highest revision in the backups. `hosts` lists the hosts whose daemons may still have changes to upload. A fleet keeps pending
 * changes in NATS, and not on its hosts.
 */
type EndFacts = { timeline: number; revision: number; endAt?: string; hosts?: string[]; stage?: RestoreStage };

/**
 * How far a restore has got, which decides the advice on changes that are missing from the backups. Without a stage, nothing is being
 * restored, and a warning only states the lag.
 * - `planned`: the user can still get the changes, and then repeat the command.
 * - `restored`: the state to restore is final, but the restored etcd has not started.
 * - `recovered`: the restored etcd is running.
 */
export type RestoreStage = 'planned' | 'restored' | 'recovered';

/** The host and time of the most recent report from a daemon or fleet. */
type LastReport = { host: string; at: string };

/** Revisions that were written at unknown times within a period. */
type UntimedFacts = { first: number; last: number; from: string; to: string; timeline?: number; isCatchUp?: true };

/**
 * A requested `time` within a recorded pause of the capture, which lasted `from` one time `to` another. `before` is the last revision
 * before the pause, and `after` is the last revision of its catch-up.
 */
type PauseFacts = { time: string; from: string; to: string; timeline: number; before: number; after: number };

/**
 * A requested `time` after the end of the backups, which is revision `before`. Either the daemon was `stopped` while etcd responded, or
 * later changes are known, up to the revision `reached` if they are on the same timeline.
 */
type AfterBackupsFacts = { time: string; timeline: number; before: number; reached?: number; stopped?: LastReport };

/**
 * A requested `time` whose deltas have expired or cannot be read. The nearest known states are `before`, seen at `from`, and revision
 * `after` of `afterTimeline`, seen at `to`.
 */
type WithoutDeltasFacts = PauseFacts & { afterTimeline: number };

/** Explains why a time has no known state. The warning and the refusal of a restore both begin with this sentence. */
export function whyStateIsUnknown(facts: PauseFacts | WithoutDeltasFacts | AfterBackupsFacts): string {
  const start = `The state at ${facts.time} is unknown, because`;
  if ('afterTimeline' in facts) {
    return `${start} the deltas (incremental backups) between ${facts.from} and ${facts.to} have expired, are missing or cannot be read`;
  }
  if ('after' in facts) {
    return `${start} the capture was paused from ${facts.from} to ${facts.to} while etcd went from revision ${facts.before} to ${facts.after}`;
  }
  const { before, reached, stopped } = facts;
  if (stopped !== undefined) {
    return `${start} the backups end at revision ${before}, and the daemon on ${stopped.host} was stopped at ${stopped.at} while etcd was still running`;
  }
  return `${start} the backups end at revision ${before}, but etcd ${reached === undefined ? 'has had later changes' : `went on to revision ${reached}`}`;
}

/** Describes the old rows that a restore omitted, which are those from before `revision`. */
type DroppedFacts = { revision: number; rows: number; bytes: number };

/** A database of `bytes` that exceeds its quota. `neededBytes` is a quota that leaves space for new writes. */
type QuotaFacts = { bytes: number; quotaBytes: number; isQuotaAssumed: boolean; neededBytes: number };

/**
 * Names the keys that Kubernetes uses for encryption at rest. The backups may include the host's configuration files from the restored
 * point in time. In that case, `unpack` holds the command-line flags for extracting those files.
 */
type KeyFacts = { keys: string[]; unpack?: string[] | undefined };

/** Adds thousands separators. It avoids `toLocaleString`, whose first call would add 20 ms to a restore. */
const withCommas = (number: number): string =>
  String(number).replace(/\d+/, (whole) => whole.replaceAll(/\B(?=(?:\d{3})+$)/g, ','));

/** Formats a size in MB, with up to three decimals below 1 MB and one decimal above. */
const megabytes = (bytes: number): string =>
  `${withCommas(bytes < 1e6 ? Math.round(bytes / 1e3) / 1e3 : Math.round(bytes / 1e5) / 10)} MB`;

const droppedHistory = ({ revision, rows, bytes }: DroppedFacts): string =>
  `History before revision ${revision} is left out (${counted(rows, 'change')}, ${megabytes(bytes)})`;

const stillInBackups = (say: Surface): string =>
  `That history stays in the backups for \`get\`, \`diff\` and \`undelete\`. To restore the history too, use ${say.option('keep-history')} all.`;

const describeQuota = ({ quotaBytes, isQuotaAssumed }: QuotaFacts): string =>
  `${isQuotaAssumed ? "etcd's default quota" : 'the quota'} of ${megabytes(quotaBytes)}`;

const andMore = ({ key, others }: DoubtFacts): string => (others === 0 ? key : `${key} and ${others} more`);

const counted = (count: number, noun: string): string => `${withCommas(count)} ${noun}${count === 1 ? '' : 's'}`;

const configurationAdvice = ({ unpack }: KeyFacts, say: Surface): string =>
  unpack === undefined
    ? 'These backups have no host files from that time, so use your own copy of the configuration.'
    : `${say.command('restore', '--files-to', 'files', ...unpack)} unpacks the configuration from that time, if you have the key that decrypts the host files.`;

const backupsEnd = ({ revision, endAt }: EndFacts): string =>
  `the backups end at revision ${revision}${endAt === undefined ? '' : `, captured at ${endAt}`}`;

const howToUpload = ({ hosts = [] }: EndFacts): string =>
  hosts.length === 0
    ? 'keep the data of NATS, and start the etcd-ops services'
    : `keep the state directory on ${hosts.join(' and ')}, and start ${hosts.length === 1 ? 'that host' : 'those hosts'} and the etcd-ops service there before a restored etcd accepts writes (the service does not need etcd)`;

/** Returns the advice on changes that are not in the backups. It is empty if nothing is being restored. */
function adviceOnUnstored(facts: EndFacts, say: Surface): string {
  const { stage, revision, hosts = [] } = facts;
  if (stage === undefined) return '';
  const backlogLocation = hosts.length === 0 ? 'the data of NATS' : `the state directory on ${hosts.join(' and ')}`;
  return {
    planned: ` To get them, ${howToUpload(facts)}. Then fix what ${say.command('status')} reports, and repeat this command.`,
    restored: ` To save them in the backups, ${howToUpload(facts)}.`,
    recovered: ` The recovered cluster does not have changes made after revision ${revision}. If you need them, keep ${backlogLocation}, and etcd's old data.`,
  }[stage];
}

function unstoredHeadline({ stage }: EndFacts, isCertain: boolean): string {
  if (stage === 'planned' || stage === 'restored') return `THE NEWEST CHANGES ${isCertain ? 'ARE' : 'MAY BE'} MISSING`;
  return `The newest changes ${isCertain ? 'are not' : 'may not be'} in the backups`;
}

const WITHOUT_LOG_ADVICE =
  'If this etcd was killed, its last writes are only in its write-ahead log, and are missing here. To include them, copy the whole `member` directory, and restore from `member/snap/db` in that copy. If etcd used a separate --wal-dir, copy that directory to `member/wal`.';

/**
 * The English text of each warning. The Chinese texts are in `@etcd-ops/texts`. The ids of warnings and the names of their parameters
 * (`facts`) are sent over NATS, so they must never change.
 */
const TEXTS = {
  markedForRemoval: ({ count, key }: { count: number; key: string }) =>
    `${count} of the backup files that this revision needs are marked for removal, including ${key}. To protect the revision from garbage collection, pin it with \`etcd-ops pin\`.`,
  onlyPrefixes: ({ prefixes, count }: { prefixes: string[]; count: number }) =>
    `The restored database has only the ${counted(count, 'key')} below ${prefixes.join(', ')}, without history. It has only the etcd users and roles that may access them.`,
  passwordsWithheld: ({ users }: { users: string[] }, say: Surface) =>
    `No password works for these users in the restored database, because their passwords also give access to other keys of the backed-up cluster: ${users.join(', ')}. To give one of them a new password, restore with ${say.option('keep-password', `${users.includes('root') ? 'root' : users[0]}=FILE`)}.`,
  pinnedWhileMarked: ({ count }: { count: number }) =>
    `${count} of the backup files that this revision needs had been marked for removal, so a garbage collection that is running now may still delete them. Run \`list\` in a minute to check that the revision is still restorable.`,
  recordNotRenewed: ({ problem }: { problem: string }) =>
    `The file cluster.json in the target store could not be updated, so it may list encryption keys that are no longer in use: ${problem}`,
  damagedNotUsed: ({ key, problem }: { key: string; problem: string }) =>
    `${key} is damaged and was not used: ${problem}`,
  doubtedNotUsed: (facts: DoubtFacts) => `${andMore(facts)} was not used: ${facts.reason}.`,
  doubtedNeeded: (facts: DoubtFacts) =>
    `FAILED VERIFICATION: this restore needs ${andMore(facts)}, but ${facts.reason}. Run \`verify --prove\` for details.`,
  moreCaptured: ({
    description,
  }: LaterFacts & { description: string; laterTimeline?: number; gapFirst?: number; gapLast?: number }) =>
    `There are backups newer than this state: ${description}.`,
  clusterRunning: ({ cluster, revision }: { cluster: string; revision: number }) =>
    `The cluster ${cluster} is running. Replacing its data with this restore discards all its writes after revision ${revision}.`,
  clusterStateUnknown: ({ cluster, revision }: { cluster: string; revision: number }) =>
    `It is unknown whether the cluster ${cluster} still accepts writes. Replacing its data with this restore discards any writes after revision ${revision}.`,
  newerHidden: ({ timeline, revision }: { timeline: number; revision: number }, say: Surface) =>
    `There are backups newer than this state: the bucket's object versions contain deleted backups up to revision ${revision} of timeline ${timeline}. ${say.command('check')} shows how to read the deleted backups.`,
  changesNotStored: (facts: UnstoredChanges & EndFacts, say: Surface) => {
    const { timeline, revision, captured, reached, isPaused, reason, hosts = [] } = facts;
    const where = hosts.length === 0 ? 'in NATS' : `on ${hosts.join(' or ')}`;
    const advice = adviceOnUnstored(facts, say);
    const whereabouts =
      facts.stage === 'recovered'
        ? ''
        : ` The changes may still be waiting for upload ${where}, or exist only in etcd's own data.`;
    // Use the strongest evidence: a revision that etcd is known to have reached, then a paused capture, then what was captured.
    if (reached !== undefined) {
      return `${unstoredHeadline(facts, true)}: etcd had reached revision ${reached.revision} at ${reached.at}; ${backupsEnd(facts)}${reason && ` (${reason})`}.${whereabouts}${advice}`;
    }
    if (isPaused === true) {
      return `${unstoredHeadline(facts, false)}: capture is paused (${reason}), and ${backupsEnd(facts)}.${whereabouts}${advice}`;
    }
    const missing =
      captured === undefined
        ? `changes that were captured after revision ${revision} are not in the store`
        : captured.timeline === timeline
          ? `the revisions ${revision + 1} to ${captured.revision} were captured, but are not in the store`
          : `timeline ${captured.timeline} was captured up to revision ${captured.revision}, but is not in the store`;
    return `${unstoredHeadline(facts, captured !== undefined)}: ${missing} (${reason}).${advice}`;
  },
  writerUnreachable: (facts: EndFacts & { cluster: string; place: string; reason: string; heard?: LastReport }) => {
    const { cluster, place, reason, heard, stage } = facts;
    const advice =
      stage === 'planned' || stage === 'restored'
        ? ' The daemon or fleet uploads those changes once it runs again, so start the daemon or fleet before a restored etcd accepts writes.'
        : '';
    return `The newest changes of ${cluster} may still be waiting for upload in ${place}, in which case they are missing here (${reason}).${advice}${heard === undefined ? '' : ` The daemon on ${heard.host} last reported at ${heard.at}.`}`;
  },
  writerSilent: (facts: EndFacts & { heard: LastReport }, say: Surface) =>
    `The daemon on ${facts.heard.host} last reported at ${facts.heard.at}, and ${backupsEnd(facts)}. Any later changes may still be waiting for upload, or exist only in etcd's own data.${adviceOnUnstored(facts, say)}`,
  writerWithoutEtcd: (facts: EndFacts & { heard: LastReport }) =>
    `The daemon on ${facts.heard.host} last reached etcd at ${facts.heard.at}, before the daemon restarted, and ${backupsEnd(facts)}. If etcd accepted writes while that daemon was down, they exist only in etcd's own data.`,
  clocksDiffer: ({ host, aheadSeconds }: { host: string; aheadSeconds: number }, say: Surface) =>
    `THE TIME MAY BE WRONG: the clock of ${host}, which timestamps the changes, was ${withCommas(Math.abs(aheadSeconds))} s ${aheadSeconds > 0 ? 'ahead of' : 'behind'} the store's clock. If the store's clock is right, this state is the same number of seconds ${aheadSeconds > 0 ? 'earlier' : 'later'} than you asked for. Review the changes, and select the state with ${say.option('revision')}.`,
  afterDeletion: ({ time, timeline, revision }: { time: string; timeline: number; revision: number }, say: Surface) =>
    `THIS STATE IS AFTER A DELETION that raised an alarm at ${time}. The state before the deletion is revision ${revision} of timeline ${timeline}, and ${say.command('deleted')} shows what was deleted.`,
  versionsNotSeen: ({ code }: { code: string }) =>
    `It is unknown whether newer backups were deleted, because the bucket's object versions could not be listed (${code}).`,
  revisionInOtherTimelines: (
    { others, revision, timeline }: { others: string; revision: number; timeline: number },
    say: Surface,
  ) =>
    `Timeline ${others} also has a revision ${revision}. This state is from timeline ${timeline}, the newest backup history that has this revision. Use ${say.option('timeline')} to select another timeline.`,
  fullCut: ({ full, revision }: { full: number; revision: number }) =>
    `The full snapshot of revision ${full} is cut back to revision ${revision}, by removing its later changes. Leases that ended between these two revisions are unknown, because the snapshot no longer contains them. Users and roles are restored as they were at revision ${full}.`,
  usersChangedLater: ({ time }: { time: string }) =>
    `Users, roles or passwords had changed by ${time}, but this state has the earlier users, roles and passwords. Repeat those changes after you start etcd.`,
  passwordsKept: ({ users }: { users: string[] }) =>
    `The password of ${users.join(' and ')} is the one that you gave, not the one in the backup. Restore every member with the same password.`,
  authEnabledLater: ({ time }: { time: string }) =>
    `This state can be accessed WITHOUT A PASSWORD, but the cluster had authentication enabled by ${time}. After you start etcd, check its users and run \`etcdctl auth enable\`.`,
  newerTimelineEmpty: ({ newer, timeline }: { newer: number; timeline: number }) =>
    `Timeline ${newer} has begun as a new backup history, but has no backups yet, so this state is the end of timeline ${timeline}.`,
  otherMembers: ({ restored, recorded, flags }: { restored: string; recorded: string; flags: string }) =>
    `This restore has different members (${restored}) than the cluster had (${recorded}). To restore the original members, give: ${flags}`,
  wouldBeRefused: ({ problem }: { problem: string; problemZh: string }) => `This restore would be refused: ${problem}`,
  newerTimelineTooYoung: ({ newer, timeline }: { newer: number; timeline: number }) =>
    `Timeline ${newer} had begun by the requested time as a new backup history, but has no backup that is known to be from that time or earlier. This state is therefore from the earlier timeline ${timeline}.`,
  timesEncrypted: ({ key }: { key: string }, say: Surface) =>
    `The timestamps in ${key} are encrypted. With ${say.option('identity-file')}, the requested time can be looked up more precisely, so a later revision may be selected.`,
  timeUncertain: ({ first, last, from, to, timeline, isCatchUp }: UntimedFacts, say: Surface) => {
    const cause = isCatchUp
      ? ' They were captured together after a pause of the capture, or after a quiet period.'
      : '';
    const history = historyCommand(say, from, last, timeline);
    const ofTimeline = timeline === undefined ? '' : ` with ${say.option('timeline', timeline)}`;
    return `THE STATE MAY BE OLDER THAN REQUESTED: the exact times of revisions ${first} to ${last} are unknown, but lie between ${from} and ${to}.${cause} The state before all of those revisions was selected. To choose one of them, find it with ${history}, and give that revision instead of the time. ${say.option('revision', last)}${ofTimeline} includes them all.`;
  },
  timeInPause: (facts: PauseFacts, say: Surface) => {
    const { from, timeline, before, after } = facts;
    const history = historyCommand(say, from, after, timeline);
    return `${whyStateIsUnknown(facts)}. Revision ${before}, the state before the pause, was selected. To list the changes of the pause, run ${history}.`;
  },
  timeWithoutDeltas: (facts: WithoutDeltasFacts) =>
    `${whyStateIsUnknown(facts)}. Revision ${facts.before}, the state at ${facts.from}, was selected.`,
  timeAfterBackups: (facts: AfterBackupsFacts) =>
    `${whyStateIsUnknown(facts)}. Revision ${facts.before} was selected, which may be older than the requested state.`,
  timeAfterLastCapture: ({ time, last }: { time: string; last: string }) =>
    `${time} is later than the last capture, at ${last}. The state at that capture was selected; later changes are not in the backups.`,
  namespacesTerminating: ({ names }: { names: readonly string[] }, say: Surface) =>
    `In this state, the namespace ${names.join(', ')} is Terminating: Kubernetes will go on deleting it with all its objects. ${say.option('before-delete-namespace', names[0])} restores the state before the namespace was deleted.`,
  encryptionKeysMissing: (facts: KeyFacts & { isCertain: boolean }, say: Surface) =>
    `Secrets or other objects in this state need the encryption key ${facts.keys.join(', ')}, which ${facts.isCertain ? 'an API server does not have' : 'the cluster no longer uses'}. Kubernetes cannot read those objects until that key is in the EncryptionConfiguration of every API server. ${configurationAdvice(facts, say)}`,
  encryptionKeysUnchecked: (facts: KeyFacts, say: Surface) =>
    `Secrets or other objects in this state need the encryption key ${facts.keys.join(', ')}. It is not known whether the API servers still have that key. ${configurationAdvice(facts, say)}`,
  encryptionKeysUnread: ({ timeline, revision }: { timeline: number; revision: number }, say: Surface) =>
    `This state is too large for this command to check whether it needs retired Kubernetes encryption keys (keys that the cluster no longer uses). ${say.command('restore', '--plan', '--timeline', String(timeline), '--revision', String(revision))} lists those keys.`,
  kubernetesSearchFailed: (_facts: Record<string, never>) =>
    'This state could not be inspected. If it belongs to a Kubernetes cluster, it may need encryption keys that the cluster no longer uses, or contain terminating namespaces.',
  raftTermFalls: (_facts: Record<string, never>) =>
    'The restore resets the raft term. Some clients, such as Patroni, reject a lower term from the same cluster ID. If the restored cluster keeps its ID, restart those clients.',
  v2KeysLost: ({ names, host, save }: { names: string[]; host?: string | undefined; save: string }) =>
    `${names.length === 0 ? 'Keys of the v2 API, if there are any,' : `The keys of the v2 API (${names.join(', ')})`} are not in any backup, so a recovered cluster will not have them. Save them${host === undefined ? '' : ` on ${host}`} with \`${save}\`.`,
  certificatesExpired: ({ host, paths }: { host: string; paths: string[] }) =>
    `The certificate in ${paths.join(' and ')} of ${host} has expired. After the recovery, run \`sudo kubeadm certs renew all\` there.`,
  leasesDropped: ({ count }: { count: number }) =>
    `${count} leases were dropped from the restored database, so the keys that were attached to them will not expire.`,
  leaseTtlsUnknown: ({ count, seconds }: { count: number; seconds: number }, say: Surface) =>
    `${count === 1 ? 'The TTL of 1 lease is' : `The TTLs of ${count} leases are`} not in any backup, so a TTL of ${seconds} s was assumed. The attached keys expire after that time unless a client keeps the lease alive. ${say.option('lease-unknown-ttl')} sets a different TTL.`,
  leaseSearchFailed: ({ key, problem }: { key: string; problem: string }) =>
    `${key} could not be searched for lease TTLs: ${problem}`,
  historyCutToSize: (facts: DroppedFacts, say: Surface) =>
    `${droppedHistory(facts)}, so that the restored database is about as large as the original was. The backups record that size, but not how far the cluster was compacted at this revision. ${stillInBackups(say)}`,
  historyCutToQuota: (facts: DroppedFacts, say: Surface) =>
    `${droppedHistory(facts)}, because with that history the database would leave no space for new writes within the quota. ${stillInBackups(say)}`,
  historyOverQuota: (facts: QuotaFacts, say: Surface) =>
    `The database of ${megabytes(facts.bytes)} exceeds ${describeQuota(facts)}, so etcd will refuse writes. Keep less history (${say.option('keep-history')}), or start etcd with --quota-backend-bytes=${facts.neededBytes}.`,
  liveKeysOverQuota: (facts: QuotaFacts) =>
    `The live keys alone take ${megabytes(facts.bytes)} and exceed ${describeQuota(facts)}, so etcd will refuse writes unless it is started with a higher quota: --quota-backend-bytes=${facts.neededBytes}.`,
  diskTooSmall: (facts: { path: string; neededBytes: number; freeBytes: number }) =>
    `The restore needs about ${megabytes(facts.neededBytes)} on the disk of ${facts.path}, which has ${megabytes(facts.freeBytes)} free. Free up space there, or choose a directory on another disk.`,
  temporaryFilesLeft: ({ path, problem }: { path: string; problem: string }) =>
    `Temporary files beside ${path} could not be removed: ${problem}`,
  formerName: ({ former, cluster }: { former: string; cluster: string }) =>
    `These are backups of ${former}: their folder was copied or renamed to ${cluster}.`,
  plannedByNames: (_facts: Record<string, never>) =>
    'This result is based on object names only: the contents of the backup files have not been read yet.',
  logEndTorn: ({ path, rule }: { path: string; rule: string }) =>
    `${path}: the last record was only partly written (${rule}); etcd discards it`,
  raftSnapshotDamaged: ({ path, rule }: { path: string; rule: string }) =>
    `${path} is damaged (${rule}); etcd uses the previous raft snapshot`,
  hashNotChecked: (_facts: Record<string, never>) => 'No hash was checked, only the structure of the file.',
  nothingReplaced: ({ path }: { path: string }) =>
    `${path} contained no data. Check that it is the data directory of your etcd.`,
  backlogIncluded: ({ path, first, last }: { path: string; first: number; last: number }) =>
    `Revisions ${first} to ${last} were not in the backups yet. They come from the daemon's state directory ${path}.`,
  backlogLeftOut: ({ path, revision }: { path: string; revision: number }) =>
    `Changes after revision ${revision} in the daemon's state directory ${path} cannot be used, and are left out.`,
  backlogDiverged: ({ path }: { path: string }) =>
    `The daemon's state directory ${path} has changes that do not continue the history in the backups. They are left out.`,
  backlogSetAside: ({ path }: { path: string }, say: Surface) =>
    `The daemon has set aside captured changes that may be missing from the backups. They are left out. To see them, run ${say.command('inspect', path)}.`,
  oldDataAhead: ({ revision, restored }: { revision: number; restored: number }) =>
    `The old data reaches revision ${revision}, and the backups end at revision ${restored}. Any later writes are only in the old data, which is moved aside.`,
  oldDataDamaged: ({ problem }: { problem: string }) =>
    `The old data is damaged (${problem}), and may have writes that the backups lack. It is moved aside.`,
  logMissing: (_facts: Record<string, never>) =>
    `No write-ahead log was found beside the database file. ${WITHOUT_LOG_ADVICE}`,
  logEmpty: ({ walDir }: { walDir: string }) => `${walDir} contains no log. ${WITHOUT_LOG_ADVICE}`,
  logUnusable: ({ problem }: { problem: string }) =>
    `The write-ahead log beside the database file could not be used (${problem}). ${WITHOUT_LOG_ADVICE}`,
  logApplied: ({ requests, revision }: { requests: number; revision: number }) =>
    `The write-ahead log beside the database file contained ${counted(requests, 'request')} that the database did not have. The log was applied up to revision ${revision.toLocaleString('en-US')}.`,
  logTxnsInDoubt: ({ count }: { count: number }) =>
    `The write-ahead log contains ${counted(count, 'transaction')} that earlier patch releases of this etcd accept and later ones reject. The data directory does not record which patch release wrote the log, so the restore applied every write that etcd may have acknowledged. Use \`restore --from-version\` to specify the release.`,
  logOutcomesUnknown: ({ count }: { count: number }) =>
    `The write-ahead log does not show how etcd handled ${counted(count, 'request')}, such as a transaction whose read fails. If etcd handled such a request differently from this restore, later revisions and conditional writes differ from those in the original cluster. Check the newest keys.`,
  logAuthChangesLost: ({ count }: { count: number }) =>
    `${counted(count, 'change')} of users or roles in the write-ahead log could not be applied. Check the users and roles.`,
  sizeUncertain: ({ problem }: { problem: string }) =>
    `The size of the database is only an estimate, because the backups could not be read: ${problem}`,
  metaPageInvalid: (_facts: Record<string, never>) =>
    'One of the two meta pages is not valid, because a commit to the database was interrupted. etcd can still open the file.',
  alarmHeld: ({ alarm, member }: { alarm: string; member: string }) =>
    `The file contains the alarm ${alarm} of member ${member}; a restore clears it.`,
  logRecordTorn: ({ path, offset, rule }: { path: string; offset: number; rule: string }) =>
    `${path}: the last record, at byte ${offset}, was only partly written (${rule}); etcd discards it.`,
  v2WritesInLog: ({ count }: { count: number }) =>
    `The write-ahead log contains ${counted(count, 'write')} of the v2 API. v3 backups do not include that data, but etcd-ops v2 export can read it.`,
  v2KeysStored: ({ count, examples }: { count: number; examples: string }) =>
    `The v2 store contains ${counted(count, 'key')} that clients wrote (${examples}). v3 backups do not include that data, but etcd-ops v2 export can read it.`,
  noTrailingHash: (_facts: Record<string, never>) =>
    'The file does not end with the SHA-256 that `snapshot save` appends, so it is probably a copied db file. Only its structure can be checked.',
  fullOfManifestUnusable: ({ full, state, bytes }: { full: string; state: string; bytes: number | undefined }) =>
    `The manifest's full snapshot ${full} is ${state}${bytes === undefined ? '' : `: ${bytes} bytes`}.`,
};

export type WarningId = keyof typeof TEXTS;
export type WarningFacts<Id extends WarningId> = Parameters<(typeof TEXTS)[Id]>[0];

/** A warning for the operator, with an id and `facts`. In JSON and in template strings, it is converted to its English text. */
export class Warning<Id extends WarningId = WarningId> {
  readonly id: Id;
  readonly facts: WarningFacts<Id>;
  readonly text: string;

  constructor(id: Id, facts: WarningFacts<Id>) {
    this.id = id;
    this.facts = facts;
    this.text = this.textOn(PLAIN_SURFACE);
  }

  textOn(say: Surface): string {
    return (TEXTS[this.id] as (facts: WarningFacts<Id>, say: Surface) => string)(this.facts, say);
  }

  toString(): string {
    return this.text;
  }

  toJSON(): string {
    return this.text;
  }
}

const WARNINGS_WITH_STAGE: readonly WarningId[] = ['changesNotStored', 'writerUnreachable', 'writerSilent'];

/** Returns the warnings with the advice that fits a stage of a restore. */
export function warningsAtStage(warnings: readonly Warning[], stage: RestoreStage | undefined): Warning[] {
  return warnings.map((warning) =>
    stage !== undefined && WARNINGS_WITH_STAGE.includes(warning.id)
      ? new Warning(warning.id, { ...(warning.facts as EndFacts), stage })
      : warning,
  );
}

/** Merges lists of warnings. Warnings with the same id and facts count as one. */
export function distinctWarnings(...lists: (readonly Warning[])[]): Warning[] {
  return [...new Map(lists.flat().map((warning) => [warningKey(warning), warning])).values()];
}

/** Returns the warnings whose id and facts are not among the `known` ones. */
export function newWarnings(warnings: readonly Warning[], known: readonly Warning[]): Warning[] {
  const keys = new Set(known.map(warningKey));
  return warnings.filter((warning) => !keys.has(warningKey(warning)));
}

/**
 * Returns a string that identifies a warning by its id and facts. The order of the facts, undefined facts and the restore stage are
 * ignored.
 */
function warningKey({ id, facts }: Warning): string {
  // The replacer sorts the keys of every object.
  return JSON.stringify([id, { ...facts, stage: undefined }], (_name, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([left], [right]) => (left < right ? -1 : 1)))
      : value,
  );
}

/** Warnings in NATS messages and responses. Each has its English text, and its id and facts so that the receiver can translate it. */
export interface SentWarnings {
  warnings: string[];
  warningFacts?: { id: string; facts: Record<string, unknown> }[] | undefined;
}

export function sendWarnings(warnings: readonly Warning[]): SentWarnings {
  if (warnings.length === 0) return { warnings: [] };
  return { warnings: warnings.map(({ text }) => text), warningFacts: warnings.map(({ id, facts }) => ({ id, facts })) };
}

/** Renders a response's warnings for one `Surface`. One from another version, whose id is missing or unknown, keeps its text. */
export function sentWarningsOn(say: Surface, { warnings, warningFacts = [] }: SentWarnings): string[] {
  return warnings.map((text, index) => {
    const { id = '', facts } = warningFacts[index] ?? {};
    return Object.hasOwn(TEXTS, id) ? new Warning(id as WarningId, facts as never).textOn(say) : text;
  });
}
