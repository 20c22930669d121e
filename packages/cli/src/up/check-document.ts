import { z } from 'zod';

/** `apply --check -o json`. */
export const fleetCheckSchema = z.object({
  clusters: z.array(z.object({ name: z.string(), endpoints: z.array(z.string()) })),
  warnings: z.array(z.string()),
});
