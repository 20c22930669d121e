import { deletedForPage } from '@etcd-ops/actions';
import { clusterPathSchema, deletedQuerySchema, deletedSchema } from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/views';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';

/** The list names keys and has no values. */
export function deletedRoutes(reads: Reads): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/clusters/:cluster/deleted',
      {
        config: { needs: 'see' },
        schema: {
          ...answer('What was deleted, newest first', deletedSchema),
          params: clusterPathSchema,
          querystring: deletedQuerySchema,
        },
      },
      async ({ params, query }) => await deletedForPage(reads, params.cluster, query),
    );
  };
}
