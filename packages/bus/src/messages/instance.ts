import { z } from 'zod';
import { failureSchema } from './failure.ts';
import { isoTimeSchema, nameSchema } from './tasks/task-base.ts';

/**
 * Records which clusters one instance of a service can serve with the files on its machine, such as certificates. The record expires unless
 * it is renewed.
 */
export const instanceSchema = z.object({
  version: z.literal(1),
  service: nameSchema,
  machine: z.string(),
  /** The clusters that this instance cannot serve. Only the first few entries include the error, so that the record stays small. */
  unable: z.array(z.object({ cluster: nameSchema, since: isoTimeSchema, failure: failureSchema.exactOptional() })),
  /**
   * The clusters that this instance can serve although another instance cannot. A cluster is listed only if this instance checked its own
   * access after the other instance reported the problem.
   */
  able: z.array(nameSchema),
  /** The NATS consumers from which this service instance pulls tasks. */
  queues: z.array(z.string()),
  /** Digests of the tasks that recently failed because of the files on this machine. */
  failedTasks: z.array(z.string()),
  /**
   * The files with encryption recipients on this instance. Encrypting with an outdated file causes no error, so the instances compare their
   * files with each other to detect outdated files.
   */
  recipients: z.array(z.object({ path: z.string(), digest: z.string(), modifiedAt: isoTimeSchema })),
});
export type Instance = z.infer<typeof instanceSchema>;

/** A machine whose services cannot serve a cluster. They leave the work for that cluster to the services on another machine. */
export const unableMachineSchema = z.object({
  host: z.string(),
  services: z.array(z.string()),
  since: isoTimeSchema,
  failure: failureSchema.exactOptional(),
});
export type UnableMachine = z.infer<typeof unableMachineSchema>;
