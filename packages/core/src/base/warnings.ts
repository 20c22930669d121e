import { PLAIN_SURFACE, type Surface } from './remedy/remedy.ts';

/** Objects that are in doubt for one reason: the first of them, and the number of others. */
type DoubtFacts = { key: string; others: number; reason: string };

/** What was captured after the newest restorable revision. `unusable` names the first object that cannot be used, with the reason. */
type LaterFacts = { capturedTo: number; unusable: string };

/** A revision that etcd had reached at a time. */
export type SeenRevision = { revision: number; at: string };

/** Changes that could not be stored in time. */
export type UnstoredChanges = {
  reason: string;
  /** The last of them, if that is known. */
  captured?: { timeline: number; revision: number };
  /** The state directory or NATS that did not answer. It is then unknown whether any changes wait there. */
  unreachable?: string;
  /** When the daemon of that directory last ran. What a daemon has recorded since then takes precedence. */
  leftAt?: string;
  /** How far etcd is known to have got, whether or not that was captured. */
  reached?: SeenRevision;
  /** The capture has paused, so etcd may have changes of which nothing is known. */
  isPaused?: boolean;
};

/** Where the backups end. `hosts` have the daemons in which later changes may wait; those of a fleet wait in its NATS. */
type EndFacts = { timeline: number; revision: number; endAt?: string; hosts?: string[] };

/** The last sign of life of a daemon or fleet. */
type Heard = { host: string; at: string };

/** The history below `revision` that a restore left out. */
type DroppedFacts = { revision: number; rows: number; bytes: number };

/** A database of `bytes` that does not fit its quota; `neededBytes` is a quota that leaves room. */
type QuotaFacts = { bytes: number; quotaBytes: number; isQuotaAssumed: boolean; neededBytes: number };

/** Keys of Kubernetes' encryption at rest. `unpack` has the flags that select the host files of that time, if the backups have any. */
type KeyFacts = { keys: string[]; unpack?: string[] | undefined };

/** Not `toLocaleString`, whose first call takes 20 ms of a restore. */
const grouped = (number: number): string =>
  String(number).replace(/\d+/, (whole) => whole.replaceAll(/\B(?=(?:\d{3})+$)/g, ','));

const megabytes = (bytes: number): string =>
  `${grouped(bytes < 1e6 ? Math.round(bytes / 1e3) / 1e3 : Math.round(bytes / 1e5) / 10)} MB`;

const droppedHistory = ({ revision, rows, bytes }: DroppedFacts): string =>
  `History before revision ${revision} is left out (${counted(rows, 'row')}, ${megabytes(bytes)})`;

const stillInBackups = (say: Surface): string =>
  `It stays in the backups for \`get\`, \`diff\` and \`undelete\`; ${say.option('keep-history')} all restores it too.`;

const quotaOf = ({ quotaBytes, isQuotaAssumed }: QuotaFacts): string =>
  `${isQuotaAssumed ? "etcd's default quota" : 'the quota'} of ${megabytes(quotaBytes)}`;

const andMore = ({ key, others }: DoubtFacts): string => (others === 0 ? key : `${key} and ${others} more`);

const counted = (count: number, noun: string): string => `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`;

const storedConfiguration = ({ unpack }: KeyFacts, say: Surface): string =>
  unpack === undefined
    ? 'These backups have no host files of that time, so use your own copy of the configuration.'
    : `${say.command('restore', '--files-to', 'files', ...unpack)} unpacks the configuration of that time, with the key that opens the host files.`;

const backupsEnd = ({ revision, endAt }: EndFacts): string =>
  `the backups end at revision ${revision}${endAt === undefined ? '' : `, from ${endAt}`}`;

const howToStore = ({ hosts = [] }: EndFacts): string =>
  hosts.length === 0
    ? 'keep the data of NATS, have the services of etcd-ops run'
    : `keep the state directory on ${hosts.join(' and ')}, start ${hosts.length === 1 ? 'that host' : 'those hosts'} and the service of etcd-ops there before a restored etcd takes writes (the service needs no etcd)`;

