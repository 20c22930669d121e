import { reachedStateSchema } from '@etcd-ops/actions/live/schemas';
import { z } from 'zod';
import { problemSchema } from './common.ts';

const hindrance = problemSchema
  .exactOptional()
  .describe('Why this console cannot write to the cluster, and how to enable writes');

export const liveStateSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('none'), hindrance }),
  reachedStateSchema.extend({ hindrance }),
]);
export type LiveState = z.infer<typeof liveStateSchema>;
