import { EtcdOpsError } from '@etcd-ops/core';
import {
  DiscardPolicy,
  nanos,
  RetentionPolicy,
  StorageType,
  type JetStreamManager,
  type StreamConfig,
  type StreamInfo,
  type StreamUpdateConfig,
} from 'nats';
import { setTimeout as delay } from 'node:timers/promises';
import { API_ERROR, isApiError, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import {
  AUDIT_STREAM,
  AUDIT_SUBJECTS,
  bucketStream,
  clusterOfStream,
  CLUSTERS_BUCKET,
  DEAD_STREAM,
  DEAD_SUBJECTS,
  DONE_SUBJECTS,
  ENDED_BUCKET,
  eventsStream,
  isEventsStream,
  eventsSubject,
  HISTORY_STREAM,
  JOBS_BUCKET,
  OWNERS_BUCKET,
  STATE_BUCKET,
  TASK_SUBJECTS,
  TASKS_STREAM,
  USERS_BUCKET,
} from './names.ts';
import { isOverCapacity } from './stream-capacity.ts';
import { isOfLaterTopology, topologyMarker } from './topology-version.ts';

/** Selects the streams and buckets of one NATS account, CORE or OPS. `all` is for a NATS server with a single account. */
export type TopologyPart = 'all' | 'core' | 'ops';

export interface TopologyOptions {
  /** Default `all`. */
  part?: TopologyPart;
  /**
   * Number of replicas of each stream: 1 for a single server, 3 for a NATS cluster. By default, an existing stream keeps its replica count,
   * and a new stream gets the same count as the work queue.
   */
  replicas?: number | undefined;
  /** Size limit of the work queue in bytes. The limits of the shared streams are small, because the server reserves disk space for them. */
  tasksBytesMax?: number;
}

const MIB = 1024 * 1024;
const DAY_MS = 86_400_000;
/**
 * The deduplication window of the task queue. Several schedulers may send the same scheduled task. It is queued only once, provided that
 * their clocks differ by less than this window.
 */
const DUPLICATE_WINDOW_MS = 120_000;
/** A watcher counts as dead after this long without a heartbeat. It sends one every 1.5 s, and a dead one is replaced within 10 s. */
export const WATCHER_SILENCE_MS = 4_000;
/**
 * The TTL of the key that assigns a cluster to a watcher. A watcher with many clusters renews each of its keys less often, so the TTL must
 * be long enough for that case.
 */
export const OWNER_TTL_MS = 20_000;
/** How long the record of an API request is kept, so that `etcdops.job` can report the request's result. */
const JOBS_AGE_MS = 7 * DAY_MS;
/** Maximum lifetime of a console session. A record that revokes a session is not needed after this time. */
export const SESSION_AGE_MS_MAX = 7 * DAY_MS;
/** Size limit of the buckets for console users and revoked sessions, whose entries have a few hundred bytes each. */
const CONSOLE_BYTES_MAX = 4 * MIB;
const TRIES_MAX = 5;
/** How long to retry while NATS reports too few nodes. After nodes start or rejoin, the leader needs some time to count them all. */
const PEERS_WAIT_MS = 30_000;
/**
 * How long to retry while NATS reports too little storage. Nodes report freed storage to their leader up to a second late
 * (`statszRateLimit` in server/events.go).
 */
const CAPACITY_WAIT_MS = 3_000;
const PEERS_PAUSE_MS = 500;

type Config = Partial<StreamConfig> & { name: string };

/** Creates the work queue, the dead letters, the history and the buckets, or checks the existing ones. */
export async function ensureTopology(bus: Bus, options: TopologyOptions = {}): Promise<void> {
  const configs = [...queueConfigs(options), ...bucketConfigs(options)];
  for (const config of configs) await ensureStream(bus, config);
}

function queueConfigs(options: TopologyOptions): Config[] {
  const { replicas } = options;
  return [
    {
      ...streamConfig(TASKS_STREAM, [TASK_SUBJECTS], replicas, options.tasksBytesMax ?? 32 * MIB),
      retention: RetentionPolicy.Workqueue,
      max_msgs_per_subject: 1,
      discard: DiscardPolicy.New,
      discard_new_per_subject: true,
      duplicate_window: nanos(DUPLICATE_WINDOW_MS),
    },
    {
      ...streamConfig(DEAD_STREAM, [DEAD_SUBJECTS], replicas, 32 * MIB),
      discard: DiscardPolicy.Old,
      max_msgs_per_subject: 100,
      max_age: nanos(90 * DAY_MS),
    },
    {
      // An entry takes about 500 B, so with 1,000 busy clusters the history covers only 20 minutes.
      ...streamConfig(HISTORY_STREAM, [DONE_SUBJECTS], replicas, 64 * MIB),
      discard: DiscardPolicy.Old,
      max_age: nanos(90 * DAY_MS),
    },
  ];
}

/**
 * Creates the buckets and the audit stream that the web console needs if it has user accounts. They belong to the NATS account that answers
 * API requests. They are created separately from the other streams, because NATS reserves disk space for them and nothing else needs them.
 */
export async function ensureConsoleTopology(bus: Bus, replicas?: number): Promise<void> {
  for (const config of consoleConfigs(replicas)) await ensureStream(bus, config);
}

function consoleConfigs(replicas?: number): Config[] {
  return [
    bucketConfig(USERS_BUCKET, replicas, CONSOLE_BYTES_MAX, 1),
    { ...bucketConfig(ENDED_BUCKET, replicas, CONSOLE_BYTES_MAX, 1), max_age: nanos(SESSION_AGE_MS_MAX) },
    {
      ...streamConfig(AUDIT_STREAM, [AUDIT_SUBJECTS], replicas, 32 * MIB),
      discard: DiscardPolicy.Old,
      max_age: nanos(90 * DAY_MS),
    },
  ];
}

/** Returns the buckets that an account needs. The account `ops` handles restores, so it needs the task states but not the cluster specs. */
function bucketConfigs(options: TopologyOptions): Config[] {
  const { replicas } = options;
  // Task results take about 4 KB per cluster, and a configuration takes 1 to 2 KB, so this is enough for about 6,000 clusters.
  const bytesMax = 32 * MIB;
  const clusters = bucketConfig(CLUSTERS_BUCKET, replicas, bytesMax, 5);
  const owners = {
    ...bucketConfig(OWNERS_BUCKET, replicas, bytesMax, 1),
    max_age: nanos(OWNER_TTL_MS),
    duplicate_window: nanos(OWNER_TTL_MS),
  };
  const state = bucketConfig(STATE_BUCKET, replicas, bytesMax, 1);
  const jobs = { ...bucketConfig(JOBS_BUCKET, replicas, bytesMax, 1), max_age: nanos(JOBS_AGE_MS) };
  switch (options.part ?? 'all') {
    case 'all':
      return [clusters, owners, state, jobs];
    case 'core':
      return [clusters, owners, state];
    case 'ops':
      return [state, jobs];
  }
}

export interface EventStreamOptions {
  /** The size limit of the event stream, which NATS reserves on disk. When the stream is full, the watcher must stop capturing. */
  bytesMax: number;
  replicas?: number | undefined;
}

/**
 * Creates the event stream of a cluster or adjusts the stream's size limit. The limit is never set below the amount of data in the stream.
 * It is called when a cluster is registered, not by the watcher.
 */
export async function ensureEventStream(bus: Bus, cluster: string, options: EventStreamOptions): Promise<void> {
  await ensureStream(bus, {
    ...streamConfig(eventsStream(cluster), [eventsSubject(cluster)], options.replicas, options.bytesMax),
    // A full stream refuses new messages, so that no acknowledged message is ever dropped. The watcher then waits.
    discard: DiscardPolicy.New,
    allow_direct: true,
  });
}

export interface StreamSize {
  bytesMax: number;
  replicas: number;
}

/** Returns the size limits of the streams that an account always has, regardless of its clusters. */
export function fixedStreams(part: TopologyPart, { hasConsole }: { hasConsole: boolean }): Map<string, number> {
  return new Map(fixedConfigs(part, hasConsole).map(({ name, max_bytes: bytesMax }) => [name, bytesMax!]));
}

function fixedConfigs(part: TopologyPart, hasConsole: boolean): Config[] {
  return [...queueConfigs({}), ...bucketConfigs({ part }), ...(hasConsole ? consoleConfigs() : [])];
}

/** Creates or adjusts one event stream, or one of `fixedStreams`. */
export async function ensureStreamSize(bus: Bus, name: string, { bytesMax, replicas }: StreamSize): Promise<void> {
  const cluster = clusterOfStream(name);
  if (cluster !== undefined) return await ensureEventStream(bus, cluster, { bytesMax, replicas });
  const config = fixedConfigs('all', true).find((candidate) => candidate.name === name)!;
  await ensureStream(bus, { ...config, max_bytes: bytesMax, num_replicas: replicas });
}

export async function removeEventStream(bus: Bus, cluster: string): Promise<void> {
  const jsm = await bus.slowJsm();
  try {
    await jsm.streams.delete(eventsStream(cluster));
  } catch (error) {
    if (isApiError(error, API_ERROR.streamNotFound)) return;
    throw toBusError(error, `Removing the event stream of ${cluster}`);
  }
}

function streamConfig(name: string, subjects: string[], replicas: number | undefined, bytesMax: number): Config {
  return {
    name,
    subjects,
    storage: StorageType.File,
    retention: RetentionPolicy.Limits,
    max_bytes: bytesMax,
    ...(replicas !== undefined && { num_replicas: replicas }),
    discard_new_per_subject: false,
    description: topologyMarker(),
  };
}

/**
 * Returns the stream configuration of a KV bucket. It is what the NATS client would create, but without direct gets, which replicas could
 * answer with stale values.
 */
function bucketConfig(name: string, replicas: number | undefined, bytesMax: number, valuesPerKey: number): Config {
  return {
    ...streamConfig(bucketStream(name), [`$KV.${name}.>`], replicas, bytesMax),
    discard: DiscardPolicy.New,
    max_msgs_per_subject: valuesPerKey,
    allow_rollup_hdrs: true,
    deny_delete: true,
    allow_direct: false,
  };
}

/** Settings that can be changed in an existing stream without affecting its messages. */
const ADJUSTABLE = [
  'description',
  'max_bytes',
  'max_age',
  'max_msgs_per_subject',
  'duplicate_window',
  'allow_direct',
  'num_replicas',
] as const;
/** Settings chosen by the user, not by the version of etcd-ops. */
const USER_SETTINGS: readonly (keyof StreamConfig)[] = ['num_replicas'];
const USER_SETTINGS_OF_EVENT_STREAM: readonly (keyof StreamConfig)[] = [...USER_SETTINGS, 'max_bytes'];
/** Settings that are never adjusted. An existing stream with other values is refused. */
const ESSENTIAL = ['retention', 'storage', 'discard', 'discard_new_per_subject', 'allow_rollup_hdrs'] as const;

/** Creates a stream or adjusts the existing one, and retries after temporary failures. */
async function ensureStream(bus: Bus, config: Config): Promise<void> {
  const jsm = await bus.jsm();
  const startMs = performance.now();
  for (let attempt = 1; ; attempt++) {
    try {
      await compareOrAdjust(jsm, config, (await readStream(jsm, config.name)) ?? (await addStream(jsm, config)));
      return;
    } catch (error) {
      // While a NATS node is down, the request to create a stream may time out although the stream is created. So read the stream again
      // before treating the error as a failure.
      const isCreatedMeanwhile = isApiError(error, API_ERROR.streamNameInUse);
      const waitMs = isOverCapacity(error) ? CAPACITY_WAIT_MS : PEERS_WAIT_MS;
      if (isApiError(error, API_ERROR.noPeers) && performance.now() < startMs + waitMs) {
        // Waiting for nodes has its own deadline, so it does not use up the attempts.
        attempt = 0;
        await delay(PEERS_PAUSE_MS);
        continue;
      }
      const isFinal = (isDefiniteRefusal(error) && !isCreatedMeanwhile) || error instanceof EtcdOpsError;
      if (isFinal || attempt >= TRIES_MAX) throw toBusError(error, `Preparing the stream ${config.name}`);
      await delay(attempt * 100);
    }
  }
}

async function addStream(jsm: JetStreamManager, config: Config): Promise<StreamInfo> {
  const replicas = config.num_replicas ?? (await readStream(jsm, TASKS_STREAM))?.config.num_replicas ?? 1;
  return await jsm.streams.add({ ...config, num_replicas: replicas });
}

async function readStream(jsm: JetStreamManager, name: string): Promise<StreamInfo | undefined> {
  try {
    return await jsm.streams.info(name);
  } catch (error) {
    if (isApiError(error, API_ERROR.streamNotFound)) return undefined;
    throw error;
  }
}

/**
 * Compares a stream with the wanted configuration, and adjusts it if possible. Old servers silently ignore unknown settings, so only the
 * configuration that the server returns is trusted.
 */
async function compareOrAdjust(
  jsm: JetStreamManager,
  wanted: Config,
  { config: current, state }: StreamInfo,
): Promise<void> {
  // A stream that a newer version of etcd-ops has set up is left as it is, except for the user's own settings.
  const isNewer = isOfLaterTopology(current);
  const userSettings = isEventsStream(wanted.name) ? USER_SETTINGS_OF_EVENT_STREAM : USER_SETTINGS;
  if (!isNewer) assertEssentials(wanted, current);
  const changes: Partial<StreamUpdateConfig> = {};
  for (const field of ADJUSTABLE) {
    if (isNewer && !userSettings.includes(field)) continue;
    // Do not lower the size limit of an event stream below its current size, because NATS would drop the oldest events to meet it.
    if (field === 'max_bytes' && isEventsStream(wanted.name) && state.bytes > wanted.max_bytes!) continue;
    // The server omits a setting whose value is false.
    if (wanted[field] !== undefined && wanted[field] !== (current[field] ?? false)) {
      Object.assign(changes, { [field]: wanted[field] });
    }
  }
  if (Object.keys(changes).length === 0) return;
  const adjusted = (await jsm.streams.update(wanted.name, changes)).config;
  if (!isNewer) assertEssentials(wanted, adjusted);
  for (const field of Object.keys(changes) as (typeof ADJUSTABLE)[number][]) {
    if ((adjusted[field] ?? false) !== wanted[field]) throw mismatchError(wanted, field, adjusted[field]);
  }
}

function assertEssentials(wanted: Config, current: StreamConfig): void {
  for (const field of ESSENTIAL) {
    if (wanted[field] === undefined || (current[field] ?? false) === wanted[field]) continue;
    throw mismatchError(wanted, field, current[field]);
  }
  if (current.subjects.join(' ') !== wanted.subjects?.join(' ')) {
    throw mismatchError(wanted, 'subjects', current.subjects);
  }
}

function mismatchError(wanted: Config, field: keyof StreamConfig, actual: unknown): EtcdOpsError {
  const values = `${field} is ${JSON.stringify(actual)}, but must be ${JSON.stringify(wanted[field])}`;
  return new EtcdOpsError('BUS_FAILED', {
    message: `The NATS stream ${wanted.name} has settings that etcd-ops cannot use: ${values}`,
    remedy: {
      en: 'Remove the stream, or run nats-server 2.9 or newer.',
      zh: '请删除该 stream，或使用 nats-server 2.9 或更新版本。',
    },
  });
}
