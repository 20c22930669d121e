import { z } from 'zod';

/** An error in the form in which it is stored and sent over NATS. Programs can rely on its code. */
export const failureSchema = z.object({
  code: z.string().min(1).max(64),
  message: z.string().max(4096),
  /** What to do, if more specific than the remedy of the code. */
  remedy: z.string().max(1024).exactOptional(),
  /** The values of the message, from which a reader builds the message in another language. */
  facts: z.record(z.string(), z.union([z.string(), z.number()])).exactOptional(),
});
export type Failure = z.infer<typeof failureSchema>;
