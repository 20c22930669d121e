import { DAMAGE_ERROR_CODES } from './damage-error-codes.ts';
import type { ErrorCodeFacts } from './error-code-facts.ts';
import { ETCD_ERROR_CODES } from './etcd-error-codes.ts';
import { renderOn, type Surface } from './remedy/remedy.ts';
import { STORE_ERROR_CODES } from './store-error-codes.ts';

/**
 * Registry of failures: each code with its cause and remedy. Exit codes: 1 unexpected, 2 usage, 3 nothing to do, 4 damaged data, 5 not
 * restorable, 6 no backup, 7 target occupied, 8 etcd, 9 store, 10 bus, 11 proof failed, 12 environment, 13 no key.
 */
export const ERROR_CODES = {
  USAGE: {
    exit: 2,
    cause: 'The command line or configuration is wrong.',
    remedy: 'Correct the option named; --help-all lists them all.',
    retriable: false,
  },
  CONFIG_INVALID: {
    exit: 2,
    cause: 'A configuration value is missing, unknown or out of range.',
    remedy: 'Correct the setting named.',
    retriable: false,
  },
  NOTHING_TO_DO: { exit: 3, cause: 'There was nothing to do.', remedy: 'No action is needed.', retriable: false },

  ...DAMAGE_ERROR_CODES,

  REVISION_NOT_RESTORABLE: {
    exit: 5,
    cause: 'No chain of snapshots covers that revision.',
    remedy: (say) =>
      `\`list\` shows the restorable ranges. Revisions from before a restore belong to an earlier timeline: name it with ${say.option('timeline')}.`,
    retriable: false,
  },
  TIME_NOT_RESTORABLE: {
    exit: 5,
    cause: 'The backups have no restorable state for that point in time.',
    remedy: '`list` shows the restorable times.',
    retriable: false,
  },
  NEWEST_NOT_RESTORABLE: {
    exit: 5,
    cause: 'More was captured than can be restored: objects in between are missing or damaged.',
    remedy: (say) =>
      `Bring them back, or accept an older state: ${say.option('revision')}, or ${say.option('allow-older')}.`,
    retriable: false,
  },
  LOSS_OPEN: {
    exit: 5,
    cause: 'etcd came back without its data and was backed up, so the newest backup lacks that data.',
    remedy: (say) =>
      `Choose the state before or after the loss with ${say.option('timeline')}. If the loss was intended, \`unpin\` closes it.`,
    retriable: false,
  },
  NO_BACKUP: {
    exit: 6,
    cause: 'The repository holds no complete full snapshot.',
    remedy: 'Check the bucket and the cluster name; start `etcd-ops snapshot` if it never ran.',
    retriable: false,
  },
  HOST_FILES_MISSING: {
    exit: 6,
    cause: 'No full before this moment has files of that host beside it.',
    remedy: (say) => `Back them up with \`snapshot --with-files\`; ${say.command('list')} shows what there is.`,
    retriable: false,
  },
  BACKUP_STALE: {
    exit: 6,
    cause: 'The newest backup, or the newest proof of one, is older than allowed.',
    remedy: (say) => `Look at ${say.command('status')}; start \`etcd-ops snapshot\` if it does not run.`,
    retriable: false,
  },
  TARGET_OCCUPIED: {
    exit: 7,
    cause: 'The target directory already holds data.',
    remedy: 'Choose another directory, or move the old one away; etcd-ops never overwrites data.',
    retriable: false,
  },
  TARGET_REFUSED: {
    exit: 7,
    cause: 'The target directory is not below a root that this restorer may write to.',
    remedy: 'Ask for a directory below a configured restore root.',
    retriable: false,
  },
  MIRROR_RANGE_OCCUPIED: {
    exit: 7,
    cause: 'Other data, or another mirror, has the keys at the target that this mirror would write.',
    remedy:
      'Mirror below a prefix of its own with --to-prefix, or make the range equal to the source with --replace: that deletes keys which the source does not have.',
    retriable: false,
  },
  MIRROR_ONTO_SOURCE: {
    exit: 7,
    cause: 'A mirror onto its own source deletes what the source wrote since, or copies its own copies.',
    remedy:
      'Check --to-endpoints. If the target is another cluster, such as one restored from these backups, begin the mirror with --other-cluster.',
    retriable: false,
  },
  MIRROR_RANGE_CHANGED: {
    exit: 7,
    cause: 'The mirror found a write that is not its own, and stopped so that nothing of it is lost.',
    remedy:
      'Stop that client, then run the mirror with --replace: it makes the range equal to the source again. --foreign-writes overwrite does so by itself.',
    retriable: false,
  },
  MIRROR_PROMOTED: {
    exit: 7,
    cause: 'The target was handed over to its clients; the mirror does not write to it any more.',
    remedy:
      'Nothing is needed. To mirror again, and lose what was written there since: `etcd-ops mirror resume --replace`.',
    retriable: false,
  },
  MEMBER_ALONE: {
    exit: 7,
    cause:
      'A member that is restored alone diverges from the others: it misses entries that they agreed on, or starts from another state.',
    remedy: 'Replace it in the running cluster, or restore all members to the same revision.',
    retriable: false,
  },
  DATA_DIR_FOREIGN: {
    exit: 7,
    cause: 'The directory is not the data of this cluster.',
    remedy: 'Check --data-dir, --bucket and --cluster-name; nothing was touched.',
    retriable: false,
  },
  DATA_DIR_IN_USE: {
    exit: 7,
    cause: 'An etcd or another restore is using the data directory.',
    remedy: 'Stop that etcd first; nothing was touched.',
    retriable: true,
  },
  DATA_DIR_BROKEN: {
    exit: 4,
    cause: 'etcd would not start from the data directory, or would start with less than it had.',
    remedy: 'Restore it: `etcd-ops ensure --yes` moves it aside first.',
    retriable: false,
  },

  ...ETCD_ERROR_CODES,
  ...STORE_ERROR_CODES,
  LIMIT_EXCEEDED: {
    exit: 9,
    cause: 'Something is larger than the limit that protects memory.',
    remedy: 'Raise the limit named if the size is right.',
    retriable: false,
  },
  PLANS_BUSY: {
    exit: 9,
    cause: 'Other requests to undelete keys take the memory that a service has for their plans.',
    remedy: 'Repeat the request in a minute, or select fewer keys.',
    retriable: true,
  },

  CRITICAL_PROBLEM: {
    exit: 8,
    cause: 'The cluster does not serve, data is gone, or new changes are not protected.',
    remedy: 'Follow the first problem that `check` has printed.',
    retriable: false,
  },
  DELETION_ALARM: {
    exit: 8,
    cause: 'A deletion raised an alarm, and its pin still exists.',
    remedy:
      'If it was an accident, undo it with `etcd-ops undelete --deletion`; then release the pin with `etcd-ops unpin`.',
    retriable: false,
  },
  NOTIFICATION_REFUSED: {
    exit: 12,
    cause: 'A receiver did not take the notification.',
    remedy: 'Check its address, its format and its secret.',
    retriable: false,
  },
  KEYS_LOST: {
    exit: 8,
    cause: 'Most keys disappeared at once, or the endpoints now belong to another cluster.',
    remedy: 'If that was not intended, restore the state before it; otherwise release its pin with `etcd-ops unpin`.',
    retriable: false,
  },
  BACKUP_OF_OTHERS: {
    exit: 7,
    cause: 'The newest backups belong to another cluster.',
    remedy: (say) =>
      `Name the timeline of this one with ${say.option('timeline')}, or allow it with --allow-other-cluster; nothing was touched.`,
    retriable: false,
  },
  REPOSITORY_IN_USE: {
    exit: 9,
    cause: 'Another daemon stores the backups of its cluster under this name.',
    remedy:
      'For another cluster, name a repository of its own with --cluster-name; for the same one, try again after the next delta of that daemon.',
    // The other daemon may end.
    retriable: true,
  },
  REPOSITORY_GONE: {
    exit: 9,
    cause: 'The folder of a local store has lost all its backups, as when its disk is no longer mounted.',
    remedy:
      'Mount the disk again; new changes wait until then. If the backups are lost for good, begin anew with `etcd-ops snapshot --once` and the flags of the daemon. If there is an off-site copy, first copy it back: docs/operations/copies.md#when-the-first-store-is-lost.',
    retriable: true,
  },

  CLUSTER_SPEC_CHANGED: {
    exit: 10,
    cause: 'The configuration of the cluster was changed in the meantime.',
    remedy: 'Look at it with `etcd-ops cluster show`, and edit it again.',
    retriable: false,
  },
  REQUEST_EXPIRED: {
    exit: 10,
    cause: 'No service started the request before its deadline.',
    remedy: 'Start a restorer of that pool (ETCD_OPS_RESTORE_POOL), then ask again.',
    retriable: false,
  },
  BUS_UNREACHABLE: {
    exit: 10,
    cause: 'NATS could not be reached.',
    remedy: 'Check the URL, the credentials and whether nats-server runs.',
    retriable: true,
  },
  BUS_FENCED: {
    exit: 10,
    cause: 'Another writer wrote to the event stream of this cluster.',
    remedy: 'The writer restarts by itself; if this recurs, check that only one owner is configured.',
    retriable: true,
  },
  BUS_MESSAGE_INVALID: {
    exit: 10,
    cause: 'A message does not follow its schema.',
    remedy: 'Check that all services run compatible versions.',
    retriable: false,
  },
  BUS_VERSION_UNKNOWN: {
    exit: 10,
    cause: 'A newer version of etcd-ops wrote this message or record in NATS.',
    remedy:
      'Update this service or command, too; until then it skips what it cannot read and processes everything else.',
    // A newer service may process it in the meantime.
    retriable: true,
  },
  BUS_FAILED: {
    exit: 10,
    cause: 'JetStream refused or failed.',
    remedy: 'See the message of the server.',
    retriable: true,
  },
  NATS_SECRETS_FAILED: {
    exit: 10,
    cause: 'The API server of Kubernetes could not be reached, or refused the Secret of a NATS user.',
    remedy: 'Check that the namespace exists, and that this user may get, create and patch the Secret.',
    retriable: true,
  },

  PROOF_FAILED: {
    exit: 11,
    cause: 'Two things that must be equal differ, or a test restore did not pass.',
    remedy: 'Do not rely on the object named; take a full and check the cluster.',
    retriable: false,
  },

  IDENTITY_MISSING: {
    exit: 13,
    cause: 'A backup is encrypted, and none of the available identities can decrypt it.',
    remedy: (say) =>
      `Give the identity of one of its recipients with ${say.option('identity-file')}, or ETCD_OPS_IDENTITY_FILE for services.`,
    retriable: false,
  },
  IDENTITY_COMMAND_FAILED: {
    exit: 13,
    cause: 'The program of --identity-command failed, so the key for encrypted backups is not available.',
    remedy: 'Run that program by hand as the same user: check its login, its permission for the key, and the network.',
    retriable: true,
  },

  BINARY_MISSING: {
    exit: 12,
    cause: 'A required program was not found.',
    remedy: 'Install it or put it on PATH.',
    retriable: false,
  },
  HOST_UNREACHABLE: {
    exit: 8,
    cause: 'A host did not answer ssh, or its connection broke.',
    remedy: 'Check that `ssh` logs in there, and run the same command again.',
    retriable: false,
  },
  HOST_FAILED: {
    exit: 12,
    cause: 'A host lacks something that is needed, or a step failed there.',
    remedy: 'Correct that on the host, and run the same command again.',
    retriable: false,
  },
  HOST_UNSUPPORTED: {
    exit: 12,
    cause: 'Over ssh, only an etcd that runs as a static pod or a systemd unit can be recovered.',
    remedy: 'Follow docs/operations/distributions.md; nothing was changed.',
    retriable: false,
  },
  RECOVERY_RUNNING: {
    exit: 7,
    cause: 'Another recovery of these hosts has not ended.',
    remedy: 'Wait for its end. The lock of a command that was cut off ends within two minutes.',
    retriable: false,
  },
  SECRET_UNREADABLE: {
    exit: 12,
    cause: 'A Secret of Kubernetes that a cluster refers to cannot be read.',
    remedy: '`kubectl describe` of the EtcdBackup and of its EtcdStore says which Secret is missing.',
    retriable: true,
  },
  STATE_DIR_LOCKED: {
    exit: 12,
    cause: 'Another daemon uses this state directory.',
    remedy:
      'For another cluster, give this one a --cluster-name of its own: a --state-dir alone would leave both in one repository. For the same cluster, one daemon is enough.',
    retriable: false,
  },
  BACKUP_RUNNING: {
    exit: 12,
    cause: 'Another `snapshot --once` is backing up this cluster.',
    remedy: 'Wait until it has ended; its full is as new as this one would be.',
    retriable: true,
  },
  DISK_FAILED: {
    exit: 12,
    cause: 'The local disk refused or failed.',
    remedy: 'Check free space, rights and the health of the disk.',
    retriable: false,
  },
  HOST_FILES_REFUSED: {
    exit: 12,
    cause: 'A file named with --with-files is missing, unreadable, too large or no ordinary file.',
    remedy: 'Correct --with-files, or leave the file out with --files-exclude. The backups of etcd continue.',
    retriable: false,
  },
  SPOOL_FULL: {
    exit: 12,
    cause: 'The local disk has no space for a snapshot that waits for its upload.',
    remedy: 'Free space there, or set ETCD_OPS_SPOOL_DIR to a larger disk; the daemon tries again by itself.',
    retriable: true,
  },
  MEMORY_FULL: {
    exit: 12,
    cause: "The work would exceed the memory limit of a service's container.",
    remedy: 'Raise that limit.',
    retriable: false,
  },
  SPOOL_DAMAGED: {
    exit: 12,
    cause: 'A snapshot changed on the local disk before its upload.',
    remedy: 'Nothing was stored, and the daemon tries again; check the disk and the memory of this machine.',
    retriable: true,
  },
  STOP_TIMED_OUT: {
    exit: 1,
    cause: 'A service was still waiting, most likely for the store, NATS or etcd, when the time for stopping ran out.',
    remedy: (say) =>
      `Start it again: it continues from what is stored. ${say.command('check')} tests etcd and the store.`,
    retriable: false,
  },
  CANCELLED: {
    exit: 130,
    cause: 'The operation was cancelled.',
    remedy: 'Start it again if that was not intended.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;

export type ErrorCode = keyof typeof ERROR_CODES;

/** Returns the English remedy of the failures that bring none of their own. */
export function generalRemedy(code: ErrorCode, say?: Surface): string {
  return renderOn<string>(ERROR_CODES[code].remedy, say);
}
