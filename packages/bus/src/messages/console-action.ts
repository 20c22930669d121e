import { z } from 'zod';
import { isoTimeSchema } from './tasks/task-base.ts';

/** The fields of an audit entry that say which values the user was shown. */
export const seenShape = {
  seen: z
    .array(z.object({ key: z.string(), revisions: z.array(z.int()) }))
    .exactOptional()
    .describe('The keys whose values the user was shown, with the revision of each value'),
  unlisted: z
    .object({ values: z.int(), from: z.int().exactOptional(), to: z.int().exactOptional() })
    .exactOptional()
    .describe('The number of further values that the user was shown, and the range of their revisions'),
  sawAll: z.literal(true).exactOptional().describe('The user received all values of a point in time'),
};

/** An entry of the console's audit log. It never contains the value of a key. */
export const consoleActionSchema = z.object({
  version: z.literal(1),
  time: isoTimeSchema,
  /**
   * The name of the user. It is absent for a sign-in attempt with an unknown name, and for a session that was started with the one-time
   * link of `etcd-ops ui`.
   */
  user: z.string().max(200).exactOptional(),
  role: z.string().max(64).exactOptional(),
  cluster: z.string().max(200).exactOptional(),
  /** Method and route of the HTTP API. */
  action: z.string().max(1_024),
  /** Details of the action, such as key names and counts. */
  about: z.record(z.string(), z.unknown()).exactOptional(),
  ...seenShape,
  /** `ok`, or the code of the problem. */
  outcome: z.string().max(64),
  address: z.string().max(200),
});
export type ConsoleAction = z.infer<typeof consoleActionSchema>;
