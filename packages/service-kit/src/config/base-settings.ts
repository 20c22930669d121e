import { join } from 'node:path';
import { z } from 'zod';
import { systemFolderFor } from '@etcd-ops/core';
import { METRICS_COMPAT } from '../metrics-compat.ts';
import { integerSetting, quantitySetting } from './settings.ts';

export const LOG_LEVELS = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** A description that several settings share. Settings with the same description get a single line in docs/SETTINGS.md. */
const SIGN_IN =
  'Credentials for NATS. Use one of these: a token file, a user name with a password file, a credentials file (`.creds`), or a file with an nkey seed.';
const SIGN_IN_OPS =
  'Credentials for the NATS account named OPS, which carries requests from users. The same kinds of credentials are accepted as for the main NATS account.';
const POD_LIMITS =
  "In a pod, the `sizeLimit` of the volume for temporary files (the spool) and the container's `ephemeral-storage` limit, such as 64Gi. If either is set, the service rejects work that would exceed these disk limits. It then also rejects work that would exceed the memory limit of its container.";
const CERTIFICATES =
  'PEM files for TLS connections to NATS: the CA of the servers, the client certificate, and its private key.';

/** The environment variables that all services share. Secrets are read only from files, so that a dump of the environment omits them. */
export const baseSettings = z.object({
  natsUrl: z
    .string()
    .default('nats://127.0.0.1:4222')
    .describe('The address of NATS. Separate several addresses with commas.'),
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
      'The address of the NATS server for the NATS account named OPS. That account carries requests from users. If none of the settings for the OPS account is given, those requests use the main NATS account.',
    ),
  natsOpsTokenFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsUser: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsPasswordFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsCredsFile: z.string().optional().describe(SIGN_IN_OPS),
  natsOpsNkeyFile: z.string().optional().describe(SIGN_IN_OPS),
  httpPort: integerSetting({ min: 0, max: 65_535, default: 0 }).describe(
    'The port that serves `/livez`, `/readyz` and `/metrics`. With 0, a free port is chosen and logged.',
  ),
  httpHost: z
    .string()
    .optional()
    .describe(
      'The address on which `/livez`, `/readyz` and `/metrics` are served. The default is 0.0.0.0 in Docker, Podman and Kubernetes, and 127.0.0.1 elsewhere.',
    ),
  metricsCompat: z
    .enum(METRICS_COMPAT)
    .default('off')
    .describe(
      "Also serves the metrics under the names that another tool uses: the names of the Go version of etcd-ops (`seed`), or those of gardener's etcd-backup-restore (`gardener`).",
    ),
  logLevel: z.enum(LOG_LEVELS).default('info').describe('The lowest level that is logged.'),
  logFormat: z
    .enum(['json', 'pretty'])
    .default('json')
    .describe('The format of log lines. `pretty` is easier to read in a terminal.'),
  drainTimeoutMs: integerSetting({ min: 0, max: 3_600_000, default: 25_000 }).describe(
    'How long work in progress may take to finish after the first SIGTERM or SIGINT.',
  ),
  stateDir: z
    .string()
    .default(join(systemFolderFor('small files'), 'etcd-ops', 'state'))
    .describe('The directory for data that must survive a restart of the process.'),
  spoolDir: z
    .string()
    .default(join(systemFolderFor('databases'), 'etcd-ops', 'spool'))
    .describe('The directory for temporary files during uploads and downloads.'),
  spoolSizeLimit: quantitySetting().describe(POD_LIMITS),
  ephemeralStorageLimit: quantitySetting().describe(POD_LIMITS),
  secretsDir: z
    .string()
    .optional()
    .describe(
      'Cluster configurations can refer to Kubernetes Secrets. The service copies those Secrets into files in this directory. The directory should be on an in-memory file system. If no directory is set, no Secrets are read.',
    ),
  secretsRefreshMs: integerSetting({ min: 100, max: 3_600_000, default: 10_000 }).describe(
    'How often the service rereads the Kubernetes Secrets that cluster configurations refer to. At most ten Secrets are read per second.',
  ),
});

export type BaseSettings = z.output<typeof baseSettings>;
