import { momentIdSchema } from '@etcd-ops/actions/browse/schemas';
import { z } from 'zod';

export const clusterPathSchema = z.object({ cluster: z.string().min(1).max(200) });
export const momentPathSchema = clusterPathSchema.extend({ moment: momentIdSchema });

/** Problem details as in RFC 9457. */
export const problemSchema = z.object({
  type: z.string().describe('urn:etcd-ops:error: and the code'),
  title: z.string().describe('What failed'),
  status: z.int(),
  detail: z.string().describe('Why'),
  code: z.string().describe('The code that the command line has for it, too'),
  remedy: z.string().describe('What to do'),
  needs: z.string().exactOptional().describe('The right that the session lacks'),
});
export type Problem = z.infer<typeof problemSchema>;
