import { resolve } from 'node:path';
import type { Notifications } from '@etcd-ops/alerting';
import type { FleetFile } from './fleet-schema.ts';

/** Makes the paths in the settings of a fleet file absolute. They are relative to `directory`, the folder of that file. */
export function resolveSettings<T extends Partial<FleetFile>>(settings: T, directory: string): T {
  const at = (path: string): string => resolve(directory, path);
  const { stateDir, restoreRoots, identityFiles, notifications, nats } = settings;
  return {
    ...settings,
    ...(stateDir === undefined ? {} : { stateDir: at(stateDir) }),
    ...(restoreRoots === undefined ? {} : { restoreRoots: restoreRoots.map(at) }),
    ...(identityFiles === undefined ? {} : { identityFiles: identityFiles.map(at) }),
    ...(nats === undefined ? {} : { nats: resolveNats(nats, at) }),
    ...(notifications === undefined ? {} : { notifications: resolveNotifications(notifications, at) }),
  };
}

type Nats = NonNullable<FleetFile['nats']>;

function resolveNats(nats: Nats, at: (path: string) => string): Nats {
  const { url, user, ...files } = nats;
  const resolved = Object.entries(files).map(([name, path]) => [name, at(path)]);
  return { url, ...(user === undefined ? {} : { user }), ...Object.fromEntries(resolved) } as Nats;
}

/** Makes the paths in the notification settings absolute. A program name that is not a path is left for the lookup in PATH. */
function resolveNotifications(notifications: Notifications, at: (path: string) => string): Notifications {
  const { webhook, command, heartbeat } = notifications;
  const { urlFile, headersFile, secretFile } = webhook ?? {};
  const [program = '', ...words] = command ?? [];
  return {
    ...notifications,
    ...(webhook === undefined
      ? {}
      : {
          webhook: {
            ...webhook,
            ...(urlFile === undefined ? {} : { urlFile: at(urlFile) }),
            ...(headersFile === undefined ? {} : { headersFile: at(headersFile) }),
            ...(secretFile === undefined ? {} : { secretFile: at(secretFile) }),
          },
        }),
    ...(heartbeat?.urlFile === undefined ? {} : { heartbeat: { urlFile: at(heartbeat.urlFile) } }),
    ...(command === undefined ? {} : { command: [program.includes('/') ? at(program) : program, ...words] }),
  };
}
