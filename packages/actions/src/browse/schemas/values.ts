import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

const secretsSchema = z
  .literal('hide')
  .exactOptional()
  .describe('For a Secret, omit the content, so that no permission to read Secrets is required');

export const valueQuerySchema = z.object({
  key: keySchema,
  secrets: secretsSchema,
  since: momentIdSchema.exactOptional().describe('Compare with the same key at this point in time'),
});
export type ValueQuery = z.infer<typeof valueQuerySchema>;

export const shownValueSchema = z.object({
  modRevision: revisionSchema,
  createRevision: revisionSchema,
  version: z.int(),
  bytes: z.int(),
  lease: z.string().exactOptional().describe('The lease id in hexadecimal'),
  stored: z.enum(['text', 'json', 'protobuf', 'binary', 'encrypted']),
  kind: z.string().exactOptional().describe('The kind, if the value is a Kubernetes object'),
  encryption: z.string().exactOptional().describe('Provider and key name of a value that the cluster encrypted'),
  text: z.string().exactOptional(),
  json: z.string().exactOptional(),
  yaml: z.string().exactOptional(),
  hex: z.string().describe('The whole value, as two hexadecimal digits for each byte'),
  isCut: z.boolean().describe('Always false, because every format contains the whole value'),
});
export type ShownValue = z.infer<typeof shownValueSchema>;

const fieldChangeSchema = z.object({
  path: z.string(),
  before: z.string().exactOptional().describe('Absent if the field did not exist'),
  after: z.string().exactOptional(),
});
export type FieldChange = z.infer<typeof fieldChangeSchema>;

const moreChangesSchema = z.int().exactOptional().describe('The number of changed fields that `changes` does not list');

export const valueSchema = z.object({
  value: shownValueSchema.exactOptional().describe('Absent if the key did not exist'),
  since: shownValueSchema.exactOptional(),
  changes: z.array(fieldChangeSchema).describe('The fields that differ, if the values are structured data'),
  moreChanges: moreChangesSchema,
  isEqual: z.literal(true).exactOptional().describe('Both values have the same bytes'),
  isHidden: z.literal(true).exactOptional().describe('The value is a Secret, and its content is omitted'),
});
export type Value = z.infer<typeof valueSchema>;

export const historyQuerySchema = z.object({
  key: keySchema,
  timeline: z.coerce.number().int().min(0).exactOptional(),
  before: z.coerce.number().int().min(1).exactOptional().describe('Only versions below this revision'),
  limit: z.coerce.number().int().min(1).max(200).exactOptional().describe('Default: 200'),
  secrets: secretsSchema,
});
export type HistoryQuery = z.infer<typeof historyQuerySchema>;

export const historySchema = z.object({
  versions: z
    .array(
      z.object({
        revision: revisionSchema,
        timeline: z.int().min(0),
        time: timeSchema.exactOptional(),
        isTimeClose: z.boolean().describe('False if the version may have been written long before that time'),
        action: z.enum(['created', 'changed', 'deleted']),
        bytes: z.int(),
        changes: z.array(fieldChangeSchema),
        moreChanges: moreChangesSchema,
        managers: z
          .array(z.string())
          .exactOptional()
          .describe('For a Kubernetes object, the field managers that wrote this version'),
      }),
    )
    .describe('Newest first'),
  older: z.int().describe('The number of older versions that are not listed'),
  isSecret: z.literal(true).exactOptional().describe('True if the value was a Secret, whatever the name of the key'),
});
export type History = z.infer<typeof historySchema>;
