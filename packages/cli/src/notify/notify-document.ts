import { z } from 'zod';

/** `notify test -o json`. */
export const notifySchema = z.object({
  channels: z.array(
    z.object({
      channel: z.string().describe('webhook or command'),
      isDelivered: z.boolean(),
      reason: z.string().describe('why not').optional(),
    }),
  ),
  on: z.array(z.string()).describe('the events that these receivers get'),
});
