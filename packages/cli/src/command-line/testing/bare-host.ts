import type { Host } from '../../choose-cluster/list-known.ts';

/** Returns a host whose home and service folders are all `folder`, so that a call finds no settings of the real host. */
export function bareHost(folder: string, environment: Host['environment'] = {}): Host {
  return {
    environment: { HOME: folder, ...environment },
    service: { settings: folder, state: folder },
    tell: () => undefined,
  };
}
