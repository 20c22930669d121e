import { join } from 'node:path';
import { registerDaemon } from '@etcd-ops/daemon';
import { runDayDemo } from '@etcd-ops/demo';
import { processEnvironment } from '@etcd-ops/service-kit';
import { momentCacheOf } from '../moments/cache-env.ts';
import { cacheFlags } from '../options/keys-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { serveConsoleOf } from './with-console.ts';

/** `etcd-ops demo --ui`: serves the console of a prepared cluster until a signal ends it. */
export async function runDemoConsole(options: { etcdVersion?: string; seed: number }): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await runDayDemo({
    ...options,
    signal,
    serve: async (daemon, { stateDir, root, spec }) => {
      // The demo's daemon is registered so that the commands that the console suggests can find it.
      registerDaemon({ stateDir, clusters: [spec] }, processEnvironment());
      const cache = momentCacheOf({
        cacheDir: join(root, 'cache'),
        cacheSize: cacheFlags.cacheSize.defaultValue!,
        cacheAge: cacheFlags.cacheAge.defaultValue!,
      });
      await serveConsoleOf(daemon, { allowWrites: true }, { stateDir, cache, signal });
    },
  });
}
