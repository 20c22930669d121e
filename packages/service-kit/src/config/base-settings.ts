import { join } from 'node:path';
import { z } from 'zod';
import { systemFolderFor } from '@etcd-ops/core';
import { METRICS_COMPAT } from '../metrics-compat.ts';
import { integerSetting, quantitySetting } from './settings.ts';

export const LOG_LEVELS = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** Settings with the same description share a line in docs/SETTINGS.md. */
const SIGN_IN =
  'How to sign in to NATS: a file with the token, a user and a file with the password, a credentials file (`.creds`), or a file with the nkey seed.';
const SIGN_IN_OPS = 'The same for the OPS account.';
const POD_LIMITS =
  "In a pod: the `sizeLimit` of the spool's volume, and the container's limit of `ephemeral-storage`, such as 64Gi. With either, work beyond these or the memory limit is refused.";
const CERTIFICATES = 'PEM files for NATS: CA of the servers, client certificate, and its key.';

/** Environment settings common to all services. Secrets come from files only, so that no environment dump shows them. */
export const baseSettings = z.object({
  natsUrl: z
    .string()
    .default('nats://127.0.0.1:4222')
    .describe('Address of NATS; several addresses are separated by commas.'),
  natsTokenFile: z.string().optional().describe(SIGN_IN),
  natsUser: z.string().optional().describe(SIGN_IN),
  natsPasswordFile: z.string().optional().describe(SIGN_IN),
  natsCredsFile: z.string().optional().describe(SIGN_IN),
  natsNkeyFile: z.string().optional().describe(SIGN_IN),
  natsCaFile: z.string().optional().describe(CERTIFICATES),
  natsCertFile: z.string().optional().describe(CERTIFICATES),
  natsKeyFile: z.string().optional().describe(CERTIFICATES),
  natsOpsUrl: z
    .string()
    .optional()
    .describe(
      'Address of NATS for the OPS account, in which people send requests. Without settings of its own, both accounts are the same.',
    ),
  natsOpsTokenFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsUser: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsPasswordFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsCredsFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsNkeyFile: z.string().optional().describe(SIGN_IN_OPS),
  httpPort: integerSetting({ min: 0, max: 65_535, default: 0 }).describe(
    'Port of `/livez`, `/readyz` and `/metrics`; 0 takes any free port, which the log names.',
  ),
  httpHost: z.string().default('0.0.0.0').describe('Address on which they are served.'),
  metricsCompat: z
    .enum(METRICS_COMPAT)
    .default('off')
    .describe("Serves the metrics of the Go etcd-ops, or of gardener's etcd-backup-restore, beside our own."),
  logLevel: z.enum(LOG_LEVELS).default('info').describe('Lowest level that is logged.'),
  logFormat: z.enum(['json', 'pretty']).default('json').describe('`pretty` is for terminals.'),
  drainTimeoutMs: integerSetting({ min: 0, max: 3_600_000, default: 25_000 }).describe(
    'Time for work in progress after the first SIGTERM or SIGINT.',
  ),
  stateDir: z
    .string()
    .default(join(systemFolderFor('small files'), 'etcd-ops', 'state'))
    .describe('Data that must survive the process.'),
  spoolDir: z
    .string()
    .default(join(systemFolderFor('databases'), 'etcd-ops', 'spool'))
    .describe('Temporary files of transfers.'),
  spoolSizeLimit: quantitySetting().describe(POD_LIMITS),
  ephemeralStorageLimit: quantitySetting().describe(POD_LIMITS),
  secretsDir: z
    .string()
    .optional()
    .describe(
      'Where the Secrets of Kubernetes that clusters refer to are kept as files; it should be in memory. Without it, none is read.',
    ),
  secretsRefreshMs: integerSetting({ min: 100, max: 3_600_000, default: 10_000 }).describe(
    'Pause before those Secrets are read again, at most ten a second.',
  ),
});

export type BaseSettings = z.output<typeof baseSettings>;
