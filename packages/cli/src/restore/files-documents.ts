import { z } from 'zod';

/** `restore --files-to -o json`. */
export const filesRestoredSchema = z.object({
  key: z.string(),
  host: z.string(),
  revision: z.int(),
  createdAt: z.string(),
  directory: z.string(),
  written: z.int(),
  unchanged: z.int(),
});

/** `restore --files-to --plan -o json`. */
export const filesPlanSchema = z.object({
  key: z.string(),
  host: z.string(),
  files: z.array(
    z.object({
      target: z.string().optional(),
      bytes: z.int().optional(),
      path: z.string(),
      type: z.string().describe('file, directory or symlink'),
      mode: z.string().describe('octal'),
      uid: z.int(),
      gid: z.int(),
      modified: z.string(),
    }),
  ),
});
