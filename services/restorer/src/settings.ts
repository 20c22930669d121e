import { concurrencySetting, integerSetting, listSetting } from '@etcd-ops/service-kit';
import { composeCall } from '@etcd-ops/texts';
import { z } from 'zod';

/** The shared description of the concurrency settings. Settings with the same description share a line in docs/SETTINGS.md. */
const AT_A_TIME =
  'Maximum number of restores, of verifications and of merges that run at the same time. Each verification may need temporary disk space for a test restore. For the defaults, see docs/operations/scheduling.md.';

/** The restorer's own settings. */
export const restorerSettings = z.object({
  restoreRoots: listSetting().describe(
    'The restore roots. A restore that is requested over NATS may write only below these directories. If none is set, such requests are refused.',
  ),
  restoreExpiryHours: z.coerce
    .number()
    .min(0)
    .max(100_000)
    .default(0)
    .describe(
      'Restored files are deleted after this many hours, unless an etcd has been started on them. The setting applies only to restores that were made while it was set. With 0, nothing is deleted.',
    ),
  restoreShell: z
    .string()
    .max(400)
    .optional()
    .describe(
      'The prefix for suggested commands that need access to the restored files, such as `docker compose exec -T restorer`. Under Compose, it is derived from `ETCD_OPS_COMMAND_PREFIX`.',
    ),
  restoreHostsWithoutSsh: listSetting().describe(
    'Hosts of etcd members that cannot be reached with SSH, such as containers. The reply to a restore of their cluster has no `summary.steps`.',
  ),
  identityFile: listSetting().describe(
    'Key files for decrypting backups. They are read again for each task. Without them, encrypted backups can be listed but not read.',
  ),
  identityCommand: z
    .string()
    .min(1)
    .max(4096)
    .optional()
    .describe(
      'A program, with its arguments, that prints decryption keys. It runs without a shell when a key is first needed, and runs again only after a failure.',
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
      'The pool (a named queue of restores) from which this restorer takes requests. With `any`, the restorer runs the requests that specify no pool.',
    ),
  verifyConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  mergeConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  taskAckWaitMs: integerSetting({ min: 1_000, max: 600_000, default: 30_000 }).describe(
    'Time without a heartbeat after which a task is reassigned to another restorer.',
  ),
  readConcurrencyMax: concurrencySetting(64, { min: 0 }).describe(
    'Maximum number of points in time that are opened at the same time for `get`, `history`, `diff` and `usage` over NATS. With 0, these requests are refused. The default is 8, of which at most 3 may be larger than 16 MiB.',
  ),
  readCacheBytesMax: integerSetting({ min: 0, max: Number.MAX_SAFE_INTEGER, default: 4_000_000_000 }).describe(
    "Maximum size of the cache of opened points in time. The cache is in the temporary directory, and only the restorer's user can read it.",
  ),
  undeleteAuthDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The directory with the etcd credentials for reading and changing running clusters. They are used by the console, and by `undelete` and `rollback` over NATS. If it is not set, such requests are refused. docs/operations/undelete.md explains who can use the credentials.',
    ),
  proofEtcd: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The etcd binary that is started on each test restore, as with `verify --boot`. The default is the installed etcd, if there is one. With `none`, no etcd is started.',
    ),
  proofCommand: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'Your own command that checks the etcd of a test restore, as with `verify --then`. Its timeout is 30 minutes, and its output is discarded.',
    ),
  scratchDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The temporary directory for test restores and for merging deltas. The default is the spool directory. It is emptied after each task.',
    ),
});

export type RestorerSettings = z.output<typeof restorerSettings>;

/** Returns the prefix that gives a user's command access to this restorer's files, or an empty string if no prefix is needed. */
export function restorerShell({ restoreShell }: Pick<RestorerSettings, 'restoreShell'>): string {
  const compose = composeCall();
  return restoreShell ?? (compose === undefined ? '' : `${compose} exec -T restorer`);
}
