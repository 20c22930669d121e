import { type LogEvents } from './log-event.ts';

/**
 * The log events of garbage collectors, maintainers and restorers, by name. Each is `[level, message, explanation for operators?, runbook
 * section?]`.
 */
export const MAINTENANCE_EVENTS = {
  removed: ['info', 'Removed by retention'],
  removable: ['info', 'Would be removed by retention'],
  'retention-left': [
    'warn',
    'Retention is left to the other writer of this repository',
    'Another daemon writes backups to this repository. Give this cluster its own `--cluster-name`.',
  ],
  'removal-refused': [
    'warn',
    'The store refused to delete expired backups; retrying later',
    'The backups are protected by an object lock, or the permission to delete them is missing.',
  ],
  'locks-extended': ['info', 'Extended the locks of backups'],
  'leftovers-removed': ['info', 'Removed leftovers of crashed writers'],
  'leftovers-kept': [
    'warn',
    'Could not remove leftovers of crashed writers',
    'The next garbage collection tries again.',
  ],
  'copy-incomplete': [
    'error',
    'COPY: damaged objects of the source were not copied',
    'All intact objects were copied to the destination.',
    'copies-copy',
  ],
  'identity-command-failed': [
    'warn',
    'The identity command failed; backups begin without the private key',
    'Restores, test restores and merges run the identity command again. They fail until that command succeeds.',
  ],
  merged: ['info', 'Deltas were merged'],
  'interim-stored': ['info', 'A long chain was merged into an interim full'],
  'interim-failed': [
    'warn',
    'Could not merge a long chain into an interim full',
    'A full snapshot of the cluster is taken instead.',
  ],
  'merge-failed': [
    'warn',
    'Could not merge the deltas of a window',
    'The small deltas (incremental backups) of this time window stay unmerged. For a while, etcd-ops does not try to merge them again.',
  ],
  'proof-not-rehearsed': [
    'warn',
    'The proof skipped its test etcd for lack of memory',
    'The test restore still restored the backups and checked the data, but did not start etcd on the restored data.',
  ],
  'chain-proved': [
    'info',
    "Rebuilt a chain and compared it with the cluster's hashes",
    'A test restore has finished. This event is logged as an error when the field `verdict` is `failed`.',
    'what-proof-means',
  ],
  'verify-failed': [
    'error',
    'VERIFY: the backups have a problem',
    'The log line describes the problem with the backups. `etcd-ops verify` also reports it.',
    'what-proof-means',
  ],
  'verify-noted': ['debug', 'Note about the backups'],
  'witness-none': ['debug', 'Could not get the hash of a member'],
  'witness-not-stored': [
    'warn',
    'The hash of a member was not stored',
    'The field `reason` gives the cause: the member is lagging, the cluster was restored, or there is nothing to compare the hash with.',
  ],
  'members-disagree': [
    'error',
    'MEMBERS DISAGREE: their hashes of the same revision differ, so one of them is corrupt',
    'Find out which etcd member is corrupt, before that member becomes the leader.',
    'what-proof-means',
  ],
  defragmented: ['info', 'Member defragmented'],
  'member-disk-unknown': [
    'warn',
    'The disk of a member on this host cannot be measured',
    'Run `etcd-ops init` again as root, and follow the advice in its warnings. Until then, monitor the disk of the member yourself.',
  ],
  'leader-moved': ['info', 'Leadership moved'],
  'history-compacted': ['info', 'History compacted'],
  'alarm-disarmed': ['info', 'Space was freed, and the NOSPACE alarm disarmed'],
  'alarm-stays': [
    'warn',
    'Space was freed, but the NOSPACE alarm stays until it is disarmed',
    'Run `etcd-ops recover space`.',
  ],
  'restore-requested': ['info', 'A restore was requested'],
  'partial-restore-removed': ['info', 'Removed the partial restore of a job that has ended'],
  'partial-restore-left': [
    'warn',
    'Could not remove a partial restore',
    'The removal is retried. If it keeps failing, remove the directory that the field `path` names yourself.',
  ],
  'expired-restore-removed': ['info', 'Removed an expired restore'],
  'expired-restore-left': [
    'warn',
    'Could not remove an expired restore',
    'Remove the directory that the field `path` names yourself.',
  ],
  'pin-created': ['info', 'A restore point was pinned'],
  'pin-released': ['info', 'A pin was released'],
  undeleted: ['info', 'Deleted keys were written back'],
  'rolled-back': ['info', 'Keys were rolled back'],
  'change-requested': ['info', 'A change of a running cluster was requested'],
  'request-failed': ['warn', 'A request failed', 'A request to the NATS API was answered with an internal error.'],
} as const satisfies LogEvents;
