import { join, resolve } from 'node:path';
import { encodeClusterName } from '@etcd-ops/core';
import { natsAccess } from '../run/nats-access.ts';
import type { Fleet } from './fleet-file.ts';
import type { NatsAccess } from '../run/start-daemon.ts';

/** Converts the `nats:` section of a fleet file to connection settings. Returns undefined without that section. */
export function natsOfFile({ settings: { nats } }: Fleet): NatsAccess | undefined {
  if (nats === undefined) return undefined;
  const { url, tokenFile, user, passwordFile, nkeyFile, credsFile, caFile, certFile, keyFile } = nats;
  return natsAccess({
    nats: typeof url === 'string' ? [url] : url,
    ...(tokenFile === undefined ? {} : { natsTokenFile: tokenFile }),
    ...(user === undefined ? {} : { natsUser: user }),
    ...(passwordFile === undefined ? {} : { natsPasswordFile: passwordFile }),
    ...(nkeyFile === undefined ? {} : { natsNkey: nkeyFile }),
    ...(credsFile === undefined ? {} : { natsCreds: credsFile }),
    ...(caFile === undefined ? {} : { natsCacert: caFile }),
    ...(certFile === undefined ? {} : { natsCert: certFile }),
    ...(keyFile === undefined ? {} : { natsKey: keyFile }),
  });
}

/**
 * Returns the default state directory of `etcd-ops up`, which is `.etcd-ops/up`. It is in the first backup store that is a local directory.
 * If there is no such store, it is in the working directory.
 */
export function defaultStateDir({ clusters }: Fleet): string {
  const local = clusters.map(({ store }) => store).find(({ provider }) => provider === 'Local');
  const root = local === undefined ? resolve('.') : local.bucket;
  return join(root, '.etcd-ops', encodeClusterName('up'));
}
