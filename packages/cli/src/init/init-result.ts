import { z } from 'zod';

/** Describes the output of `init -o json`. */
export const initResultSchema = z.object({
  applied: z.boolean().describe('false with --plan'),
  role: z.enum(['host', 'workstation']),
  cluster: z.string(),
  container: z.string().optional().describe('the container in which etcd runs'),
  isNew: z.boolean().describe('whether the bucket had no backups of the cluster'),
  bucket: z.string(),
  offsiteBucket: z.string().optional().describe('the store that gets a copy'),
  config: z.string().describe('the file of settings'),
  recipients: z.array(z.string()).describe('the public keys that this host encrypts to'),
  recoveryKeyFile: z.string().optional().describe('the key that has to be moved to a safe place'),
  controlPlaneFiles: z.array(z.string()).describe('the files and folders of Kubernetes that this host backs up'),
  variables: z
    .array(z.string())
    .optional()
    .describe('the names of the environment variables that are saved for the service'),
  replaced: z.array(z.string()).describe('earlier settings that get another value'),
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
    .describe('what has succeeded, or with --plan what would be done'),
  ssh: z.array(z.string()).optional().describe('the hosts on which a recovery was rehearsed'),
  warnings: z.array(z.string()).describe('what the set-up lacks'),
});

export type InitResult = z.infer<typeof initResultSchema>;
export type InitStep = InitResult['steps'][number];
