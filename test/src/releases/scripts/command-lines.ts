export interface CommandLine {
  line: string;
  /** Set if a daemon of the same release must be running during the command. */
  hasDaemon?: true;
  /**
   * The expected exit code with the current version on both disks, if not 0. Without this check, a mistyped line would fail in both
   * versions and pass the comparison.
   */
  exit?: number;
}

export function nameOf({ line, hasDaemon }: CommandLine): string {
  return hasDaemon ? `${line} (beside a daemon)` : line;
}

/** What scripts and timers run on a host of `init`. The previous release knows all these flags. */
export const COMMAND_LINES: readonly CommandLine[] = [
  { line: 'backup' },
  { line: 'backup --name before-upgrade' },
  { line: 'backup', hasDaemon: true },
  { line: 'status', hasDaemon: true },
  { line: 'check --max-age 25h' },
  { line: 'list -o json' },
  { line: 'verify' },
  { line: 'verify --prove --newest' },
  { line: 'get /config/mode --revision 5' },
  { line: 'history /config/mode' },
  { line: 'diff 5 8' },
  { line: 'usage' },
  { line: 'deleted' },
  { line: 'restore --data-dir out/etcd' },
  { line: 'restore --snapshot audit --to-file out/snapshot.db' },
  { line: 'restore --destination offsite-copy --revision 5 --data-dir out/etcd' },
  { line: 'restore --all-members --data-dir out/etcd' },
  { line: 'restore --revision 99 --data-dir out/etcd', exit: 5 },
  { line: 'undelete --prefix /shop/ --yes' },
  { line: 'undelete --prefix /shop/ --yes', hasDaemon: true },
  { line: 'rollback --prefix /config/ --revision 5 --yes' },
  { line: 'pin 5 --name release' },
  { line: 'unpin audit' },
  { line: 'gc plan --max-backups 1' },
  { line: 'gc apply --max-backups 1', exit: 2 },
  { line: 'gc apply --max-backups 1 --garbage-collection-grace 0s --yes' },
  { line: 'gc apply --before latest --yes', exit: 9 },
  { line: 'gc apply --before latest --destination offsite-copy --yes', exit: 9 },
  { line: 'compact' },
  { line: 'copy --to-storage-provider Local --to-bucket out/copy' },
  { line: 'members list' },
  { line: 'recover space --yes', exit: 3 },
];
