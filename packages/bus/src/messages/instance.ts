import { z } from 'zod';
import { failureSchema } from './failure.ts';
import { isoTimeSchema, nameSchema } from './tasks/task-base.ts';

/** What one process of a service can do with the files of its machine. It expires unless it is renewed. */
export const instanceSchema = z.object({
  version: z.literal(1),
  service: nameSchema,
  machine: z.string(),
  /** The clusters that it cannot serve. Only the first few have their failure, so that the record stays small. */
  unable: z.array(z.object({ cluster: nameSchema, since: isoTimeSchema, failure: failureSchema.exactOptional() })),
  /** The clusters that another instance cannot serve, and that have passed this one's check since. */
  able: z.array(nameSchema),
  /** The consumers from which it pulls tasks. */
  queues: z.array(z.string()),
  /** Digests of the tasks that have recently had a local failure here. */
  failedTasks: z.array(z.string()),
  /** Its files of public keys. No server refuses an outdated one, so instances compare them. */
  recipients: z.array(z.object({ path: z.string(), digest: z.string(), modifiedAt: isoTimeSchema })),
});
export type Instance = z.infer<typeof instanceSchema>;

/** A machine whose services leave a cluster to those of another. */
export const unableMachineSchema = z.object({
  host: z.string(),
  services: z.array(z.string()),
  since: isoTimeSchema,
  failure: failureSchema.exactOptional(),
});
export type UnableMachine = z.infer<typeof unableMachineSchema>;
