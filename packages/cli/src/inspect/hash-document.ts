import { z } from 'zod';

/** `hash -o json`. */
export const hashSchema = z.object({ path: z.string(), hash: z.int(), revision: z.int(), compactRevision: z.int() });
