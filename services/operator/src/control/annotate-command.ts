import { shellLine } from '@etcd-ops/texts';

/** Returns the kubectl command, in backquotes, with which a user confirms an action by annotating an EtcdBackup. */
export function annotateCommand(
  { namespace, name }: { namespace: string; name: string },
  key: string,
  value: string,
): string {
  return `\`${shellLine(['kubectl', '-n', namespace, 'annotate', '--overwrite', 'etcdbackup', name, `${key}=${value}`])}\``;
}
