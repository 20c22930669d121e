import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { resolveStorePaths } from '@etcd-ops/core';

/** Makes the paths in a cluster spec absolute, starting at `directory`, because the daemon may run in any working directory. */
export function resolveSpec(spec: ClusterSpec, directory: string): ClusterSpec {
  const at = (path: string): string => resolve(directory, path);
  const { tls, auth, maintenanceAuth, encryption, identityFile, store, destinations } = spec;
  return {
    ...spec,
    ...(tls === undefined
      ? {}
      : {
          tls: {
            ...tls,
            ...(tls.caFile === undefined ? {} : { caFile: at(tls.caFile) }),
            ...(tls.certFile === undefined ? {} : { certFile: at(tls.certFile) }),
            ...(tls.keyFile === undefined ? {} : { keyFile: at(tls.keyFile) }),
          },
        }),
    ...(auth === undefined ? {} : { auth: { ...auth, passwordFile: at(auth.passwordFile) } }),
    ...(maintenanceAuth === undefined
      ? {}
      : { maintenanceAuth: { ...maintenanceAuth, passwordFile: at(maintenanceAuth.passwordFile) } }),
    ...(encryption?.recipientsFile === undefined
      ? {}
      : { encryption: { ...encryption, recipientsFile: at(encryption.recipientsFile) } }),
    ...(identityFile === undefined ? {} : { identityFile: at(identityFile) }),
    store: resolveStorePaths(store, directory),
    ...(destinations === undefined
      ? {}
      : { destinations: destinations.map((one) => ({ ...one, store: resolveStorePaths(one.store, directory) })) }),
  };
}
