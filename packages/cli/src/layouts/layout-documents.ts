import { z } from 'zod';

/** Describes the output of `export -o json`. */
export const exportSchema = z.object({
  keys: z.array(z.string()),
  fulls: z.int(),
  deltas: z.int(),
  bytes: z.int(),
  dryRun: z.boolean(),
  layout: z.string(),
  revision: z.int().describe('the last revision that the other tool can now restore'),
});

/** Describes the output of `export --dry-run -o json`. */
export const exportPlanSchema = z.object({
  dryRun: z.boolean(),
  links: z.array(
    z.object({
      deltasFrom: z.int().optional(),
      deltasTo: z.int().optional(),
      full: z.string(),
      revision: z.int(),
      writesFull: z.boolean().describe('false if the target already has this full snapshot'),
    }),
  ),
});

/** Describes the output of `import --dry-run -o json`. */
export const importPlanSchema = z.object({
  dryRun: z.boolean(),
  steps: z.array(
    z.object({
      revision: z.int().optional(),
      key: z.string(),
      kind: z.string(),
      timeline: z.int(),
      action: z.string().describe('`import`, or `there` if the snapshot was imported earlier'),
    }),
  ),
});

/** Describes the output of `import -o json`. */
export const importSchema = z.object({
  fulls: z.int(),
  deltas: z.int(),
  there: z.int().describe('imported earlier'),
  rows: z.int(),
  damaged: z.array(z.object({ key: z.string(), problem: z.string() })),
  dryRun: z.boolean(),
});
