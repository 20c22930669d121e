import { clusterPathSchema, momentPathSchema, problemSchema } from '@etcd-ops/http-api';
import type { z } from 'zod';

/** Builds the schema of a route: its OpenAPI summary, its 200 response and its error response. */
export const answer = <Schema extends z.ZodType>(summary: string, schema: Schema) => ({
  summary,
  response: { 200: schema, default: problemSchema },
});

/** Builds the schema of a route that has `:cluster` in its path. */
export const clusterAnswer = <Schema extends z.ZodType>(summary: string, schema: Schema) => ({
  ...answer(summary, schema),
  params: clusterPathSchema,
});

/** Builds the schema of a route that has `:cluster` and `:moment` in its path. */
export const momentAnswer = <Schema extends z.ZodType>(summary: string, schema: Schema) => ({
  ...answer(summary, schema),
  params: momentPathSchema,
});
