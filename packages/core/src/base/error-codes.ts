import { DAMAGE_ERROR_CODES } from './damage-error-codes.ts';
import type { ErrorCodeFacts } from './error-code-facts.ts';
import { ETCD_ERROR_CODES } from './etcd-error-codes.ts';
import { renderOn, type Surface } from './remedy/remedy.ts';
import { STORE_ERROR_CODES } from './store-error-codes.ts';

/**
 * All error codes, each with its general cause and remedy. The exit codes are: 1 unexpected error, 2 usage, 3 nothing to do, 4 damaged
 * data, 5 not restorable, 6 no backup, 7 target occupied, 8 etcd, 9 store, 10 NATS, 11 verification failed, 12 environment, 13 no
 * decryption key.
 */
export const ERROR_CODES = {
  USAGE: {
    exit: 2,
    cause: 'The command line or configuration is wrong.',
    remedy: 'Correct the option that the message names; --help-all lists all options.',
    retriable: false,
  },
  CONFIG_INVALID: {
    exit: 2,
    cause: 'A configuration value is missing, unknown or out of range.',
    remedy: 'Correct the setting that the message names.',
    retriable: false,
  },
  NOTHING_TO_DO: { exit: 3, cause: 'There was nothing to do.', remedy: 'No action is needed.', retriable: false },

  ...DAMAGE_ERROR_CODES,

  REVISION_NOT_RESTORABLE: {
    exit: 5,
    cause: 'No backup chain (a full snapshot and its incremental backups) covers the requested revision.',
    remedy: (say) =>
      `\`list\` shows the restorable ranges. A restore of the cluster usually starts a new backup history, called a timeline. For a revision from an earlier timeline, select that timeline with ${say.option('timeline')}.`,
    retriable: false,
  },
  TIME_NOT_RESTORABLE: {
    exit: 5,
    cause: 'The backups have no restorable state for the requested point in time.',
    remedy: '`etcd-ops list` shows the restorable times.',
    retriable: false,
  },
  TIME_UNCERTAIN: {
    exit: 5,
    cause: 'The backups do not show which revision etcd had at the requested time.',
    remedy: (say) =>
      `Select a revision with ${say.option('revision')}, or accept the last known state before that time with ${say.option('allow-older')}; nothing was changed.`,
    retriable: false,
  },
  NEWEST_NOT_RESTORABLE: {
    exit: 5,
    cause:
      'Newer backups exist but cannot be restored, because earlier backup files that they depend on are missing or damaged.',
    remedy: (say) =>
      `Recover the missing or damaged objects, or accept an older state with ${say.option('revision')} or ${say.option('allow-older')}.`,
    retriable: false,
  },
  LOSS_OPEN: {
    exit: 5,
    cause:
      'etcd lost its data in a restart. The newest backup was taken after that restart, so it does not contain the lost data.',
    remedy: (say) =>
      `The backups from before and after the data loss are separate histories (timelines). Choose one with ${say.option('timeline')}. If the loss was intended, run \`unpin\` to acknowledge it.`,
    retriable: false,
  },
  NO_BACKUP: {
    exit: 6,
    cause: 'The repository contains no complete full snapshot.',
    remedy: 'Check the bucket and the cluster name. If no backup was ever taken, start `etcd-ops snapshot`.',
    retriable: false,
  },
  HOST_FILES_MISSING: {
    exit: 6,
    cause: 'The backups have no files of the selected host, such as its certificates, from before this point in time.',
    remedy: (say) =>
      `Back up the files with \`snapshot --with-files\`; ${say.command('list')} shows which host files are in the backups.`,
    retriable: false,
  },
  BACKUP_STALE: {
    exit: 6,
    cause: 'The newest backup, or the newest verification of a backup, is older than the allowed maximum age.',
    remedy: (say) => `Check ${say.command('status')}, and start \`etcd-ops snapshot\` if it is not running.`,
    retriable: false,
  },
  TARGET_OCCUPIED: {
    exit: 7,
    cause: 'The target directory already contains data.',
    remedy: 'Choose another directory, or move the old one away; etcd-ops never overwrites data.',
    retriable: false,
  },
  TARGET_REFUSED: {
    exit: 7,
    cause:
      'The restorer service refuses to write to the target directory, because it is outside the allowed directories (restore roots).',
    remedy:
      'Choose a directory inside one of the directories in which the restorer service may write (its restore roots).',
    retriable: false,
  },
  MIRROR_RANGE_OCCUPIED: {
    exit: 7,
    cause:
      'The key range that this mirror would write in the target cluster contains other data, or belongs to another mirror.',
    remedy:
      'Mirror to a separate prefix with --to-prefix, or use --replace to make this key range an exact copy of the source. --replace deletes the keys that the source cluster does not have.',
    retriable: false,
  },
  MIRROR_ONTO_SOURCE: {
    exit: 7,
    cause: 'Mirroring a cluster onto itself would delete newer writes, or copy its own copies again and again.',
    remedy:
      'Check --to-endpoints. If the target really is another cluster, such as one restored from these backups, start the mirror with --other-cluster.',
    retriable: false,
  },
  MIRROR_RANGE_CHANGED: {
    exit: 7,
    cause:
      'Another client wrote to the mirrored key range. The mirror stopped, to avoid overwriting the data of that client.',
    remedy:
      'Stop the client that writes to the mirrored keys. Then run the mirror with --replace, which makes those keys an exact copy of the source again. With --foreign-writes overwrite, the mirror automatically overwrites whatever other clients write.',
    retriable: false,
  },
  MIRROR_PROMOTED: {
    exit: 7,
    cause:
      'The target cluster was promoted from a mirror to an independent cluster, so the mirror no longer writes to it.',
    remedy:
      'No action is needed. To mirror again, run `etcd-ops mirror resume --replace`. That discards everything written to the target cluster since the promotion.',
    retriable: false,
  },
  MEMBER_ALONE: {
    exit: 7,
    cause:
      'Restoring only one member would give it different data from the other members. The restored member would miss entries that the others have committed, or start from a different state.',
    remedy: 'Replace the member in the running cluster, or restore all members to the same revision.',
    retriable: false,
  },
  DATA_DIR_FOREIGN: {
    exit: 7,
    cause: 'The data directory does not contain the data of the cluster that the backups belong to.',
    remedy: 'Check --data-dir, --bucket and --cluster-name; nothing was changed.',
    retriable: false,
  },
  DATA_DIR_IN_USE: {
    exit: 7,
    cause: 'An etcd or another restore is using the data directory.',
    remedy: 'Stop the etcd that uses the directory first; nothing was changed.',
    retriable: true,
  },
  DATA_DIR_BROKEN: {
    exit: 4,
    cause: 'etcd would not start from the data directory, or would start with some of its data missing.',
    remedy: 'Restore the directory with `etcd-ops ensure --yes`, which moves the old data aside first.',
    retriable: false,
  },

  ...ETCD_ERROR_CODES,
  ...STORE_ERROR_CODES,
  LIMIT_EXCEEDED: {
    exit: 9,
    cause: 'An input exceeds a size limit that protects against running out of memory.',
    remedy: 'If the size is correct, increase the limit that the message names.',
    retriable: false,
  },
  PLANS_BUSY: {
    exit: 9,
    cause:
      'There is not enough memory for this request, because other requests are using all the memory that the service has for plans and deletions.',
    remedy: 'Repeat the request in a minute, or select fewer keys.',
    retriable: true,
  },

  CRITICAL_PROBLEM: {
    exit: 8,
    cause: 'The backups are not current or cannot be restored, etcd does not work, or data has been lost.',
    remedy: 'Follow the advice for the first problem that the command has printed.',
    retriable: false,
  },
  DELETION_ALARM: {
    exit: 8,
    cause:
      'A deletion of keys raised an alarm that is not acknowledged yet. The state before the deletion is still pinned (protected from automatic cleanup).',
    remedy:
      'If the deletion was an accident, undo it with `etcd-ops undelete --deletion`; then run `etcd-ops unpin`, so that the earlier state is no longer protected from cleanup.',
    retriable: false,
  },
  NOTIFICATION_REFUSED: {
    exit: 12,
    cause: 'A notification receiver, such as a webhook, did not accept the notification.',
    remedy: "Check the receiver's address, format and secret.",
    retriable: false,
  },
  KEYS_LOST: {
    exit: 8,
    cause:
      'Most keys of the cluster disappeared at once, or the configured etcd endpoints now belong to another cluster.',
    remedy:
      'If this change was not intended, restore the earlier state. The earlier state is pinned, which protects it from deletion. If the change was intended, release the pin with `etcd-ops unpin`.',
    retriable: false,
  },
  BACKUP_OF_OTHERS: {
    exit: 7,
    cause: 'The newest backups belong to another cluster.',
    remedy: (say) =>
      `Select this cluster's backup history (timeline) with ${say.option('timeline')}, or accept the other cluster's backups with --allow-other-cluster; nothing was changed.`,
    retriable: false,
  },
  REPOSITORY_IN_USE: {
    exit: 9,
    cause: 'Another daemon is already writing backups under the same cluster name.',
    remedy:
      'If the two daemons back up different clusters, give this cluster its own repository with --cluster-name. If they back up the same cluster, try again after the other daemon has uploaded its next incremental backup.',
    // A retry may succeed, because the competing daemon may have stopped by then.
    retriable: true,
  },
  REPOSITORY_GONE: {
    exit: 9,
    cause:
      'The directory of a local store has lost all its backups, for example because its disk is no longer mounted.',
    remedy:
      'Mount the disk again; until then, new changes are queued and are not uploaded. If the backups are permanently lost, start over by running `etcd-ops snapshot --once` with the flags of the daemon, or in a fleet with the NATS request `etcdops.snapshot`. If there is an off-site copy, copy it back before you start over: docs/operations/copies.md#when-the-first-store-is-lost.',
    retriable: true,
  },

  CLUSTER_SPEC_CHANGED: {
    exit: 10,
    cause: 'The configuration of the cluster was changed by another user or process after this command had read it.',
    remedy: 'Review the configuration with `etcd-ops cluster show`, and edit it again.',
    retriable: false,
  },
  REQUEST_EXPIRED: {
    exit: 10,
    cause: 'No service started the request before its deadline.',
    remedy:
      'Start a restorer service whose ETCD_OPS_RESTORE_POOL is the pool that the request names, then repeat the request.',
    retriable: false,
  },
  BUS_UNREACHABLE: {
    exit: 10,
    cause: 'NATS could not be reached.',
    remedy: 'Check the URL, the credentials and whether nats-server is running.',
    retriable: true,
  },
  BUS_FENCED: {
    exit: 10,
    cause: 'Another process wrote to the NATS stream that holds the captured changes of this cluster.',
    remedy:
      'If this happens again, check that only one daemon or watcher service is configured to capture this cluster.',
    retriable: true,
  },
  BUS_MESSAGE_INVALID: {
    exit: 10,
    cause: 'A NATS message does not match its schema.',
    remedy: 'Check that all services run compatible versions.',
    retriable: false,
  },
  BUS_VERSION_UNKNOWN: {
    exit: 10,
    cause: 'A newer version of etcd-ops wrote this message or record in NATS.',
    remedy:
      'Upgrade this service or command to the newer version. Until you upgrade, it skips the messages and records that it cannot read, and processes the rest.',
    // A retry may succeed, because a service of a newer version may process the message by then.
    retriable: true,
  },
  BUS_FAILED: {
    exit: 10,
    cause: 'NATS JetStream rejected the request or failed.',
    remedy: 'See the error message from the NATS server.',
    retriable: true,
  },
  NATS_SECRETS_FAILED: {
    exit: 10,
    cause: 'The Kubernetes API server could not be reached, or denied access to the Secret of a NATS user.',
    remedy: 'Check that the namespace exists, and that this user may get, create and patch the Secret.',
    retriable: true,
  },

  PROOF_FAILED: {
    exit: 11,
    cause: 'Two copies of data that must be identical were found to differ, or a test restore did not pass.',
    remedy: 'Do not rely on the backup that the message names. Take a new full snapshot, and check the cluster.',
    retriable: false,
  },

  IDENTITY_MISSING: {
    exit: 13,
    cause: 'A backup is encrypted, and none of the available private keys (identities) can decrypt it.',
    remedy: (say) =>
      `Specify a private key (identity) for this backup. It must match one of the public keys that were used to encrypt the backup. Use ${say.option('identity-file')}, or ETCD_OPS_IDENTITY_FILE for services.`,
    retriable: false,
  },
  RECIPIENTS_UNKNOWN: {
    exit: 13,
    cause: 'No public key is given, and the public keys of the repository cannot be determined.',
    remedy:
      'Give the public keys with --encryption-recipients, or with `encryption` in a fleet. For unencrypted backups, use --no-encrypt, or `encrypt: false` in a fleet.',
    retriable: true,
  },
  IDENTITY_COMMAND_FAILED: {
    exit: 13,
    cause: 'The program of --identity-command failed, so the key for encrypted backups is not available.',
    remedy:
      'Run the --identity-command program by hand, as the user that runs etcd-ops. Check that the program is logged in to its key service, may read the key, and can reach the network.',
    retriable: true,
  },

  BINARY_MISSING: {
    exit: 12,
    cause: 'A required program was not found.',
    remedy: 'Install the program, or add its directory to PATH.',
    retriable: false,
  },
  HOST_UNREACHABLE: {
    exit: 8,
    cause: 'A host did not respond to ssh, or the connection was lost.',
    remedy: 'Check that you can log in to the host that the message names with `ssh`, and run the same command again.',
    retriable: false,
  },
  HOST_FAILED: {
    exit: 12,
    cause: 'A prerequisite is missing on a host, or a step failed there.',
    remedy: 'Fix the problem on the host that the message names, and run the same command again.',
    retriable: false,
  },
  HOST_UNSUPPORTED: {
    exit: 12,
    cause: 'This etcd cannot be recovered over ssh, because it runs neither as a static pod nor as a systemd unit.',
    remedy: 'Follow docs/operations/distributions.md; nothing was changed.',
    retriable: false,
  },
  RECOVERY_RUNNING: {
    exit: 7,
    cause: 'Another recovery of these hosts has not finished.',
    remedy:
      'Wait for the other recovery to finish. If the other recovery was interrupted, its lock on the hosts expires within two minutes.',
    retriable: false,
  },
  SECRET_UNREADABLE: {
    exit: 12,
    cause: 'A Kubernetes Secret that a cluster refers to cannot be read.',
    remedy: 'Run `kubectl describe` on the EtcdBackup and its EtcdStore to see which Secret is missing.',
    retriable: true,
  },
  STATE_DIR_LOCKED: {
    exit: 12,
    cause: 'Another daemon uses this state directory.',
    remedy:
      'If the two daemons back up different clusters, give this daemon its own --cluster-name. If you changed only --state-dir, the backups of both clusters would still go to one repository. If both daemons back up the same cluster, one daemon is enough.',
    retriable: false,
  },
  FENCE_UNREADABLE: {
    exit: 12,
    cause:
      'The fence file in the state directory cannot be read, so it is unknown whether this host may write to the repository.',
    remedy:
      'Check the permissions of the file and its directory, the disk, and the limit on open files. The changes that were captured are kept.',
    retriable: true,
  },
  BACKUP_RUNNING: {
    exit: 12,
    cause: 'Another `snapshot --once` is backing up this cluster.',
    remedy: 'Wait for the other command to finish. It takes a current full snapshot, so a second one is not needed.',
    retriable: true,
  },
  DISK_FAILED: {
    exit: 12,
    cause: 'An operation on the local disk failed.',
    remedy: 'Check the free disk space, the permissions and the health of the disk.',
    retriable: false,
  },
  HOST_FILES_REFUSED: {
    exit: 12,
    cause: 'A file given with --with-files is missing, unreadable, too large or not a regular file.',
    remedy: 'Correct --with-files, or leave the file out with --files-exclude. The backups of etcd continue.',
    retriable: false,
  },
  SPOOL_FULL: {
    exit: 12,
    cause:
      'The temporary directory for uploads (the spool) has no space for a snapshot that is waiting to be uploaded.',
    remedy:
      'Free up space on the disk of the spool directory, or set ETCD_OPS_SPOOL_DIR to a directory on a larger disk.',
    retriable: true,
  },
  MEMORY_FULL: {
    exit: 12,
    cause: "The operation would exceed the memory limit of a service's container.",
    remedy: "Increase the container's memory limit.",
    retriable: false,
  },
  SPOOL_DAMAGED: {
    exit: 12,
    cause: 'A snapshot changed on the local disk before it was uploaded.',
    remedy: 'Nothing was uploaded. Check the disk and the memory of this machine.',
    retriable: true,
  },
  STOP_TIMED_OUT: {
    exit: 1,
    cause: 'The shutdown timed out while a service was still waiting, most likely for the store, NATS or etcd.',
    remedy: (say) =>
      `Start the process again; the stored backups are not affected. ${say.command('check')} tests whether etcd and the backup store can be reached.`,
    retriable: false,
  },
  CANCELLED: {
    exit: 130,
    cause: 'The operation was cancelled.',
    remedy: 'If that was not intended, start the operation again.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;

export type ErrorCode = keyof typeof ERROR_CODES;

/** Returns the general English remedy of an error code, for errors that have no remedy of their own. */
export function generalRemedy(code: ErrorCode, say?: Surface): string {
  return renderOn<string>(ERROR_CODES[code].remedy, say);
}
