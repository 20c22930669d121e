import { pollUntil, stretched } from '@etcd-ops/core';
import { ErrorCode, NatsError, type ApiError, type ConsumerInfo } from 'nats';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { DONE_SUBJECTS, HISTORY_STREAM, TASKS_STREAM, WATCHERS_PREFIX, type TaskKind } from './names.ts';
import { owners } from './state.ts';

/** Whether at least one instance of each service runs, by service name. Services whose state could not be determined are absent. */
export type RunningServices = Record<string, boolean>;

/** An answer of `jsConsumerListRequest` in nats-server's `jetstream_api.go`. */
interface ConsumerPage {
  /** Set if the request was refused. The list of consumers is then empty. */
  error?: ApiError;
  /** Before nats-server 2.10.4, a consumer that is being deleted is listed as null. */
  consumers: (ConsumerInfo | null)[];
  /** The consumers whose node did not answer. */
  missing?: string[];
  total: number;
  /** The maximum number of consumers on one page, which is 256. */
  limit: number;
}

/** The task kinds of each service. A running worker is detected by its pull requests for these tasks. */
const WORKERS: Readonly<Record<string, readonly TaskKind[]>> = {
  uploader: ['full', 'delta'],
  'garbage-collector': ['gc', 'copy'],
  restorer: ['verify', 'merge'],
  maintainer: ['defrag', 'witness'],
};
/**
 * How many checks must fail to find a worker before it is reported as not running. One check is not enough, because a worker is briefly
 * undetectable between two of its pull requests to NATS.
 */
const POLLS_MAX = 4;
const POLL_PAUSE_MS = 250;
/**
 * How long a NATS cluster waits for a dead node before it lists the other consumers (`jsClusteredConsumerListRequest` in
 * `jetstream_cluster.go`).
 */
const GATHER_MS = 4_000;

/**
 * Returns which services are running, based on their activity in NATS. This needs no heartbeats, and also finds services of other versions.
 */
export async function runningServices(bus: Bus): Promise<RunningServices> {
  const results = await Promise.all(
    [findScheduler, findWatcher, findWorkers].map((find) => pollUntilRunning(() => find(bus))),
  );
  return Object.assign({}, ...results) as RunningServices;
}

/** Repeats a check until every service has been seen running once, or the attempts are used up. */
async function pollUntilRunning(find: () => Promise<RunningServices>): Promise<RunningServices> {
  const seen: RunningServices = {};
  const areAllRunning = async (): Promise<boolean> => {
    for (const [name, isRunning] of Object.entries(await find())) seen[name] = isRunning || seen[name] === true;
    return !Object.values(seen).includes(false);
  };
  await pollUntil(areAllRunning, { everyMs: POLL_PAUSE_MS, attemptsMax: POLLS_MAX });
  return seen;
}

/** Detects a running scheduler by its NATS consumer. No other service has a consumer that follows all task results. */
async function findScheduler(bus: Bus): Promise<RunningServices> {
  const { consumers, isComplete } = await listConsumers(bus, HISTORY_STREAM);
  const scheduler = consumers.some(
    (consumer) => consumer.config.filter_subject === DONE_SUBJECTS && consumer.num_waiting > 0,
  );
  // `num_waiting` counts open pull requests. If none is found in an incomplete list, the scheduler's state is unknown.
  return scheduler || isComplete ? { scheduler } : {};
}

async function findWatcher(bus: Bus): Promise<RunningServices> {
  return { watcher: (await owners(bus).keys(WATCHERS_PREFIX)).length > 0 };
}

async function findWorkers(bus: Bus): Promise<RunningServices> {
  const { consumers, isComplete } = await listConsumers(bus, TASKS_STREAM);
  const workers = Object.entries(WORKERS).map(([name, kinds]): [string, boolean] => [
    name,
    consumers.some((consumer) => kinds.some((kind) => kind === consumer.name) && hasActiveWorker(consumer)),
  ]);
  return Object.fromEntries(workers.filter(([, isRunning]) => isRunning || isComplete));
}

/** Returns whether a worker is waiting for a task of this consumer, or is running one. */
function hasActiveWorker({ num_waiting, num_ack_pending }: ConsumerInfo): boolean {
  return num_waiting > 0 || num_ack_pending > 0;
}

/**
 * Lists the consumers of a stream. The list is incomplete if the NATS permissions are from an older version, JetStream does not answer, or
 * a consumer is on a dead node. An incomplete list can show that a service is running, but not that a service is missing.
 */
async function listConsumers(bus: Bus, stream: string): Promise<{ consumers: ConsumerInfo[]; isComplete: boolean }> {
  const consumers: ConsumerInfo[] = [];
  let isComplete = true;
  try {
    for (let offset = 0; ;) {
      // Send a raw request, because the NATS client's own list function does not report nodes that failed to answer.
      const answer = await bus.nc.request(`$JS.API.CONSUMER.LIST.${stream}`, JSON.stringify({ offset }), {
        timeout: stretched(bus.requestTimeoutMs + (bus.isClustered ? GATHER_MS : 0)),
      });
      const page = answer.json<ConsumerPage>();
      if (page.error !== undefined) return { consumers, isComplete: false };
      consumers.push(...page.consumers.filter((consumer) => consumer !== null));
      isComplete &&= (page.missing ?? []).length === 0;
      offset += page.limit;
      if (offset >= page.total) return { consumers, isComplete };
    }
  } catch (error) {
    const isUnanswered = error instanceof NatsError && (error.isPermissionError() || error.code === ErrorCode.Timeout);
    if (isUnanswered) return { consumers, isComplete: false };
    throw toBusError(error, `Looking for the services that read ${stream}`);
  }
}
