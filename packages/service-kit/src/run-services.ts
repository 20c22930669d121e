import { endsWithin, EtcdOpsError, firstFailure, isEtcdOpsError } from '@etcd-ops/core';
import { startBufferCollector } from './buffer-collector.ts';
import { startHeapCollector } from './heap-collector.ts';
import type { Logger } from './logger.ts';
import type { Service } from './service.ts';
import { whenAborted } from './when-aborted.ts';

export interface RunServicesOptions {
  logger: Logger;
  /** Aborting this signal shuts the services down gracefully (drains them). */
  signal: AbortSignal;
  /** The total time for all services to shut down. After a timeout, the error names the services that did not finish. */
  drainTimeoutMs: number;
  /** Whether the process may run for months. If so, extra garbage collections keep its heap small. The default is true. */
  isLasting?: boolean;
}

interface Running {
  service: Service;
  stop: AbortController;
  /** Resolves when the service has ended. It never rejects. */
  ended: Promise<void>;
  hasEnded: boolean;
}

/**
 * Runs services in one process. They are started in the given order, and stopped in reverse order. If one service fails or ends
 * unexpectedly, all others are stopped.
 * @throws the first failure, after all services have ended; EtcdOpsError STOP_TIMED_OUT naming the services that did not stop in time.
 */
export async function runServices(services: readonly Service[], options: RunServicesOptions): Promise<void> {
  const { logger, signal, isLasting = true } = options;
  using _buffers = startBufferCollector();
  using _heap = isLasting ? startHeapCollector() : undefined;
  const running: Running[] = [];
  const failures: unknown[] = [];
  const { promise: firstEnd, resolve: onFirstEnd } = Promise.withResolvers<void>();

  for (const service of services) {
    if (signal.aborted || failures.length > 0) break;
    running.push(start(service, { logger, onFailure: (error) => failures.push(error), onEnd: onFirstEnd }));
    logger.info('service-started', { service: service.name });
    // Yield to the event loop, so that a service that fails immediately prevents the following services from starting.
    await new Promise((resolve) => setImmediate(resolve));
  }
  // With no running service, there is nothing to wait for.
  await Promise.race([firstEnd, whenAborted(signal), ...(running.length === 0 ? [Promise.resolve()] : [])]);

  const timedOut = await drain(running, options);
  if (failures.length > 0) throw failures[0];
  if (timedOut.length === 0) return;
  const [seconds, names] = [options.drainTimeoutMs / 1000, timedOut.join(', ')];
  throw new EtcdOpsError('STOP_TIMED_OUT', {
    message: {
      en: `Stopping took longer than ${seconds} s, so these services were aborted: ${names}`,
      zh: `停止耗时超过 ${seconds} 秒，以下服务被中止：${names}`,
    },
  });
}

function start(
  service: Service,
  hooks: { logger: Logger; onFailure: (error: unknown) => void; onEnd: () => void },
): Running {
  const stop = new AbortController();
  const run = async (): Promise<void> => {
    try {
      await service.run(stop.signal);
      if (stop.signal.aborted) return;
      throw new Error(`The service ${service.name} ended unexpectedly`);
    } catch (thrown) {
      const error = firstFailure(thrown);
      // A cancellation during shutdown is not a failure.
      if (stop.signal.aborted && isEtcdOpsError(error, 'CANCELLED')) return;
      hooks.logger.error('service-failed', { service: service.name, error });
      hooks.onFailure(error);
    } finally {
      running.hasEnded = true;
      hooks.onEnd();
    }
  };
  const running: Running = { service, stop, hasEnded: false, ended: Promise.resolve() };
  running.ended = run();
  return running;
}

/** The minimum time that a service gets to stop, even if another service has hung and used up the timeout. */
const GRACE_MS = 250;

/** Stops services in reverse order, one after the other. Returns the names of those that had not ended in time. */
async function drain(running: readonly Running[], { logger, drainTimeoutMs }: RunServicesOptions): Promise<string[]> {
  const deadline = performance.now() + drainTimeoutMs;
  for (const { service, stop, ended } of running.toReversed()) {
    stop.abort();
    const leftMs = deadline - performance.now();
    if (leftMs > 0 && (await endsWithin(ended, leftMs))) {
      logger.info('service-stopped', { service: service.name });
    }
  }
  await endsWithin(Promise.all(running.map(({ ended }) => ended)), GRACE_MS);
  const timedOut = running.filter((item) => !item.hasEnded).map((item) => item.service.name);
  if (timedOut.length > 0) logger.error('drain-timed-out', { services: timedOut, drainTimeoutMs });
  return timedOut;
}
