import { resolve } from 'node:path';
import { usesOfCall, type Call, type CallOptions } from '../options/call.ts';

/**
 * Refuses a call that would begin a repository in a local folder that was meant as a remote store. `cluster` is undefined while the name may
 * still be found from the backups.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export async function refuseMistakenBucket(call: Call, cluster: string | undefined): Promise<void> {
  const options: CallOptions = call.options;
  if ((options['storeMistakenFor'] ?? options['toStoreMistakenFor']) === undefined) return;
  const { writes, backsUpFirst } = usesOfCall(call);
  const { refuseMistakenFolder } = await import('@etcd-ops/daemon');
  const refuse = (bucket: unknown, mistakenFor: unknown, name: string | undefined): void => {
    if (typeof mistakenFor === 'string') refuseMistakenFolder({ folder: resolve(String(bucket)), mistakenFor }, name);
  };
  if (writes === 'repository' || backsUpFirst === true) refuse(options['bucket'], options['storeMistakenFor'], cluster);
  if (typeof writes === 'object' && writes.options.includes('toBucket')) {
    // Only a target with its own provider is a repository of etcd-ops, whose folder has the cluster's name.
    refuse(options['toBucket'], options['toStoreMistakenFor'], 'toStorageProvider' in options ? cluster : undefined);
  }
}
