import { ACCEPTABLE } from '@etcd-ops/core';
import { z } from 'zod';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { digestSchema, nameSchema } from './task-base.ts';

const { key: _key, ...selectionShape } = keysShape;

/** `etcdops.undelete`: plans which deleted keys come back into the running cluster, and writes them when the plan is confirmed. */
export const undeleteRequestSchema = z.strictObject({
  cluster: nameSchema,
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
  ...readMomentShape,
  overwrite: z.boolean().exactOptional(),
  generated: z.boolean().exactOptional(),
  orphans: z.boolean().exactOptional(),
  accept: z
    .array(z.union([z.enum(ACCEPTABLE), z.templateLiteral(['encryption-key=', z.string().min(1)])]))
    .exactOptional(),
  leasedKeys: z.enum(['renew', 'leave-out']).exactOptional(),
  leaseUnknownTtlSeconds: z.number().int().min(1).max(9_000_000_000).exactOptional(),
  /** The `plan` of an earlier answer: writes it, if the cluster still gives the same plan. Without it, nothing is written. */
  write: digestSchema.unwrap().exactOptional(),
  /** Who has it written, for the audit trail, as the sender says. */
  user: z.string().min(1).max(4_096).exactOptional(),
});
export type UndeleteRequest = z.infer<typeof undeleteRequestSchema>;

export const undeleteAnswerSchema = z.object({
  read: z.literal('undelete'),
  /** These are on the first page. */
  moment: momentFactsSchema.exactOptional(),
  /** Identifies the plan, for `write`. */
  plan: digestSchema.unwrap().exactOptional(),
  /** Number of keys that exist with the same value. */
  present: z.number().int().min(0).exactOptional(),
  /** Namespaces that are still being deleted: nothing is written until they are gone. */
  terminating: z.array(z.string()).exactOptional(),
  returns: z.array(
    z.object({ key: keyTextSchema, action: z.enum(['create', 'revert']), orphaned: z.boolean().exactOptional() }),
  ),
  leftOut: z.array(z.object({ key: keyTextSchema, reason: z.string().max(64), detail: z.string().exactOptional() })),
  /** After writing: the number of keys, and those that another client changed meanwhile, which were left as they are. */
  written: z.number().int().min(0).exactOptional(),
  changedMeanwhile: z.array(z.object({ key: keyTextSchema })),
  ...pageShape,
  progress: pageShape.progress
    .unwrap()
    .extend({
      /** While keys are being written. */
      keysDone: z.number().int().min(0).exactOptional(),
      keysTotal: z.number().int().min(0).exactOptional(),
    })
    .exactOptional(),
});