const WITHOUT_LOG =
  'if this etcd was killed, the writes of its last moments are in its log alone, and they are missing here. To have them, restore from `member/snap/db` in a copy of the whole `member` directory, with the log of a separate --wal-dir as `member/wal`.';

/** The English text of each warning. `@etcd-ops/texts` has the Chinese ones. Ids and facts are sent over NATS, so they never change. */
const TEXTS = {
  markedForRemoval: ({ count, key }: { count: number; key: string }) =>
    `${count} of the objects that this needs are marked for removal, ${key} among them: pin the revision if it is to stay.`,
  onlyPrefixes: ({ prefixes, count }: { prefixes: string[]; count: number }) =>
    `The database has only the ${counted(count, 'key')} below ${prefixes.join(', ')}, without history. If the cluster had users and roles of etcd, it has all of them.`,
  pinnedWhileMarked: ({ count }: { count: number }) =>
    `${count} of its objects had been marked for removal; a garbage collection that runs just now may have counted on that. Run \`list\` in a minute to check that the revision is still restorable.`,
  recordNotRenewed: ({ problem }: { problem: string }) =>
    `The target keeps its earlier cluster.json, which may name retired keys: ${problem}`,
  damagedNotUsed: ({ key, problem }: { key: string; problem: string }) =>
    `${key} is damaged and was not used: ${problem}`,
  doubtedNotUsed: (facts: DoubtFacts) => `${andMore(facts)} was not used: ${facts.reason}.`,
  doubtedNeeded: (facts: DoubtFacts) =>
    `IN DOUBT: this plan needs ${andMore(facts)}, and ${facts.reason}. \`verify --prove\` tells more.`,
  moreCaptured: ({
    description,
  }: LaterFacts & { description: string; laterTimeline?: number; gapFirst?: number; gapLast?: number }) =>
    `More was captured than this: ${description}.`,
  clusterRunning: ({ cluster, revision }: { cluster: string; revision: number }) =>
    `The cluster ${cluster} is running. Replacing its data with this restore discards all its writes after revision ${revision}.`,
  clusterStateUnknown: ({ cluster, revision }: { cluster: string; revision: number }) =>
    `It is unknown whether the cluster ${cluster} still takes writes. Replacing its data with this restore discards any writes after revision ${revision}.`,
  newerHidden: ({ timeline, revision }: { timeline: number; revision: number }, say: Surface) =>
    `More was captured than this: deleted backups in the versions of the bucket reach revision ${revision} of timeline ${timeline}. ${say.command('check')} tells how to read them.`,
  changesNotStored: (facts: UnstoredChanges & EndFacts, say: Surface) => {
    const { timeline, revision, captured, reached, isPaused, reason, hosts = [] } = facts;
    const place = hosts.length === 0 ? 'in NATS' : `on ${hosts.join(' or ')}`;
    const remedy = `Changes may still wait ${place}, or be only in etcd's own data. To get them, ${howToStore(facts)}, repair what ${say.command('status')} reports, and repeat this.`;
    if (reached !== undefined) {
      return `THE NEWEST CHANGES ARE MISSING: etcd had reached revision ${reached.revision} at ${reached.at}; ${backupsEnd(facts)}${reason && ` (${reason})`}. ${remedy}`;
    }
    if (isPaused === true) {
      return `THE NEWEST CHANGES MAY BE MISSING: the capture has paused (${reason}), and ${backupsEnd(facts)}. ${remedy}`;
    }
    const missing =
      captured === undefined
        ? `MAY BE MISSING: what was captured after revision ${revision} is`
        : captured.timeline === timeline
          ? `ARE MISSING: the revisions ${revision + 1} to ${captured.revision} were captured, but are`
          : `ARE MISSING: timeline ${captured.timeline} was captured up to revision ${captured.revision}, but is`;
    return `THE NEWEST CHANGES ${missing} not in the store (${reason}). To get them, ${howToStore(facts)}, repair what ${say.command('status')} reports of the uploader or the store, and repeat this.`;
  },
  writerUnreachable: (facts: EndFacts & { cluster: string; place: string; reason: string; heard?: Heard }) =>
    `The newest changes of ${facts.cluster} may still wait in ${facts.place}, and are then missing here (${facts.reason}). A daemon or fleet stores them once it runs again, so start it before a restored etcd takes writes.${facts.heard === undefined ? '' : ` The daemon on ${facts.heard.host} was last heard at ${facts.heard.at}.`}`,
  writerSilent: (facts: EndFacts & { heard: Heard }) =>
    `The daemon on ${facts.heard.host} was last heard at ${facts.heard.at}, and ${backupsEnd(facts)}. Later changes may still wait, and are then missing here. To get them, ${howToStore(facts)}, and repeat this. Once that is done, only etcd's own data can have more.`,
  writerWithoutEtcd: (facts: EndFacts & { heard: Heard }) =>
    `The daemon on ${facts.heard.host} last heard etcd at ${facts.heard.at}, before its own restart, and ${backupsEnd(facts)}. If etcd took writes while that daemon was down, only etcd's own data has them.`,
  timeInFuture: ({ time }: { time: string }) =>
    `THE TIME IS IN THE FUTURE: ${time} has not come yet, so this state has the newest changes, also any that you want to undo. Check the date and the time zone.`,
  clocksDiffer: ({ host, aheadSeconds }: { host: string; aheadSeconds: number }, say: Surface) =>
    `THE TIME MAY BE WRONG: the clock of ${host}, which dates the changes, was ${grouped(Math.abs(aheadSeconds))} s ${aheadSeconds > 0 ? 'ahead of' : 'behind'} that of the store. If the store is right, this state is that much ${aheadSeconds > 0 ? 'earlier' : 'later'} than you asked for. Look at the changes, and give ${say.option('revision')}.`,
  afterDeletion: ({ time, timeline, revision }: { time: string; timeline: number; revision: number }, say: Surface) =>
    `THIS STATE IS AFTER A DELETION that raised an alarm at ${time}. The state before it is revision ${revision} of timeline ${timeline}, and ${say.command('deleted')} shows what was deleted.`,
  versionsNotSeen: ({ code }: { code: string }) =>
    `Whether newer backups were deleted is not known: the versions of the bucket could not be listed (${code}).`,
  revisionInOtherTimelines: (
    { others, revision, timeline }: { others: string; revision: number; timeline: number },
    say: Surface,
  ) =>
    `Timeline ${others} holds a revision ${revision} too; this is that of timeline ${timeline}, the newest. ${say.option('timeline')} names another.`,
  fullCut: ({ full, revision }: { full: number; revision: number }) =>
    `The full of revision ${full} is cut at ${revision}: leases that ended between them are unknown, auth is that of ${full}.`,
  usersChangedLater: ({ time }: { time: string }) =>
    `Users, roles or passwords had changed by ${time}, and this state has the earlier ones: repeat those changes after the start.`,
  passwordsKept: ({ users }: { users: string[] }) =>
    `The password of ${users.join(' and ')} is the given one, and not that of the backup. Restore every member with it.`,
  authEnabledLater: ({ time }: { time: string }) =>
    `This state answers WITHOUT A PASSWORD, but the cluster had authentication switched on by ${time}. Check its users after the start, and run \`etcdctl auth enable\`.`,
  newerTimelineEmpty: ({ newer, timeline }: { newer: number; timeline: number }) =>
    `Timeline ${newer} has begun, but holds nothing yet: this is the end of timeline ${timeline}.`,
  otherMembers: ({ restored, recorded, flags }: { restored: string; recorded: string; flags: string }) =>
    `This restore has other members (${restored}) than the cluster had (${recorded}). To restore those, give: ${flags}`,
  wouldBeRefused: ({ problem }: { problem: string; problemZh: string }) => `This restore would be refused: ${problem}`,
  newerTimelineTooYoung: ({ newer, timeline }: { newer: number; timeline: number }) =>
    `Timeline ${newer} had begun by then, but holds nothing known to be that old: this is timeline ${timeline}.`,
  timesEncrypted: ({ key }: { key: string }, say: Surface) =>
    `The times inside of ${key} are encrypted: with ${say.option('identity-file')}, this time may mean a later revision.`,
  timeUncertain: ({ first, last, from, to }: { first: number; last: number; from: string; to: string }) =>
    `The time of the revisions ${first} to ${last} is known only to lie between ${from} and ${to}: this is the state before all of them.`,
  timeAfterLastCapture: ({ time, last }: { time: string; last: string }) =>
    `${time} is later than the last capture, at ${last}: this is the state at that capture; later changes are not in the backups.`,
  namespacesTerminating: ({ names }: { names: readonly string[] }, say: Surface) =>
    `In this state, the namespace ${names.join(', ')} is Terminating: Kubernetes will go on deleting it with all its objects. ${say.option('before-delete-namespace', names[0])} restores the state before its deletion.`,
  encryptionKeysMissing: (facts: KeyFacts & { isCertain: boolean }, say: Surface) =>
    `Secrets or other objects of this state need the encryption key ${facts.keys.join(', ')}, which ${facts.isCertain ? 'an API server lacks' : 'the cluster no longer uses'}. Kubernetes cannot read them until the EncryptionConfiguration of every API server has it. ${storedConfiguration(facts, say)}`,
  encryptionKeysUnchecked: (facts: KeyFacts, say: Surface) =>
    `Secrets or other objects of this state need the encryption key ${facts.keys.join(', ')}. It is not known whether the API servers still have it. ${storedConfiguration(facts, say)}`,
  encryptionKeysUnread: ({ timeline, revision }: { timeline: number; revision: number }, say: Surface) =>
    `This state is too large to be searched here for retired encryption keys of Kubernetes. ${say.command('restore', '--plan', '--timeline', String(timeline), '--revision', String(revision))} names them.`,
  kubernetesSearchFailed: (_facts: Record<string, never>) =>
    'The search of this state has failed. If it is of Kubernetes, it may need retired encryption keys, or have terminating namespaces.',
  raftTermFalls: (_facts: Record<string, never>) =>
    'The raft term begins anew. If the cluster keeps its id, restart the clients that reject a lower term, such as Patroni.',
  v2KeysLost: ({ names, host, save }: { names: string[]; host?: string | undefined; save: string }) =>
    `${names.length === 0 ? 'Keys of the v2 API, if there are any,' : `The keys of the v2 API (${names.join(', ')})`} are in no backup, and a recovered cluster lacks them. Save them${host === undefined ? '' : ` on ${host}`} with \`${save}\`.`,
  certificatesExpired: ({ host, paths }: { host: string; paths: string[] }) =>
    `The certificate in ${paths.join(' and ')} of ${host} has expired. After the recovery, run \`sudo kubeadm certs renew all\` there.`,
  leasesDropped: ({ count }: { count: number }) =>
    `${count} leases were dropped: keys that had one of them will not expire.`,
  leaseTtlsUnknown: ({ count, seconds }: { count: number; seconds: number }, say: Surface) =>
    `${count === 1 ? 'The TTL of 1 lease is' : `The TTLs of ${count} leases are`} in no backup: ${seconds} s were assumed, and their keys expire after that unless a client keeps the lease alive. ${say.option('lease-unknown-ttl')} sets another time.`,
  leaseSearchFailed: ({ key, problem }: { key: string; problem: string }) =>
    `${key} could not be searched for lease TTLs: ${problem}`,
  alarmsRestored: ({ alarms }: { alarms: readonly string[] }, say: Surface) =>
    `The backup holds the alarm ${alarms.join(' and ')}: the new cluster refuses writes, and /health fails, until \`etcdctl alarm disarm\`. ${say.option('clear-alarms')} removes the alarms.`,
  historyCutToSize: (facts: DroppedFacts, say: Surface) =>
    `${droppedHistory(facts)}, so that the database keeps the size that the backups show: they do not record how far the cluster was compacted at this revision. ${stillInBackups(say)}`,
  historyCutToQuota: (facts: DroppedFacts, say: Surface) =>
    `${droppedHistory(facts)}, because it would leave no room for writes below the quota. ${stillInBackups(say)}`,
  historyOverQuota: (facts: QuotaFacts, say: Surface) =>
    `The database of ${megabytes(facts.bytes)} exceeds ${quotaOf(facts)}, so etcd will refuse writes. Keep less history (${say.option('keep-history')}), or start etcd with --quota-backend-bytes=${facts.neededBytes}.`,
  liveKeysOverQuota: (facts: QuotaFacts) =>
    `The live keys alone take ${megabytes(facts.bytes)} and exceed ${quotaOf(facts)}, so etcd will refuse writes unless it is started with a higher one: --quota-backend-bytes=${facts.neededBytes}.`,
  diskTooSmall: (facts: { path: string; neededBytes: number; freeBytes: number }) =>
    `The restore needs about ${megabytes(facts.neededBytes)} on the disk of ${facts.path}, which has ${megabytes(facts.freeBytes)} free. Free space there, or name a directory on another disk.`,
  temporaryFilesLeft: ({ path, problem }: { path: string; problem: string }) =>
    `Temporary files beside ${path} could not be removed: ${problem}`,
  sameRevisionForOthers: ({ ask }: { ask: string }) =>
    `Every other member must get the same revision: ${ask}, also if there are newer backups by then.`,
  formerName: ({ former, cluster }: { former: string; cluster: string }) =>
    `These are backups of ${former}: their folder was copied or renamed to ${cluster}.`,
  plannedByNames: (_facts: Record<string, never>) => 'Based on object names only: no object was read yet.',
  logEndTorn: ({ path, rule }: { path: string; rule: string }) =>
    `${path}: the last record was not written whole (${rule}); etcd cuts it off`,
  raftSnapshotDamaged: ({ path, rule }: { path: string; rule: string }) =>
    `${path} is damaged (${rule}); etcd takes the one before`,
  hashNotChecked: (_facts: Record<string, never>) => 'No hash was checked, only the structure of the file.',
  staleWatches: ({ flags }: { flags: string }) =>
    `The revision goes back, so clients that still watch the old etcd keep their state and miss new writes. Restart them all, or restore with ${flags}.`,
  nothingReplaced: ({ path }: { path: string }) =>
    `${path} held no data. Check that it is the data directory of your etcd.`,
  replacesOtherCluster: ({ own, backedUp }: { own: string; backedUp: string }) =>
    `The old data is of cluster ${own}, but the backups are of cluster ${backedUp}. Check --cluster-name before you start etcd.`,
  replacesNewerData: ({ revision }: { revision: number }) =>
    `The old data reaches revision ${revision.toLocaleString('en-US')}, which the backups do not have. If a running daemon has yet to store writes that you need, restore again after its next delta.`,
  sameFileForOthers: ({ hasLog, ask }: { hasLog: boolean; ask: string }) =>
    `Every other member must be restored from the same ${hasLog ? 'file and log' : 'file'}, to the same revision: ${ask}`,
  logMissing: (_facts: Record<string, never>) => `No log was found beside the file: ${WITHOUT_LOG}`,
  logEmpty: ({ walDir }: { walDir: string }) => `${walDir} holds no log: ${WITHOUT_LOG}`,
  logUnusable: ({ problem }: { problem: string }) =>
    `The log beside the file could not be used (${problem}): ${WITHOUT_LOG}`,
  logApplied: ({ requests, revision }: { requests: number; revision: number }) =>
    `The log beside the file held ${counted(requests, 'request')} more than the database: they were applied, up to revision ${revision.toLocaleString('en-US')}.`,
  logTxnsInDoubt: ({ count }: { count: number }) =>
    `The log holds ${counted(count, 'transaction')} that earlier patch releases of this etcd accept and later ones refuse. The files do not name the release, so what may have been acknowledged was applied. \`restore --from-version\` names it.`,
  logOutcomesUnknown: ({ count }: { count: number }) =>
    `The log cannot tell what etcd did with ${counted(count, 'request')}, such as a transaction whose read fails. If etcd decided otherwise, later revisions and conditional writes differ: check the newest keys.`,
  logAuthChangesLost: ({ count }: { count: number }) =>
    `${counted(count, 'change')} of users or roles in the log could not be applied: check them.`,
  sizeUncertain: ({ problem }: { problem: string }) =>
    `The size of the database is only an estimate, because the backups could not be read for it: ${problem}`,
  metaPageInvalid: (_facts: Record<string, never>) =>
    'One of the two meta pages is not valid: a commit was interrupted. etcd can open the file.',
  alarmHeld: ({ alarm, member }: { alarm: string; member: string }) =>
    `It holds the alarm ${alarm} of member ${member}; \`restore --clear-alarms\` removes the alarms.`,
  logRecordTorn: ({ path, offset, rule }: { path: string; offset: number; rule: string }) =>
    `${path}: the last record, at byte ${offset}, was not written whole (${rule}); etcd cuts it off.`,
  v2WritesInLog: ({ count }: { count: number }) =>
    `The log holds ${counted(count, 'write')} of the v2 API: no v3 backup carries that data; etcd-ops v2 export reads it.`,
  v2KeysStored: ({ count, examples }: { count: number; examples: string }) =>
    `The v2 store holds ${counted(count, 'key')} of users (${examples}): no v3 backup carries that data; etcd-ops v2 export reads it.`,
  noTrailingHash: (_facts: Record<string, never>) =>
    'It does not end with the SHA-256 that `snapshot save` appends: it is probably a copied db file. Only its structure can be checked.',
  fullOfManifestUnusable: ({ full, state, bytes }: { full: string; state: string; bytes: number | undefined }) =>
    `Its full ${full} is ${state}${bytes === undefined ? '' : `: ${bytes} bytes`}.`,
};

