import { runMain } from '@etcd-ops/service-kit';
import { eventually } from '@etcd-ops/test-kit';
import { existsSync } from 'node:fs';
import { createRestorerService } from '../service.ts';
import { restorerSettings } from '../settings.ts';

/** A restorer whose restores pause halfway, after creating their targets, until a file with this name exists. */
const gate = process.env['PAUSED_UNTIL']!;

await runMain({
  name: 'restorer',
  settings: restorerSettings,
  create: (context, settings) =>
    createRestorerService(
      {
        ...context,
        async openStore(spec) {
          const store = await context.openStore(spec);
          return new Proxy(store, {
            get(target, name) {
              if (name === 'localPath') return undefined;
              if (name === 'stream') {
                return async function* (...wanted: Parameters<typeof store.stream>) {
                  await eventually(() => existsSync(gate), { timeoutMs: 600_000 });
                  yield* store.stream(...wanted);
                };
              }
              const value: unknown = Reflect.get(target, name, target);
              return typeof value === 'function' ? (value.bind(target) as unknown) : value;
            },
          });
        },
      },
      settings,
    ),
});
