import { reachedStateSchema } from '@etcd-ops/actions/live/schemas';
import { z } from 'zod';
import { problemSchema } from './common.ts';

const hindrance = problemSchema.exactOptional().describe('Why nothing can be written here, and what allows it');

export const liveStateSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('none'), hindrance }),
  reachedStateSchema.extend({ hindrance }),
]);
export type LiveState = z.infer<typeof liveStateSchema>;
