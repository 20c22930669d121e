import { z } from 'zod';

/** Describes the output of `apply -o json`. */
export const applySchema = z.object({
  added: z.array(z.string()),
  changed: z.array(z.string()),
  removed: z.array(z.string()),
  applied: z.boolean().describe('false with --plan'),
  plan: z.array(
    z.object({
      kind: z.enum(['cluster', 'streams']),
      names: z.array(z.string()),
      action: z
        .enum(['add', 'change', 'remove', 'keep'])
        .describe('`keep` means that the cluster is not in the file, but is still backed up'),
      fields: z.array(
        z.object({ path: z.array(z.string()), before: z.unknown().optional(), after: z.unknown().optional() }),
      ),
      consequences: z.array(z.string()),
    }),
  ),
  unregistered: z
    .array(z.string())
    .describe('clusters that have backups in one of the stores in the file, but are not registered in the fleet'),
  warnings: z.array(z.string()),
});

/** Describes the output of `cluster list -o json`. */
export const clusterListSchema = z.object({
  clusters: z.array(
    z.object({
      name: z.string(),
      revision: z.int().describe('revision of the configuration, for --revision').optional(),
      spec: z.record(z.string(), z.unknown().describe('see MESSAGES.md')).optional(),
      unknown: z.array(z.object({ path: z.array(z.union([z.string(), z.number()])), value: z.string() })).optional(),
      problem: z.string().optional(),
    }),
  ),
});

/** Describes the output of `cluster show -o json`. */
export const clusterShownSchema = z.object({
  name: z.string(),
  revision: z.int().describe('revision of the configuration, for --revision'),
  spec: z.record(z.string(), z.unknown().describe('see MESSAGES.md')),
  unknown: z.array(z.object({ path: z.array(z.union([z.string(), z.number()])), value: z.string() })).optional(),
});

/** Describes the output of `cluster add|edit|remove -o json`. */
export const clusterChangesSchema = z.object({
  dryRun: z.boolean(),
  changes: z.array(
    z.object({
      cluster: z.string(),
      action: z.string(),
      revision: z.int().describe('revision of the configuration, for --revision').optional(),
      backups: z.string().describe('location of the backups, which are kept when the cluster is removed'),
      warnings: z.array(z.string()),
    }),
  ),
});

/** Describes the output of `fleet rebuild -o json`. */
export const rebuildSchema = z.object({
  dryRun: z.boolean(),
  clusters: z.array(
    z.object({
      cluster: z.string(),
      action: z
        .string()
        .describe(
          '`add`: the cluster was registered, or would be with --dry-run; `known`: it was already in NATS, and is unchanged; `unreadable`: you must add it by hand',
        ),
      spec: z.record(z.string(), z.unknown().describe('see MESSAGES.md')).optional(),
      specAt: z.string().optional(),
      warnings: z.array(z.string()),
    }),
  ),
});
