import {
  apiSubject,
  AUDIT_SUBJECTS,
  CLUSTERS_BUCKET,
  ENDED_BUCKET,
  JOBS_BUCKET,
  OWNERS_BUCKET,
  STATE_BUCKET,
  TASK_KINDS,
  TASKS_STREAM,
  USERS_BUCKET,
  type TaskKind,
} from '../names.ts';
import {
  enqueueRight,
  cancels,
  keepsOffSharedStreams,
  READS_STREAM_INFO,
  LISTS_CONSUMERS,
  MANAGES_STREAMS,
  NOTIFIES,
  READS_EVENTS,
  READS_HISTORY,
  readsBucket,
  REMOVES_EVENTS,
  REMOVES_FIXED_STREAMS,
  TRIMS_EVENTS,
  workerRights,
  writesBucket,
  writesInstances,
  READS_INSTANCES,
  READS_AUDIT,
} from './js-api.ts';

/**
 * The two NATS accounts. OPS has the user requests, the queue of restores and their records. CORE has everything else. Two accounts are
 * needed, because publish permissions can be bypassed within one account: a client can ask the server to deliver the messages of a
 * consumer, or the result of a direct get, to any subject in that account (see docs/internals/MESSAGES.md).
 */
export const ACCOUNTS = ['CORE', 'OPS'] as const;
export type Account = (typeof ACCOUNTS)[number];

export interface Role {
  /** The NATS user. */
  name: string;
  account: Account;
  /** What the role does, as a phrase for the generated documentation. */
  does: string;
  publish: readonly string[];
  publishDeny?: readonly string[];
  subscribe: readonly string[];
  /** Whether the role may answer requests, on any reply subject that a request names. */
  answers?: boolean;
}

/** Read-only requests for status, settings and lists of backups. Their answers hold no values from etcd. */
const METADATA_REQUESTS = ['list', 'status', 'plan', 'job', 'fleet', 'settings'].map(apiSubject);
/** Read-only requests for the keys and values in backups, which may be secrets. Each page of an answer has its own subject. */
const DATA_REQUESTS = ['get', 'history', 'diff', 'usage', 'deleted', 'page.>', 'view', 'view.>'].map(apiSubject);
/** Requests that start or cancel work, but never write to a running cluster or overwrite existing data. */
const BACKUP_COMMANDS = ['restore', 'snapshot', 'verify', 'cancel', 'pin'].map(apiSubject);
/** Requests that the restore service carries out in a running etcd cluster, using credentials that allow writes. */
const LIVE_COMMANDS = ['undelete', 'rollback', 'live'].map(apiSubject);
const ALL_COMMANDS = [...BACKUP_COMMANDS, ...LIVE_COMMANDS];
const SERVICE_DISCOVERY = '$SRV.>';
const PROGRESS = 'etcdops.progress.>';
const RESULTS = ['etcdops.done.>', 'etcdops.dead.>'];

/**
 * The only request that services in the NATS account CORE may send to the account OPS. The request is read-only. The scheduler uses the
 * reply to detect problems with the backups of all clusters.
 */
export const SERVED_TO_CORE: readonly string[] = [apiSubject('fleet')];

/** Prefix of the subjects on which a role receives answers. No other role may subscribe to it. */
export function inboxPrefix(role: string): string {
  return `_INBOX_${role.replaceAll(/[^A-Za-z0-9_-]/g, '_')}`;
}

