import { restorePlanSchema, restoreResultSchema } from '@etcd-ops/actions/restore';
import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `restore --files-to -o json`. */
const filesRestoredSchema = z.object({
  key: z.string(),
  host: z.string(),
  revision: z.int(),
  createdAt: z.string(),
  directory: z.string(),
  written: z.int(),
  unchanged: z.int(),
});

/** Describes the output of `restore --files-to --plan -o json`. */
const filesPlanSchema = z.object({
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

export const JSON_OUTPUT: JsonOutput = {
  restore: {
    '`-o json`': restoreResultSchema,
    '`--plan -o json`': restorePlanSchema,
    '`--files-to -o json`': filesRestoredSchema,
    '`--files-to --plan -o json`': filesPlanSchema,
  },
};
