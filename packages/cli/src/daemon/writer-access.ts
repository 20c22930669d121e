import type { EtcdOptions } from '../options/etcd-options.ts';
import type { WriterOptions } from '../options/writer-options.ts';
import { accessFromFlags, type GivenAccess } from './etcd-access.ts';

/**
 * Returns the etcd connection settings for writing keys, with the user of --write-username. Without that flag, the user of --etcd-username
 * is used.
 */
export async function writerAccess(options: Partial<EtcdOptions> & WriterOptions): Promise<GivenAccess> {
  const { writeUsername, writePasswordFile, etcdUsername, etcdPassword, etcdPasswordFile, ...reach } = options;
  const writer = { etcdUsername: writeUsername, etcdPasswordFile: writePasswordFile };
  const reader = { etcdUsername, etcdPassword, etcdPasswordFile };
  const given = Object.entries(writeUsername === undefined ? reader : writer).filter(
    ([, value]) => value !== undefined,
  );
  return await accessFromFlags({ ...reach, ...Object.fromEntries(given) });
}
