import { runMain } from '@etcd-ops/service-kit';
import type { PROCESSES } from '@etcd-ops/texts/parse';

/** Runs a service exactly as its own `main.ts` does; each service is loaded only on request. Never returns. */
export async function runService(name: (typeof PROCESSES)[number]): Promise<never> {
  switch (name) {
    case 'gateway': {
      const { runGateway } = await import('../console/gateway-service.ts');
      return await runGateway();
    }
    case 'operator': {
      const { runOperator } = await import('@etcd-ops/operator');
      return await runOperator();
    }
    case 'volume-job': {
      const { runVolumeJob } = await import('@etcd-ops/operator');
      return await runVolumeJob();
    }
    case 'scheduler': {
      const { createSchedulerService, schedulerSettings } = await import('@etcd-ops/scheduler');
      return await runMain({
        name,
        settings: schedulerSettings,
        create: (context, settings) => createSchedulerService(context, settings),
      });
    }
    case 'watcher': {
      const { createWatcherService, watcherSettings } = await import('@etcd-ops/watcher');
      return await runMain({
        name,
        settings: watcherSettings,
        create: (context, settings) => createWatcherService(context, settings, 'record'),
      });
    }
    case 'uploader': {
      const { createUploaderService, uploaderSettings } = await import('@etcd-ops/uploader');
      return await runMain({ name, settings: uploaderSettings, create: createUploaderService });
    }
    case 'garbage-collector': {
      const { createGarbageCollectorService, garbageCollectorSettings } = await import('@etcd-ops/garbage-collector');
      return await runMain({ name, settings: garbageCollectorSettings, create: createGarbageCollectorService });
    }
    case 'restorer': {
      const { createRestorerService, restorerSettings } = await import('@etcd-ops/restorer');
      return await runMain({ name, settings: restorerSettings, create: createRestorerService });
    }
    case 'maintainer': {
      const { createMaintainerService, maintainerSettings } = await import('@etcd-ops/maintainer');
      return await runMain({ name, settings: maintainerSettings, create: createMaintainerService });
    }
  }
}
