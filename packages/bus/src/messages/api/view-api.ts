import { z } from 'zod';
import { continuesSchema, pageShape, valueSchema } from './read-api.ts';
import { nameSchema } from '../tasks/task-base.ts';

/** The views of backups that the console can request. The action `browse` has the schemas of each request and answer. */
export const VIEWS = [
  'timeline',
  'activity',
  'findMoment',
  'open',
  'tree',
  'usage',
  'search',
  'searchValues',
  'value',
  'history',
  'plan',
  'past',
  'deleted',
] as const;
export type ViewName = (typeof VIEWS)[number];

/** `etcdops.view`: returns data from the backups in the form that a page of the console needs. */
export const viewRequestSchema = z.strictObject({
  cluster: nameSchema,
  view: z.enum(VIEWS),
  /** The backed-up state to read, as `<revision>@<timeline>`. For example, `48210377@2` is a revision in the cluster's second timeline. */
  moment: z.string().max(64).exactOptional(),
  query: z.record(z.string(), z.unknown()).exactOptional(),
});
export type ViewRequest = z.infer<typeof viewRequestSchema>;

export const viewAnswerSchema = z.object({
  read: z.literal('view'),
  /**
   * The NATS subject of the service instance that answered. That instance has already loaded the backup, so it answers further requests
   * faster.
   */
  reader: z.string().max(200).exactOptional(),
  /** The answer as JSON, compressed with gzip, in base64. */
  parts: z.array(z.object({ json: valueSchema, continues: continuesSchema })),
  ...pageShape,
});
