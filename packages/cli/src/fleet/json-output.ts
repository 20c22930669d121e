import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';
import {
  applySchema,
  clusterChangesSchema,
  clusterListSchema,
  clusterShownSchema,
  rebuildSchema,
} from './fleet-documents.ts';

/** Describes the output of `apply --check -o json`. */
const fleetCheckSchema = z.object({
  clusters: z.array(z.object({ name: z.string(), endpoints: z.array(z.string()) })),
  warnings: z.array(z.string()),
});

export const JSON_OUTPUT: JsonOutput = {
  apply: { '`-o json`': applySchema, '`--check -o json`': fleetCheckSchema },
  cluster: {
    '`cluster add|edit|remove -o json`': clusterChangesSchema,
    '`cluster list -o json`': clusterListSchema,
    '`cluster show -o json`': clusterShownSchema,
  },
  fleet: { '`fleet rebuild -o json`': rebuildSchema },
};
