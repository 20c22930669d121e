import { fleetReach } from '@etcd-ops/health';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { Notifications } from '../notify/notification-settings.ts';
import { runNotifier } from '../notify/notifier.ts';
import type { CommandContext } from '../notify/wording.ts';
import { natsLog } from './nats-log.ts';
import { NotificationLog } from './notification-log.ts';
import { ProblemMonitor } from './problem-monitor.ts';
import { publishDelivery } from './publish-delivery.ts';
import { SenderLease } from './sender-lease.ts';
import { surveyServices } from './survey.ts';

/** Options from a daemon, which runs all services and a private NATS in one process. */
export interface Monitoring {
  /** A monitor that the daemon runs. It keeps running while the scheduler and the private NATS are restarted. */
  monitor?: ProblemMonitor | undefined;
  /** Supplies the connection flags for the commands that notifications suggest. */
  reach?: CommandContext | undefined;
}

/**
 * Sends notifications about task results and health problems, and serves the problem metrics, until the signal is aborted. If no daemon
 * provides a monitor, this function runs one itself, and a lease in NATS elects the one scheduler that sends.
 */
export async function runMonitoring(
  {
    bus,
    clock,
    logger,
    metrics,
    machine,
    peers,
  }: Pick<ServiceContext, 'bus' | 'clock' | 'logger' | 'metrics' | 'machine' | 'peers'>,
  { settings, monitor: daemonMonitor, reach }: Monitoring & { settings: Notifications | undefined },
  signal: AbortSignal,
): Promise<void> {
  const lease = new SenderLease(bus, () => peers?.standsBack === true);
  const monitor =
    daemonMonitor ??
    new ProblemMonitor({
      settings,
      survey: (confirm) => surveyServices(bus, { confirm }),
      term: () => lease.term,
      notificationLog: new NotificationLog({ shared: natsLog(bus) }),
      reach: reach ?? { flags: fleetReach(['--nats', bus.address]) },
      logger,
      clock,
    });
  signal.addEventListener('abort', monitor.addTo(metrics), { once: true });
  const work = daemonMonitor === undefined ? [monitor.run(signal)] : [];
  work.push(publishDelivery({ bus, clock, settings, machine }, monitor, signal));
  const { sender } = monitor;
  if (settings !== undefined && sender !== undefined) {
    work.push(runNotifier({ bus, settings, sender, monitor, clock, logger, signal }));
    if (daemonMonitor === undefined) work.push(lease.keep(clock, signal));
  }
  await Promise.all(work);
  await lease.release();
}
