import type { DestinationSpec } from '@etcd-ops/bus';
import { describeStoreSpec, type EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Rewrites an error from the off-site store so that it names the --offsite flags. The rewriting code is loaded only if an off-site store is
 * set.
 */
export async function withFlagsOfCopy(
  error: EtcdOpsError,
  offsite: DestinationSpec | undefined,
): Promise<EtcdOpsError> {
  return offsite === undefined ? error : (await import('@etcd-ops/service-kit')).withOffsiteFlags(error, offsite);
}

export function describeCopy({ name, store }: DestinationSpec): LocalizedText {
  const location = describeStoreSpec(store);
  return {
    en: `The backups are also copied to ${location}: add --destination ${name} to a command such as list or restore.`,
    zh: `备份还会复制到 ${location}：请为 list、restore 等命令加上 --destination ${name}。`,
  };
}
