import { withoutCredentials } from '@etcd-ops/bus';
import type { NatsOptions, OpsOptions } from '@etcd-ops/daemon';
import type { NatsReach } from '@etcd-ops/gateway';
import { withAbsolutePaths } from '../options/connection-flags.ts';

/**
 * Returns the connection settings with which another program reaches the same fleet. If NATS has two accounts, requests use the account
 * OPS.
 */
export function natsReachOf(options: NatsOptions & OpsOptions): NatsReach {
  const given = withAbsolutePaths(options) as typeof options;
  const { natsOpsUser: user, natsOpsPasswordFile: passwordFile, natsOpsNkey: nkey, natsOpsCreds: creds } = given;
  const login =
    (user ?? nkey ?? creds) === undefined
      ? {
          user: given.natsUser,
          passwordFile: given.natsPasswordFile,
          tokenFile: given.natsTokenFile,
          nkey: given.natsNkey,
          creds: given.natsCreds,
        }
      : { user, passwordFile, nkey, creds };
  const servers = (given.nats ?? []).map(withoutCredentials);
  return { servers, ...login, cacert: given.natsCacert, cert: given.natsCert, key: given.natsKey };
}
