import { z } from 'zod';
import { nameSchema } from '../tasks/task-base.ts';

/** The calls that the console can make to a running cluster. The HTTP API defines the fields of each request and answer. */
const LIVE_CALLS = [
  'state',
  'tree',
  'usage',
  'search',
  'searchValues',
  'value',
  'history',
  'members',
  'watch',
  'leases',
  'users',
  'write',
  'prefix',
  'deletePrefix',
  'changeLease',
  'changeUsers',
] as const;
export type LiveCall = (typeof LIVE_CALLS)[number];

/**
 * `etcdops.live`: the web console asks the restore service to read or change a running etcd. The service uses its own etcd credentials. The
 * answer is compressed JSON, as for `etcdops.view`.
 */
export const liveRequestSchema = z.strictObject({
  cluster: nameSchema,
  call: z.enum(LIVE_CALLS),
  query: z.record(z.string(), z.unknown()).exactOptional(),
});
export type LiveRequest = z.infer<typeof liveRequestSchema>;

/** The JSON in an answer: either the call's result, or the console's error code for why the call was refused. */
export const liveOutcomeSchema = z.union([
  z.object({ refused: z.string().max(64) }),
  // The field is optional, because JSON omits it for a call that returns nothing.
  z.object({ answer: z.unknown().exactOptional() }),
]);
export type LiveOutcome = z.infer<typeof liveOutcomeSchema>;
