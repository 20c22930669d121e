import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';
import { listSchema } from './list-document.ts';

/** `info -o json` of a repository. */
const repositoryInfoSchema = z.object({
  kind: z.string().describe('repository'),
  layout: z.string().optional(),
  cluster: z.string(),
  store: z.string(),
  clusterId: z.string().optional(),
  etcdVersion: z.string().optional(),
  timelines: z.int(),
  fulls: z.int(),
  fullBytes: z.int(),
  deltas: z.int(),
  deltaBytes: z.int(),
  headRevision: z.int().optional(),
  newestTime: z.string().optional(),
  newestFull: z.string().optional(),
  incomplete: z.int(),
  damaged: z.int(),
  foreign: z.int(),
});

/** `info -o json` of an object. */
const objectInfoSchema = z
  .object({
    kind: z.string().describe('full or delta'),
    key: z.string(),
  })
  .catchall(
    z
      .unknown()
      .describe(
        'the fields of the manifest, or of the footer of a delta (without a key, only the unencrypted fields); see FORMAT.md',
      ),
  );

export const JSON_OUTPUT: JsonOutput = {
  info: { '`-o json` of a repository': repositoryInfoSchema, '`-o json` of an object': objectInfoSchema },
  list: { '`-o json`': listSchema },
};
