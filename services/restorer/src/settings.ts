import { concurrencySetting, integerSetting, listSetting } from '@etcd-ops/service-kit';
import { composeCall } from '@etcd-ops/texts';
import { z } from 'zod';

/** The shared description of the concurrency settings. Settings with the same description share a line in docs/SETTINGS.md. */
const AT_A_TIME =
  'Maximum number of tasks that run at the same time. The limit applies separately to restores, verifications and merges. Each verification may need temporary disk space for a test restore. For the defaults, see docs/operations/scheduling.md.';

/** The restorer's own settings. */
export const restorerSettings = z.object({
  restoreRoots: listSetting().describe(
    'The directories below which a restore that is requested over NATS may write (the restore roots). If no directory is set, such requests are refused.',
  ),
  restoreExpiryHours: z.coerce
    .number()
    .min(0)
    .max(100_000)
    .default(0)
    .describe(
      'Restored files are deleted after this many hours, unless an etcd has been started on them. Files that were restored while this setting was off are never deleted. If the value is 0, nothing is deleted.',
    ),
  restoreShell: z
    .string()
    .max(400)
    .optional()
    .describe(
      'Some replies suggest commands that need access to the restored files. This text is put in front of those commands, for example `docker compose exec -T restorer`. Under Compose, the default is derived from `ETCD_OPS_COMMAND_PREFIX`.',
    ),
  restoreHostsWithoutSsh: listSetting().describe(
    'The etcd hosts that cannot be reached with SSH, such as containers. If a cluster has a member on one of these hosts, the reply to a restore request omits `summary.steps`.',
  ),
  identityFile: listSetting().describe(
    'Key files for decrypting backups. The files are read again for each task. Without key files, encrypted backups can be listed but not read.',
  ),
  identityCommand: z
    .string()
    .min(1)
    .max(4096)
    .optional()
    .describe(
      'A program, with its arguments, that prints decryption keys. The program is run directly, without a shell, the first time that a key is needed. It is run again only after a failure.',
    ),
  restoreConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  restoreAttemptsMax: integerSetting({ min: 1, max: 100, default: 3 }).describe(
    'Maximum number of attempts for a restore.',
  ),
  restorePool: z
    .string()
    .min(1)
    .max(200)
    .default('any')
    .describe(
      'The pool (a named queue of restores) from which this restorer takes requests. If the value is `any`, this restorer runs the requests that do not name a pool.',
    ),
  verifyConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  mergeConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  taskAckWaitMs: integerSetting({ min: 1_000, max: 600_000, default: 30_000 }).describe(
    'If a restorer sends no heartbeat for this long, its task is reassigned to another restorer.',
  ),
  readConcurrencyMax: concurrencySetting(64, { min: 0 }).describe(
    'To answer `get`, `history`, `diff` and `usage` over NATS, the restorer opens the backup of a point in time. This setting limits how many backups are opened at once. If the value is 0, these requests are refused. By default, 8 backups can be opened at once, and at most 3 of them may be larger than 16 MiB.',
  ),
  readCacheBytesMax: integerSetting({ min: 0, max: Number.MAX_SAFE_INTEGER, default: 4_000_000_000 }).describe(
    "Maximum size of the cache of backups that were opened for reading. The cache is in the temporary directory, and only the restorer's user can read it.",
  ),
  undeleteAuthDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The directory with the etcd credentials for reading and changing running clusters. The credentials are used for the console, and for `undelete` and `rollback` over NATS. If no directory is set, the restorer refuses these requests. docs/operations/undelete.md explains who can use the credentials.',
    ),
  proofEtcd: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The etcd binary that is started on the restored data of each test restore, as with `verify --boot`. The default is the installed etcd, if there is one. With `none`, no etcd is started.',
    ),
  proofCommand: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'A command of your own that checks the restored etcd during a test restore, as with `verify --then`. The command times out after 30 minutes, and its output is discarded.',
    ),
  scratchDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The temporary directory for test restores and for merging deltas. The default is the spool directory, where snapshots are kept until they are uploaded. The temporary files are deleted after each task.',
    ),
});

export type RestorerSettings = z.output<typeof restorerSettings>;

/** Returns the prefix that gives a user's command access to this restorer's files, or an empty string if no prefix is needed. */
export function restorerShell({ restoreShell }: Pick<RestorerSettings, 'restoreShell'>): string {
  const compose = composeCall();
  return restoreShell ?? (compose === undefined ? '' : `${compose} exec -T restorer`);
}
