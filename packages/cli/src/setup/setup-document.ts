import { z } from 'zod';

/** `setup -o json`. */
export const setupSchema = z.object({
  programs: z.array(z.object({ name: z.string(), version: z.string(), path: z.string() })),
});
