import type { ClusterReport } from '@etcd-ops/bus';
import { describeError, monotonicMs, proxiedFetch, responseTimeout } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import { DeliveryError, reasonOf } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';
import { isWebPage, readAddress, readBodyStart } from './webhook.ts';

/** The heartbeat interval. It is short enough for a monitor that expects one call per minute. */
const INTERVAL_MS = 30_000;
/** These statuses suggest that the check was deleted from the monitor, which would then raise no alarm when the heartbeats stop. */
const PERMANENT_STATUSES = [401, 403, 404, 410];
export const HEARTBEAT_CHANNEL = 'heartbeat';

type Address = NonNullable<Notifications['heartbeat']>;
type RejectedCalls = NonNullable<ClusterReport['undelivered']>;

interface HeartbeatOptions {
  timeoutMs: number;
  clock: Clock;
  logger: Logger;
}

/** Regularly calls the URL of an external monitor (a dead man's switch), which raises an alarm when the calls stop. */
export class Heartbeat {
  readonly #address: Address;
  readonly #options: HeartbeatOptions;
  #dueMs = -Infinity;
  #lastCallFailed = false;
  #hasSucceeded = false;
  #wasWebPage = false;
  #refusals: RejectedCalls = [];

  constructor(address: Address, options: HeartbeatOptions) {
    this.#address = address;
    this.#options = options;
  }

  get isDue(): boolean {
    return monotonicMs(this.#options.clock) >= this.#dueMs;
  }

  /** The list of rejected heartbeats. It has one entry after the monitor has rejected a call, and is empty again once a call succeeds. */
  get refusals(): RejectedCalls {
    return this.#refusals;
  }

  /** Calls the URL if a heartbeat is due. Only the first of several consecutive failures is logged. */
  async beat(signal: AbortSignal): Promise<void> {
    const { clock, logger, timeoutMs } = this.#options;
    if (!this.isDue) return;
    this.#dueMs = monotonicMs(clock) + INTERVAL_MS;
    try {
      const { isPage } = await callHeartbeat(this.#address, timeoutMs, signal);
      if (isPage && !this.#wasWebPage) {
        logger.warn('notify-web-page', { channel: HEARTBEAT_CHANNEL });
      }
      this.#wasWebPage = isPage;
      this.#hasSucceeded = true;
      this.#lastCallFailed = false;
      this.#refusals = [];
    } catch (error) {
      if (!this.#lastCallFailed && !signal.aborted) logger.warn('heartbeat-failed', { reason: describeError(error) });
      // Report repeated failures if no call has ever reached the external monitor. The monitor may not expect calls yet, and would then
      // raise no alarm itself.
      const hasNeverWorked = this.#lastCallFailed && !this.#hasSucceeded;
      this.#lastCallFailed = true;
      if (error instanceof DeliveryError && (hasNeverWorked || !error.isTransient) && this.#refusals.length === 0) {
        const since = new Date(clock.now()).toISOString();
        this.#refusals = [{ channel: HEARTBEAT_CHANNEL, since, reason: error.message }];
      }
    }
  }
}

/**
 * Calls the heartbeat URL. It uses GET, because older versions of Uptime Kuma accept no other method (`/api/push/:pushToken` in
 * server/routers/api-router.js). `isPage` is true if the response is an HTML page, which suggests a wrong address or a login page.
 * @throws DeliveryError; EtcdOpsError CONFIG_INVALID for an unreadable file.
 */
export async function callHeartbeat(
  address: Address,
  timeoutMs: number,
  stop: AbortSignal,
): Promise<{ isPage: boolean }> {
  const url = await readAddress(address);
  let response: Response;
  let body: string;
  try {
    response = await proxiedFetch(url, { signal: AbortSignal.any([stop, responseTimeout(timeoutMs)]) });
    body = await readBodyStart(response);
  } catch (error) {
    // The second argument of `DeliveryError` says whether a retry may succeed.
    throw new DeliveryError(`The heartbeat URL does not respond: ${reasonOf(error)}`, true);
  }
  if (!response.ok) {
    throw new DeliveryError(
      `The heartbeat URL returned HTTP ${response.status}`,
      !PERMANENT_STATUSES.includes(response.status),
    );
  }
  // Healthchecks answers 200 also for a UUID that it does not know (healthchecks.io/docs/http_api).
  if (body.startsWith('OK (not found)')) {
    throw new DeliveryError(
      'The monitoring service does not know the heartbeat URL: it has no check with that address',
      false,
    );
  }
  return { isPage: isWebPage(body) };
}