/** The NATS users for all services and human users, with the subjects that each may publish and subscribe to. */
export const ROLES: readonly Role[] = [
  {
    name: 'scheduler',
    account: 'CORE',
    does: 'queues tasks, reads the history and the state of the fleet, sends notifications',
    publish: [
      ...(['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag', 'copy'] as const).map(enqueueRight),
      READS_STREAM_INFO,
      ...READS_HISTORY,
      ...NOTIFIES,
      ...SERVED_TO_CORE,
      ...LISTS_CONSUMERS,
      writesBucket(STATE_BUCKET, 'notify'),
      writesInstances('scheduler'),
      ...readsBucket(OWNERS_BUCKET),
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
    ],
    subscribe: [inboxOf('scheduler')],
  },
  {
    name: 'watcher',
    account: 'CORE',
    does: 'publishes events, queues full snapshots and deltas',
    publish: [
      'etcdops.events.*',
      enqueueRight('full'),
      enqueueRight('delta'),
      ...READS_EVENTS,
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(OWNERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
      writesBucket(OWNERS_BUCKET),
    ],
    publishDeny: keepsOffSharedStreams([]),
    subscribe: [inboxOf('watcher')],
  },
  {
    name: 'uploader',
    account: 'CORE',
    does: 'reads, trims and deletes events, records the upload position',
    publish: [
      ...READS_EVENTS,
      TRIMS_EVENTS,
      REMOVES_EVENTS,
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
      writesBucket(STATE_BUCKET, 'position'),
      ...READS_INSTANCES,
      writesInstances('uploader'),
      ...workerRights('full'),
      ...workerRights('delta'),
      ...(['full', 'delta'] as const).map(cancels),
    ],
    publishDeny: [...keepsOffSharedStreams(['full', 'delta']), ...REMOVES_FIXED_STREAMS],
    subscribe: [inboxOf('uploader')],
  },
  worker('garbage-collector', ['gc', 'copy'], 'runs garbage collections and copies'),
  worker('maintainer', ['defrag', 'witness'], 'runs defragmentations, records hashes from etcd members'),
  {
    name: 'restorer',
    account: 'CORE',
    does: 'reads configurations and states, queues requested snapshots and test restores, runs test restores and merges',
    publish: [
      READS_STREAM_INFO,
      ...LISTS_CONSUMERS,
      ...READS_HISTORY,
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(OWNERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
      ...(['full', 'delta', 'verify'] as const).map(enqueueRight),
      ...(['full', 'delta', 'verify'] as const).map(cancels),
      ...workerRights('verify'),
      ...workerRights('merge'),
      writesInstances('restorer'),
    ],
    subscribe: [inboxOf('restorer')],
  },
  {
    name: 'mirror',
    account: 'CORE',
    does: 'reads events, reports its lag, for `etcd-ops mirror`',
    publish: [...READS_EVENTS, writesBucket(STATE_BUCKET, 'mirror')],
    publishDeny: keepsOffSharedStreams([]),
    subscribe: [inboxOf('mirror')],
  },
  {
    name: 'operator',
    account: 'CORE',
    does: 'creates the streams, registers clusters, reads everything',
    publish: [...MANAGES_STREAMS, '$JS.FC.>', writesBucket(CLUSTERS_BUCKET), writesBucket(STATE_BUCKET, 'apply')],
    subscribe: ['_INBOX.>', inboxOf('operator'), PROGRESS, ...RESULTS],
  },
  {
    name: 'observer',
    account: 'CORE',
    does: 'reads states and results',
    publish: [
      READS_STREAM_INFO,
      ...READS_HISTORY,
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(OWNERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
    ],
    subscribe: [inboxOf('observer'), PROGRESS, ...RESULTS],
  },
  {
    name: 'restorer-ops',
    account: 'OPS',
    does: 'answers requests, queues and runs restores',
    publish: [
      'etcdops.task.restore.>',
      'etcdops.done.undelete.>',
      'etcdops.done.rollback.>',
      ...READS_HISTORY,
      ...readsBucket(STATE_BUCKET),
      ...readsBucket(JOBS_BUCKET),
      writesBucket(JOBS_BUCKET),
      cancels('restore'),
      ...workerRightsInAllPools('restore'),
    ],
    subscribe: [
      inboxOf('restorer-ops'),
      ...METADATA_REQUESTS,
      ...DATA_REQUESTS,
      ...ALL_COMMANDS,
      SERVICE_DISCOVERY,
      PROGRESS,
    ],
    answers: true,
  },
  {
    name: 'operator-ops',
    account: 'OPS',
    does: 'sends all requests, creates the streams of the account',
    publish: [
      ...METADATA_REQUESTS,
      ...DATA_REQUESTS,
      ...ALL_COMMANDS,
      SERVICE_DISCOVERY,
      ...MANAGES_STREAMS,
      '$JS.FC.>',
      writesBucket(USERS_BUCKET),
    ],
    // This user may also subscribe to the reply inbox of the role `reader-ops`. A command that logs in with an nkey or a credentials file
    // does not know its own role, so the command always uses the inbox of `reader-ops`.
    subscribe: ['_INBOX.>', inboxOf('operator-ops'), inboxOf('reader-ops'), PROGRESS, ...RESULTS],
  },
  {
    name: 'reader-ops',
    account: 'OPS',
    does: 'sends read-only requests, including those for keys and values of backups',
    publish: [...METADATA_REQUESTS, ...DATA_REQUESTS, SERVICE_DISCOVERY],
    subscribe: [inboxOf('reader-ops'), PROGRESS, ...RESULTS],
  },
  {
    name: 'gateway',
    account: 'OPS',
    does: 'shows backups in the browser, and sends the requests of its users',
    publish: [
      ...METADATA_REQUESTS,
      ...DATA_REQUESTS,
      ...BACKUP_COMMANDS,
      AUDIT_SUBJECTS,
      ...READS_AUDIT,
      ...readsBucket(USERS_BUCKET),
      ...readsBucket(ENDED_BUCKET),
      writesBucket(ENDED_BUCKET),
    ],
    subscribe: [inboxOf('gateway'), PROGRESS],
  },
  {
    name: 'gateway-writer',
    account: 'OPS',
    does: 'shows and changes running clusters for users of the console; used only if the `gateway` service is given the secret of this user',
    publish: [...LIVE_COMMANDS, apiSubject('page.>')],
    subscribe: [inboxOf('gateway-writer')],
  },
  {
    name: 'observer-ops',
    account: 'OPS',
    does: 'sends read-only requests',
    publish: [...METADATA_REQUESTS, SERVICE_DISCOVERY, ...READS_HISTORY],
    subscribe: [inboxOf('observer-ops'), PROGRESS, ...RESULTS],
  },
];

/**
 * The progress messages that the NATS account CORE shares with the account OPS. The progress of restores is excluded. Restores never run in
 * CORE, and a service in CORE must not be able to fake their progress.
 */
export const SHOWN_IN_OPS: readonly string[] = TASK_KINDS.filter((kind) => kind !== 'restore').map(
  (kind) => `etcdops.progress.${kind}.>`,
);

/**
 * The subjects of the OPS account that are also visible in the CORE account. These are the results of restores, which the task history in
 * CORE keeps. This lets the scheduler, which has no access to OPS, send notifications of failed restores. Nothing flows back from CORE to
 * OPS this way. A result, and so its notification, can be lost while the stream of the task history has no leader. The Prometheus alert
 * `EtcdOpsRestoreFailed` does not depend on that stream.
 */
export const SHOWN_IN_CORE: readonly string[] = ['etcdops.done.restore.>', 'etcdops.dead.restore.>'];

function worker(name: string, kinds: readonly TaskKind[], does: string): Role {
  return {
    name,
    account: 'CORE',
    does,
    publish: [
      ...readsBucket(CLUSTERS_BUCKET),
      ...readsBucket(STATE_BUCKET),
      ...kinds.flatMap(workerRights),
      ...READS_INSTANCES,
      writesInstances(name),
    ],
    subscribe: [inboxOf(name)],
  };
}

/**
 * Returns the permissions that a worker needs to take tasks from any worker pool. Each pool has a NATS consumer that is named after a host.
 * These names are not known in advance, so the permissions use a wildcard. The wildcard is safe, because the queue in the OPS account
 * contains only restores.
 */
function workerRightsInAllPools(kind: 'restore'): string[] {
  const api = (verb: string): string => `$JS.API.CONSUMER.${verb}.${TASKS_STREAM}.*`;
  return [
    ...workerRights(kind).filter(
      (subject) => !subject.startsWith('$JS.API.CONSUMER.') && !subject.startsWith('$JS.ACK.'),
    ),
    api('INFO'),
    `${api('CREATE')}.etcdops.task.${kind}.>`,
    api('DELETE'),
    api('MSG.NEXT'),
    `$JS.ACK.${TASKS_STREAM}.*.>`,
  ];
}

function inboxOf(role: string): string {
  return `${inboxPrefix(role)}.>`;
}

/**
 * The roles for which every installation has secrets, in environment variables of nats-server or
 * in Compose volumes. If a newer role has no secret, it gets no NATS user, so that NATS still starts after an upgrade.
 */
export const ROLES_OF_FIRST_VERSION: ReadonlySet<string> = new Set([
  'scheduler',
  'watcher',
  'uploader',
  'garbage-collector',
  'maintainer',
  'restorer',
  'restorer-ops',
  'operator',
  'operator-ops',
  'observer',
  'observer-ops',
]);
