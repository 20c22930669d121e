import { EtcdKeys } from '@etcd-ops/etcd-client';
import { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { UsageError } from '@etcd-ops/texts';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { MirrorFlags, TargetEtcdOptions } from '../options/mirror-options.ts';

interface OpenEtcd extends AsyncDisposable {
  /** The client that reads and writes keys. */
  keys: EtcdKeys;
}

export interface OpenTarget extends OpenEtcd {
  endpoints: readonly string[];
}

/**
 * Connects to the etcd that a mirror writes to.
 * @throws UsageError without --to-endpoints, because a default address could point to the source cluster.
 */
export async function openTarget(options: TargetEtcdOptions, signal: AbortSignal): Promise<OpenTarget> {
  const { toEndpoints, toCacert, toCert, toKey, toEtcdUsername, toEtcdPasswordFile, toEtcdPassword } = options;
  if (toEndpoints === undefined) {
    throw new UsageError([
      {
        message: { en: 'No target etcd was specified', zh: '没有给出目标 etcd' },
        remedy: {
          en: 'Use --to-endpoints to specify the etcd to write to.',
          zh: '请用 --to-endpoints 指定要写入的 etcd。',
        },
      },
    ]);
  }
  const named = {
    endpoints: toEndpoints,
    cacert: toCacert,
    cert: toCert,
    key: toKey,
    etcdUsername: toEtcdUsername,
    etcdPasswordFile: toEtcdPasswordFile,
    etcdPassword: toEtcdPassword,
  };
  const given = Object.fromEntries(Object.entries(named).filter(([, value]) => value !== undefined));
  return { ...(await openSource(given, signal)), endpoints: toEndpoints };
}

/** Connects to the source of a mirror, which is the etcd that the usual connection flags specify. */
export async function openSource(options: Partial<EtcdOptions>, signal: AbortSignal): Promise<OpenEtcd> {
  const access = await accessFromFlags(options);
  const keys = new EtcdKeys(access.value, { signal });
  return {
    keys,
    async [Symbol.asyncDispose]() {
      keys[Symbol.dispose]();
      await access[Symbol.asyncDispose]();
    },
  };
}

/** Returns how a mirror renames keys: --prefix at the source becomes --to-prefix at the target. */
export function mappingOf({ prefix = '', toPrefix = prefix }: Pick<MirrorFlags, 'prefix' | 'toPrefix'>): KeyMapping {
  return new KeyMapping(prefix, toPrefix);
}
