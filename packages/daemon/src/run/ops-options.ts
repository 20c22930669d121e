import type { NatsOptions } from './nats-access.ts';

/** The `--nats-ops-*` flags: credentials for OPS, a second NATS account that keeps operators' requests apart from the backup services. */
export interface OpsOptions {
  natsOpsUser?: string;
  natsOpsPasswordFile?: string;
  natsOpsNkey?: string;
  natsOpsCreds?: string;
}

/** Returns the login for the OPS account, or undefined if NATS has a single account. */
export function opsOptions(options: OpsOptions): NatsOptions | undefined {
  const { natsOpsUser, natsOpsPasswordFile, natsOpsNkey, natsOpsCreds } = options;
  if ([natsOpsUser, natsOpsNkey, natsOpsCreds].every((value) => value === undefined)) return undefined;
  return {
    ...(natsOpsUser === undefined ? {} : { natsUser: natsOpsUser }),
    ...(natsOpsPasswordFile === undefined ? {} : { natsPasswordFile: natsOpsPasswordFile }),
    ...(natsOpsNkey === undefined ? {} : { natsNkey: natsOpsNkey }),
    ...(natsOpsCreds === undefined ? {} : { natsCreds: natsOpsCreds }),
  };
}

/**
 * Returns the connection settings for restore and status requests. If NATS has two accounts, these requests log in to the OPS account. They
 * use the same servers and certificates as the backup services.
 */
export function requestOptions(options: NatsOptions & OpsOptions): NatsOptions {
  const user = opsOptions(options);
  if (user === undefined) return options;
  const { nats, natsCacert, natsCert, natsKey } = options;
  return {
    ...(nats === undefined ? {} : { nats }),
    ...(natsCacert === undefined ? {} : { natsCacert }),
    ...(natsCert === undefined ? {} : { natsCert }),
    ...(natsKey === undefined ? {} : { natsKey }),
    ...user,
  };
}
