import { concurrencySetting, integerSetting, listSetting } from '@etcd-ops/service-kit';
import { composeCall } from '@etcd-ops/texts';
import { z } from 'zod';

/** Settings with the same description share a line in docs/SETTINGS.md. */
const AT_A_TIME =
  'Restores, verifications (each may rebuild a chain in scratch space) and merges at the same time; default: see docs/operations/scheduling.md.';

/** The restorer's own settings. */
export const restorerSettings = z.object({
  restoreRoots: listSetting().describe(
    'Restores requested over NATS write only below these directories; without any, they are refused.',
  ),
  restoreExpiryHours: z.coerce
    .number()
    .min(0)
    .max(100_000)
    .default(0)
    .describe(
      'Restores that are made with this setting are removed after this time, unless an etcd has used them; 0 removes none.',
    ),
  restoreShell: z
    .string()
    .max(400)
    .optional()
    .describe(
      'Printed before the advised commands that need the restored files, such as `docker compose exec -T restorer`. Under Compose, it follows from `ETCD_OPS_COMMAND_PREFIX`.',
    ),
  restoreHostsWithoutSsh: listSetting().describe(
    'Hosts of members that SSH cannot reach, such as containers. The reply to a restore of their cluster has no `summary.steps`.',
  ),
  identityFile: listSetting().describe(
    'Key files for encrypted backups, read anew for each task. Without them, encrypted backups are listed but not opened.',
  ),
  identityCommand: z
    .string()
    .min(1)
    .max(4096)
    .optional()
    .describe(
      'A program with arguments that prints such keys. It runs without a shell when a key is first needed, and again only after a failure.',
    ),
  restoreConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  restoreAttemptsMax: integerSetting({ min: 1, max: 100, default: 3 }).describe(
    'Attempts before a restore is given up.',
  ),
  restorePool: z
    .string()
    .min(1)
    .max(200)
    .default('any')
    .describe('Which requests this process accepts: `any` for those without a pool, else those that name this pool.'),
  verifyConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  mergeConcurrencyMax: concurrencySetting(64).describe(AT_A_TIME),
  taskAckWaitMs: integerSetting({ min: 1_000, max: 600_000, default: 30_000 }).describe(
    'Time without a heartbeat after which a task goes to another restorer.',
  ),
  readConcurrencyMax: concurrencySetting(64, { min: 0 }).describe(
    'Moments opened at the same time for `get`, `history`, `diff` and `usage` over NATS; 0 refuses these requests; default: up to 8, of which 3 are above 16 MiB.',
  ),
  readCacheBytesMax: integerSetting({ min: 0, max: Number.MAX_SAFE_INTEGER, default: 4_000_000_000 }).describe(
    'Size of the opened moments that are kept in the scratch directory for later reads, readable by this user alone.',
  ),
  undeleteAuthDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'Credentials with which `undelete` and `rollback` over NATS and the console read and change running clusters; without it, such requests are refused. docs/operations/undelete.md says who can use them.',
    ),
  proofEtcd: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe(
      'The etcd that proofs start on a restore, as `verify --boot` does; default: the installed one, if any. `none` starts none.',
    ),
  proofCommand: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe('Your own check of that etcd, as with `verify --then`. It has 30 minutes, and its output is discarded.'),
  scratchDir: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe('Where chains are rebuilt and deltas merged; default: the spool directory. Emptied after each task.'),
});

export type RestorerSettings = z.output<typeof restorerSettings>;

/** Returns the words that lead a user's command to the files of this restorer, or an empty string if it needs none. */
export function restorerShell({ restoreShell }: Pick<RestorerSettings, 'restoreShell'>): string {
  const compose = composeCall();
  return restoreShell ?? (compose === undefined ? '' : `${compose} exec -T restorer`);
}
