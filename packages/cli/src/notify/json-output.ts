import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `notify test -o json`. */
const notifySchema = z.object({
  channels: z.array(
    z.object({
      channel: z.string().describe('webhook, command or heartbeat'),
      isDelivered: z.boolean(),
      reason: z.string().describe('why the delivery failed').optional(),
    }),
  ),
  on: z.array(z.string()).describe('the events that these receivers get'),
});

export const JSON_OUTPUT: JsonOutput = {
  notify: { '`-o json`': notifySchema },
};
