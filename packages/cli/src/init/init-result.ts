import { z } from 'zod';

/** Describes the output of `init -o json`. */
export const initResultSchema = z.object({
  applied: z.boolean().describe('false with --plan'),
  role: z.enum(['host', 'workstation']),
  cluster: z.string(),
  container: z.string().optional().describe('the container in which etcd runs'),
  isNew: z.boolean().describe('whether the bucket had no backups of the cluster'),
  bucket: z.string(),
  offsiteBucket: z.string().optional().describe('the store of the off-site copy'),
  config: z.string().describe('the configuration file'),
  recipients: z.array(z.string()).describe('the public keys that this host encrypts to'),
  recoveryKeyFile: z.string().optional().describe('the key that has to be moved to a safe place'),
  controlPlaneFiles: z.array(z.string()).describe('the Kubernetes files and directories that this host backs up'),
  variables: z
    .array(z.string())
    .optional()
    .describe('the names of the environment variables that are saved for the service'),
  replaced: z.array(z.string()).describe('the existing settings whose values change'),
  steps: z
    .array(
      z.enum([
        'store',
        'units',
        'files',
        'list',
        'notification',
        'service',
        'backup',
        'host-files',
        'secrets',
        'proof',
        'offsite',
      ]),
    )
    .describe('the steps that succeeded, or with --plan the steps that would run'),
  ssh: z.array(z.string()).optional().describe('the hosts on which a recovery drill was run'),
  warnings: z.array(z.string()).describe('what is missing from the setup'),
});

export type InitResult = z.infer<typeof initResultSchema>;
export type InitStep = InitResult['steps'][number];
