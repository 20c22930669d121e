import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

const secretsSchema = z
  .literal('hide')
  .exactOptional()
  .describe('Of a Secret, answers without its content, and needs no right to it');

export const valueQuerySchema = z.object({
  key: keySchema,
  secrets: secretsSchema,
  since: momentIdSchema.exactOptional().describe('Compare with the same key at this moment'),
});
export type ValueQuery = z.infer<typeof valueQuerySchema>;

export const shownValueSchema = z.object({
  modRevision: revisionSchema,
  createRevision: revisionSchema,
  version: z.int(),
  bytes: z.int(),
  lease: z.string().exactOptional().describe('In hexadecimal digits'),
  stored: z.enum(['text', 'json', 'protobuf', 'binary', 'encrypted']),
  kind: z.string().exactOptional().describe('Of an object of Kubernetes'),
  encryption: z.string().exactOptional().describe('Provider and key name of a value that the cluster encrypted'),
  text: z.string().exactOptional(),
  json: z.string().exactOptional(),
  yaml: z.string().exactOptional(),
  hex: z.string().describe('The first bytes, two digits each'),
  isCut: z.boolean().describe('Too large to be shown whole: text and hex are its beginning'),
});
export type ShownValue = z.infer<typeof shownValueSchema>;

const fieldChangeSchema = z.object({
  path: z.string(),
  before: z.string().exactOptional().describe('Absent: it was not there'),
  after: z.string().exactOptional(),
});
export type FieldChange = z.infer<typeof fieldChangeSchema>;

export const valueSchema = z.object({
  value: shownValueSchema.exactOptional().describe('Absent: the key was not there'),
  since: shownValueSchema.exactOptional(),
  changes: z.array(fieldChangeSchema).describe('Fields that differ, of values that have fields'),
  isEqual: z.literal(true).exactOptional().describe('Both values have the same bytes'),
  isHidden: z.literal(true).exactOptional().describe('A Secret, whose content was left out'),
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
        isTimeClose: z.boolean().describe('False: it may have been written long before that time'),
        action: z.enum(['created', 'changed', 'deleted']),
        bytes: z.int(),
        changes: z.array(fieldChangeSchema),
        managers: z.array(z.string()).exactOptional().describe('Of an object: the programs that wrote this version'),
      }),
    )
    .describe('Newest first'),
  older: z.int().describe('How many more there are'),
  isSecret: z.literal(true).exactOptional().describe('It was a Secret, whatever its name'),
});
export type History = z.infer<typeof historySchema>;
