import { momentIdSchema } from '@etcd-ops/actions/browse/schemas';
import { z } from 'zod';

export const clusterPathSchema = z.object({ cluster: z.string().min(1).max(200) });
export const momentPathSchema = clusterPathSchema.extend({ moment: momentIdSchema });

/** Problem details as in RFC 9457. */
export const problemSchema = z.object({
  type: z.string().describe('urn:etcd-ops:error: followed by the error code'),
  title: z.string().describe('What failed'),
  status: z.int(),
  detail: z.string().describe('Why'),
  isDetailOmitted: z
    .literal(true)
    .exactOptional()
    .describe('Set if `title` gives the cause, so that `detail` is not shown'),
  code: z.string().describe('The error code, which is the same as on the command line'),
  remedy: z.string().describe('What to do'),
  needs: z
    .string()
    .exactOptional()
    .describe('The permission that the request needs, and that the signed-in user does not have'),
});
export type Problem = z.infer<typeof problemSchema>;
