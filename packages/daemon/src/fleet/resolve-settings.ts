import { resolve } from 'node:path';
import type { Notifications } from '@etcd-ops/alerting';
import type { FleetFile } from './fleet-schema.ts';

/** Makes the paths in the settings of a fleet file absolute. They are relative to `directory`, the folder of that file. */
export function resolveSettings<T extends Partial<FleetFile>>(settings: T, directory: string): T {
  const absolute = (path: string): string => resolve(directory, path);
  const { stateDir, restoreRoots, identityFiles, notifications, nats } = settings;
  return {
    ...settings,
    ...(stateDir === undefined ? {} : { stateDir: absolute(stateDir) }),
    ...(restoreRoots === undefined ? {} : { restoreRoots: restoreRoots.map(absolute) }),
    ...(identityFiles === undefined ? {} : { identityFiles: identityFiles.map(absolute) }),
    ...(nats === undefined ? {} : { nats: resolveNats(nats, absolute) }),
    ...(notifications === undefined ? {} : { notifications: resolveNotifications(notifications, absolute) }),
  };
}

type Nats = NonNullable<FleetFile['nats']>;

function resolveNats(nats: Nats, absolute: (path: string) => string): Nats {
  // Every setting other than `url` and `user` is a path.
  const { url, user, ...files } = nats;
  const resolved = Object.entries(files).map(([name, path]) => [name, absolute(path)]);
  return { url, ...(user === undefined ? {} : { user }), ...Object.fromEntries(resolved) } as Nats;
}

/** Makes the paths in the notification settings absolute. A program name that is not a path is left for the lookup in PATH. */
function resolveNotifications(notifications: Notifications, absolute: (path: string) => string): Notifications {
  const { webhook, command, heartbeat } = notifications;
  const { urlFile, headersFile, secretFile } = webhook ?? {};
  // The first word of the command is the program.
  const [program = '', ...args] = command ?? [];
  return {
    ...notifications,
    ...(webhook === undefined
      ? {}
      : {
          webhook: {
            ...webhook,
            ...(urlFile === undefined ? {} : { urlFile: absolute(urlFile) }),
            ...(headersFile === undefined ? {} : { headersFile: absolute(headersFile) }),
            ...(secretFile === undefined ? {} : { secretFile: absolute(secretFile) }),
          },
        }),
    ...(heartbeat?.urlFile === undefined ? {} : { heartbeat: { urlFile: absolute(heartbeat.urlFile) } }),
    ...(command === undefined ? {} : { command: [program.includes('/') ? absolute(program) : program, ...args] }),
  };
}
