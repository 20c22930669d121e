import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, repeatEvery } from '@etcd-ops/core';
import { RepositoryPresence, type Logger, type ServiceContext } from '@etcd-ops/service-kit';

const CHECK_MS = 10_000;

export interface RepositoryFollowerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  logger: Logger;
  signal: AbortSignal;
  /** Called with the time at which the repository was found to be missing, and with undefined when it exists again. */
  onChange: (goneSince: string | undefined) => void;
}

/** Polls whether a local repository still exists. An idle cluster runs no task that would notice an unmounted disk. */
export async function followRepository(options: RepositoryFollowerOptions): Promise<void> {
  const { spec, context, logger, signal, onChange } = options;
  if (spec.store.provider !== 'Local') return;
  const presence = new RepositoryPresence(context.bus);
  let wasGone = false;
  const check = async (): Promise<void> => {
    try {
      await presence.require(spec, await context.openStore(spec.store));
      if (wasGone) {
        logger.info('repository-back', {});
        onChange(undefined);
      }
      wasGone = false;
    } catch (error) {
      // Other failures of the store are reported by the tasks that use it.
      if (!wasGone && isEtcdOpsError(error, 'REPOSITORY_GONE')) {
        logger.error('repository-gone', { error });
        onChange(new Date(context.clock.now()).toISOString());
        wasGone = true;
      }
    }
  };
  await repeatEvery(check, { everyMs: CHECK_MS, atOnce: true, signal, clock: context.clock });
}
