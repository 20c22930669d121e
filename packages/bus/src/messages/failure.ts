import { z } from 'zod';

/** An error in the form in which it is stored and sent over NATS. Programs can rely on its code. */
export const failureSchema = z.object({
  code: z.string().min(1).max(64),
  message: z.string().max(4096),
  /** What the user should do, if that is more specific than the default advice for the error code. */
  remedy: z.string().max(1024).exactOptional(),
  /** The values that appear in the message. A client uses them to build the message in another language. */
  facts: z.record(z.string(), z.union([z.string(), z.number()])).exactOptional(),
});
export type Failure = z.infer<typeof failureSchema>;
