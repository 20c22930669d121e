import { MESSAGE_LENGTH_MAX } from '@etcd-ops/health';
import { isNotPermitted, recordDelivery, type Bus } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import { checkReceivers } from '../notify/check-receivers.ts';
import type { Notifications } from '../notify/notification-settings.ts';
import type { ProblemMonitor } from './problem-monitor.ts';

const STEP_MS = 2_000;
/**
 * The notification settings refer to files, such as the file with the webhook URL. These files are checked once in this many iterations, so
 * that a mistake in them is reported before it causes an alert to be lost.
 */
const CHECK_STEPS = 5;
/** A temporary failure is reported only after this time, because the receiver may be restarting. */
const TRANSIENT_MS = 90_000;

/**
 * Records in NATS which notification channels are failing, so that status reports can show them. It writes after each change, and also
 * after a reconnect, because NATS may have lost the entry.
 */
export async function publishDelivery(
  {
    bus,
    clock,
    settings,
    machine,
  }: { bus: Bus; clock: Clock; settings?: Notifications | undefined; machine?: string | undefined },
  monitor: Pick<ProblemMonitor, 'sender' | 'isActiveSender' | 'sendsProblems' | 'heartbeatRefusals'>,
  signal: AbortSignal,
): Promise<void> {
  // If alerts are disabled, do not record a channel's temporary failures. A recorded failure is cleared only by a successful delivery. With
  // alerts enabled, the alert about the failing channel is such a delivery. Without alerts, the failure would stay recorded until the next
  // event happens to be sent.
  const transientMs = monitor.sendsProblems ? TRANSIENT_MS : Infinity;
  let publishedState: string | undefined;
  let misconfigured: ProblemMonitor['heartbeatRefusals'] = [];
  let step = 0;
  const publish = async (): Promise<void> => {
    if (settings !== undefined && step++ % CHECK_STEPS === 0) {
      const failingSince = new Map(misconfigured.map(({ channel, since }) => [channel, since]));
      misconfigured = (await checkReceivers(settings)).map(({ channel, reason }) => ({
        channel,
        since: failingSince.get(channel) ?? new Date(clock.now()).toISOString(),
        reason: reason.slice(0, MESSAGE_LENGTH_MAX),
      }));
    }
    const failures = (monitor.sender?.deliveryFailures ?? [])
      .filter(({ since, isPermanent }) => isPermanent || clock.now() - Date.parse(since) >= transientMs)
      .map(({ channel, since, reason }) => ({ channel, since, reason: reason.slice(0, MESSAGE_LENGTH_MAX) }))
      .concat(monitor.heartbeatRefusals, misconfigured)
      // Keep only the first failure of each channel.
      .filter((failure, index, all) => all.findIndex(({ channel }) => channel === failure.channel) === index)
      .map((failure) => {
        // The settings files are on this machine, so a mistake in them is reported with the machine's name.
        const isLocalFault = machine !== undefined && misconfigured.some(({ channel }) => channel === failure.channel);
        return isLocalFault
          ? { ...failure, reason: `On ${machine}: ${failure.reason}`.slice(0, MESSAGE_LENGTH_MAX) }
          : failure;
      });
    // The count of disconnects is part of the state, so that a reconnect causes a new write.
    const state = JSON.stringify([bus.disconnects, failures]);
    // A scheduler that is not the active sender writes nothing, and writes again as soon as it becomes active.
    if (monitor.sender !== undefined && !monitor.isActiveSender) publishedState = undefined;
    else if (state !== publishedState && bus.connected) {
      const delivery = { failures, ...(monitor.sender === undefined && { hasNoReceiver: true as const }) };
      // A write for which this NATS user has no permission is not retried.
      const isSettled = await recordDelivery(bus, delivery).then(() => true, isNotPermitted);
      if (isSettled) publishedState = state;
    }
  };
  await repeatEvery(publish, { everyMs: STEP_MS, atOnce: true, signal, clock });
}