export type WarningId = keyof typeof TEXTS;
export type WarningFacts<Id extends WarningId> = Parameters<(typeof TEXTS)[Id]>[0];

/** Something that the operator should know, as an id with facts. In JSON and in template strings it is its English text. */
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

/** Joins lists of warnings. Those with the same id and facts count as one. */
export function distinctWarnings(...lists: (readonly Warning[])[]): Warning[] {
  return [...new Map(lists.flat().map((warning) => [warningKey(warning), warning])).values()];
}

/** Returns the warnings whose id and facts are not among the `known` ones. */
export function newWarnings(warnings: readonly Warning[], known: readonly Warning[]): Warning[] {
  const keys = new Set(known.map(warningKey));
  return warnings.filter((warning) => !keys.has(warningKey(warning)));
}

/** Identifies a warning, whatever the order of its facts. A fact that is undefined counts as absent. */
function warningKey({ id, facts }: Warning): string {
  return JSON.stringify([id, facts], (_name, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([left], [right]) => (left < right ? -1 : 1)))
      : value,
  );
}

/** Warnings as messages and answers carry them: English texts, and for each its id and facts, from which the receiver translates. */
export interface SentWarnings {
  warnings: string[];
  warningFacts?: { id: string; facts: Record<string, unknown> }[] | undefined;
}

export function sendWarnings(warnings: readonly Warning[]): SentWarnings {
  if (warnings.length === 0) return { warnings: [] };
  return { warnings: warnings.map(({ text }) => text), warningFacts: warnings.map(({ id, facts }) => ({ id, facts })) };
}

/** Renders the warnings of an answer for a surface. Those of another version may have no id or an unknown one, and stay as sent. */
export function sentWarningsOn(say: Surface, { warnings, warningFacts = [] }: SentWarnings): string[] {
  return warnings.map((text, index) => {
    const { id = '', facts } = warningFacts[index] ?? {};
    return Object.hasOwn(TEXTS, id) ? new Warning(id as WarningId, facts as never).textOn(say) : text;
  });
}
