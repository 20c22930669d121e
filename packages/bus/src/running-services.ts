import { NatsError, type ApiError, type ConsumerInfo } from 'nats';
import { setTimeout as delay } from 'node:timers/promises';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { DONE_SUBJECTS, HISTORY_STREAM, TASKS_STREAM, WATCHERS_PREFIX, type TaskKind } from './names.ts';
import { owners } from './state.ts';

/** Whether at least one instance of each service runs, by service name. Services whose state could not be determined are absent. */
export type RunningServices = Record<string, boolean>;

/** An answer of `jsConsumerListRequest` in nats-server's `jetstream_api.go`. */
interface ConsumerPage {
  /** Set in a refusal, which also has an empty list of consumers. */
  error?: ApiError;
  /** Before 2.10.4, a consumer that is being deleted is listed as null. */
  consumers: (ConsumerInfo | null)[];
  /** The consumers whose node did not answer. */
  missing?: string[];
  total: number;
  /** The size of a full page: 256. */
  limit: number;
}

/** Kinds of tasks per service. A running worker is recognised by its pull requests for them. */
const WORKERS: Readonly<Record<string, readonly TaskKind[]>> = {
  uploader: ['full', 'delta'],
  'garbage-collector': ['gc', 'copy'],
  restorer: ['verify', 'merge'],
  maintainer: ['defrag', 'witness'],
};
/** A worker is invisible between two pull requests, so it counts as missing only after this many checks. */
const POLLS_MAX = 4;
const POLL_PAUSE_MS = 250;

/**
 * Returns which services run, judged by their activity on the bus. This needs no heartbeats and also finds services of other versions.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE
 */
export async function runningServices(bus: Bus): Promise<RunningServices> {
  const seen: RunningServices = {};
  for (let poll = 1; ; poll++) {
    for (const [name, isThere] of Object.entries(await pollOnce(bus))) seen[name] = isThere || seen[name] === true;
    if (poll === POLLS_MAX || !Object.values(seen).includes(false)) return seen;
    await delay(POLL_PAUSE_MS);
  }
}

async function pollOnce(bus: Bus): Promise<RunningServices> {
  const [tasks, history, watchers] = await Promise.all([
    consumersOf(bus, TASKS_STREAM),
    consumersOf(bus, HISTORY_STREAM),
    owners(bus).keys(WATCHERS_PREFIX),
  ]);
  const workers = Object.entries(WORKERS).map(([name, kinds]): [string, boolean] => [
    name,
    tasks?.some((one) => kinds.some((kind) => kind === one.name) && isAsked(one)) === true,
  ]);
  // Only the scheduler follows the whole history.
  const scheduler = history?.some((one) => one.config.filter_subject === DONE_SUBJECTS && one.num_waiting > 0);
  return {
    ...(scheduler === undefined ? {} : { scheduler }),
    watcher: watchers.length > 0,
    ...(tasks === undefined ? {} : Object.fromEntries(workers)),
  };
}

function isAsked({ num_waiting, num_ack_pending }: ConsumerInfo): boolean {
  return num_waiting > 0 || num_ack_pending > 0;
}

/**
 * Returns undefined when the list is not available or incomplete: the permissions are those of an older version, JetStream refuses to
 * answer, or a NATS node is down.
 */
async function consumersOf(bus: Bus, stream: string): Promise<ConsumerInfo[] | undefined> {
  const found: ConsumerInfo[] = [];
  try {
    for (let offset = 0; ;) {
      // The client's own list does not report nodes that failed to answer.
      const answer = await bus.nc.request(`$JS.API.CONSUMER.LIST.${stream}`, JSON.stringify({ offset }), {
        timeout: bus.requestTimeoutMs,
      });
      const { error, consumers, missing = [], total, limit } = answer.json<ConsumerPage>();
      if (error !== undefined || missing.length > 0) return undefined;
      found.push(...consumers.filter((one) => one !== null));
      offset += limit;
      if (offset >= total) return found;
    }
  } catch (error) {
    if (error instanceof NatsError && error.isPermissionError()) return undefined;
    throw toBusError(error, `Looking for the services that read ${stream}`);
  }
}
