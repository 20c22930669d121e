import { z } from 'zod';

/** The shared description of the `gateway-writer` settings. Settings with the same description share a line in docs/SETTINGS.md. */
const WRITER =
  'The NATS credentials of the user `gateway-writer`. A token can be used only with a NATS server on which no accounts are configured. If credentials for this user are set, the console can read and change running clusters. Without them, the console can only read backups.';

/** The gateway's own settings. */
export const gatewaySettings = z.object({
  gatewayAccessFile: z
    .string()
    .min(1)
    .max(4_096)
    .describe(
      'Required. The file that sets who may sign in and where the console is served (docs/operations/console.md).',
    ),
  gatewayWriterNkeyFile: z.string().optional().describe(WRITER),
  gatewayWriterCredsFile: z.string().optional().describe(WRITER),
  gatewayWriterUser: z.string().optional().describe(WRITER),
  gatewayWriterPasswordFile: z.string().optional().describe(WRITER),
  gatewayWriterTokenFile: z.string().optional().describe(WRITER),
});

export type GatewaySettings = z.output<typeof gatewaySettings>;
