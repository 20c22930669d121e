import { clusterSpecSchema, type ClusterSpecInput } from '@etcd-ops/bus';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { passwordFileOf } from './password-file.ts';

export interface GivenAccess extends AsyncDisposable {
  readonly value: EtcdAccess;
}

/** Builds the settings for connecting to etcd from the flags. Disposing of the result removes any temporary password file. */
export async function accessFromFlags(
  options: Partial<EtcdOptions>,
  { timeouts }: Pick<ClusterSpecInput, 'timeouts'> = {},
): Promise<GivenAccess> {
  await using opened = new AsyncDisposableStack();
  const password = opened.use(await passwordFileOf(options));
  const spec = clusterSpecSchema.parse({
    // The schema requires a name and a store, so placeholders are given. Neither is used.
    version: 1,
    name: 'given',
    store: { provider: 'Local', bucket: '/' },
    ...etcdSpecOf({ ...options, ...password.options }),
    ...(timeouts === undefined ? {} : { timeouts }),
  });
  const kept = opened.move();
  return { value: etcdAccess(spec), [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
