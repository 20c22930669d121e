import { endsWithin, EtcdOpsError, firstFailure, isEtcdOpsError } from '@etcd-ops/core';
import { startBufferCollector } from './buffer-collector.ts';
import { startHeapCollector } from './heap-collector.ts';
import type { Logger } from './logger.ts';
import type { Service } from './service.ts';
import { whenAborted } from './when-aborted.ts';

export interface RunServicesOptions {
  logger: Logger;
  /** Abort it to drain. */
  signal: AbortSignal;
  /** Total time for all services to drain, in reverse order; the error names those that did not finish. */
  drainTimeoutMs: number;
  /** The process may run for months, so its heap is kept small, too. Default: true. */
  isLasting?: boolean;
}

interface Running {
  service: Service;
  stop: AbortController;
  /** Never rejects. */
  ended: Promise<void>;
  hasEnded: boolean;
}

/**
 * Runs services in one process: started in the given order, stopped in reverse. The first that fails, or ends unasked, stops all others.
 * @throws the first failure, after everything has ended; EtcdOpsError STOP_TIMED_OUT naming the services that did not drain in time.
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
    logger.info({ service: service.name }, 'Service started');
    // A service that fails at once keeps the following ones from starting.
    await new Promise((resolve) => setImmediate(resolve));
  }
  await Promise.race([firstEnd, whenAborted(signal), ...(running.length === 0 ? [Promise.resolve()] : [])]);

  const late = await drain(running, options);
  if (failures.length > 0) throw failures[0];
  if (late.length === 0) return;
  const [seconds, names] = [options.drainTimeoutMs / 1000, late.join(', ')];
  throw new EtcdOpsError('STOP_TIMED_OUT', {
    message: {
      en: `Stopping took longer than ${seconds} s, so these services were cut off: ${names}`,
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
      // Cancellation during a drain is no failure.
      if (stop.signal.aborted && isEtcdOpsError(error, 'CANCELLED')) return;
      hooks.logger.error({ service: service.name, error }, 'Service failed');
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

/** Minimum time for services whose turn came late because another one hung. */
const LAST_CALL_MS = 250;

/** Stops services in reverse order, one after the other. Returns the names of those that had not ended in time. */
async function drain(running: readonly Running[], { logger, drainTimeoutMs }: RunServicesOptions): Promise<string[]> {
  const deadline = performance.now() + drainTimeoutMs;
  for (const { service, stop, ended } of running.toReversed()) {
    stop.abort();
    const leftMs = deadline - performance.now();
    if (leftMs > 0 && (await endsWithin(ended, leftMs))) {
      logger.info({ service: service.name }, 'Service stopped');
    }
  }
  await endsWithin(Promise.all(running.map(({ ended }) => ended)), LAST_CALL_MS);
  const late = running.filter((item) => !item.hasEnded).map((item) => item.service.name);
  if (late.length > 0) logger.error({ services: late, drainTimeoutMs }, 'Services did not drain in time');
  return late;
}
