import { MESSAGE_LENGTH_MAX } from '@etcd-ops/actions/health';
import { isNotPermitted, recordDelivery, type Bus } from '@etcd-ops/bus';
import type { Clock } from '@etcd-ops/service-kit';
import type { ProblemMonitor } from './problem-monitor.ts';

const STEP_MS = 2_000;
/** A temporary failure is reported only after this time, because the receiver may be restarting. */
const TRANSIENT_MS = 90_000;

/** Records in NATS which channels fail, so that every report has it. It writes only after a change, or when NATS may have lost the entry. */
export async function publishDelivery(
  { bus, clock }: { bus: Bus; clock: Clock },
  monitor: Pick<ProblemMonitor, 'sender' | 'isActiveSender' | 'sendsProblems' | 'heartbeatRefusals'>,
  signal: AbortSignal,
): Promise<void> {
  // A failed channel is retried by sending the alert about it. Without alerts, a short outage would be shown until the next event.
  const transientMs = monitor.sendsProblems ? TRANSIENT_MS : Infinity;
  let published: string | undefined;
  while (!signal.aborted) {
    const failures = (monitor.sender?.deliveryFailures ?? [])
      .filter(({ since, isPermanent }) => isPermanent || clock.now() - Date.parse(since) >= transientMs)
      .map(({ channel, since, reason }) => ({ channel, since, reason: reason.slice(0, MESSAGE_LENGTH_MAX) }))
      .concat(monitor.heartbeatRefusals);
    const state = JSON.stringify([bus.disconnects, failures]);
    if (monitor.sender !== undefined && !monitor.isActiveSender) published = undefined;
    else if (state !== published && bus.connected) {
      const isSettled = await recordDelivery(bus, failures).then(() => true, isNotPermitted);
      if (isSettled) published = state;
    }
    await clock.sleep(STEP_MS, signal).catch(() => undefined);
  }
}
