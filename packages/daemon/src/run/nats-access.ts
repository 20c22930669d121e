import { resolve } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';
import type { NatsAccess } from './start-daemon.ts';

export interface NatsOptions {
  nats?: string[];
  natsTokenFile?: string;
  natsUser?: string;
  natsPasswordFile?: string;
  natsNkey?: string;
  natsCreds?: string;
  natsCacert?: string;
  natsCert?: string;
  natsKey?: string;
}

/** Returns the settings of an external NATS, or undefined if the daemon is to start its own. Throws CONFIG_INVALID for a mistake. */
export function natsAccess(options: NatsOptions): NatsAccess | undefined {
  const { nats, natsTokenFile, natsUser, natsPasswordFile, natsNkey, natsCreds } = options;
  const { natsCacert, natsCert, natsKey } = options;
  const secrets = [natsTokenFile, natsUser, natsPasswordFile, natsNkey, natsCreds];
  const hasCredentials = [...secrets, natsCacert, natsCert, natsKey].some((value) => value !== undefined);
  if (nats === undefined || nats.length === 0) {
    if (!hasCredentials) return undefined;
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: 'NATS credentials were given, but no server was specified with --nats',
        zh: '给出了 NATS 的凭证，但 --nats 没有指明服务器',
      },
      remedy: {
        en: 'Add --nats nats://host:4222, or omit the credentials. Without --nats, etcd-ops starts its own private NATS server, which needs no credentials.',
        zh: '请加上 --nats nats://host:4222，或去掉凭证：私有服务器不需要它们。',
      },
    });
  }
  const tls = {
    ...(natsCacert === undefined ? {} : { caFile: resolve(natsCacert) }),
    ...(natsCert === undefined ? {} : { certFile: resolve(natsCert) }),
    ...(natsKey === undefined ? {} : { keyFile: resolve(natsKey) }),
  };
  return {
    url: nats,
    ...(natsTokenFile === undefined ? {} : { tokenFile: resolve(natsTokenFile) }),
    ...(natsUser === undefined ? {} : { user: natsUser }),
    ...(natsPasswordFile === undefined ? {} : { passwordFile: resolve(natsPasswordFile) }),
    ...(natsNkey === undefined ? {} : { nkeyFile: resolve(natsNkey) }),
    ...(natsCreds === undefined ? {} : { credsFile: resolve(natsCreds) }),
    ...(Object.keys(tls).length === 0 ? {} : { tls }),
  };
}

/** The reverse of `natsAccess`: returns the options that lead to the same NATS. */
export function natsOptionsOf({ url, tls, ...access }: NatsAccess): Record<keyof NatsOptions, unknown> {
  return {
    nats: [url].flat(),
    natsTokenFile: access.tokenFile,
    natsUser: access.user,
    natsPasswordFile: access.passwordFile,
    natsNkey: access.nkeyFile,
    natsCreds: access.credsFile,
    natsCacert: tls?.caFile,
    natsCert: tls?.certFile,
    natsKey: tls?.keyFile,
  };
}

/**
 * Returns the role from which the NATS inbox prefix is built. The prefix matters because a NATS user may subscribe only to its own inbox.
 * An nkey or a credentials file does not reveal the role, so those get `defaultRole`. Without them or a user, it returns undefined.
 */
export function inboxRole({ natsUser, natsNkey, natsCreds }: NatsOptions, defaultRole: string): string | undefined {
  return natsUser ?? (natsNkey === undefined && natsCreds === undefined ? undefined : defaultRole);
}
