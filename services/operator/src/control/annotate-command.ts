import { shellLine } from '@etcd-ops/texts';

/** Returns the quoted command that gives an EtcdBackup an order. */
export function annotateCommand(
  { namespace, name }: { namespace: string; name: string },
  key: string,
  value: string,
): string {
  return `\`${shellLine(['kubectl', '-n', namespace, 'annotate', '--overwrite', 'etcdbackup', name, `${key}=${value}`])}\``;
}
