import { momentPathSchema, problemSchema } from '@etcd-ops/http-api';
import {
  snapshotPlanSchema,
  snapshotQuerySchema,
  snapshotStateSchema,
  type SnapshotQuery,
} from '@etcd-ops/actions/browse/schemas';
import type { MomentRef, Reads } from '@etcd-ops/actions/browse';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { z } from 'zod';
import { answer } from './answers.ts';
import { refuseFor } from './refusal.ts';

const FILE = {
  description: 'The file, in the format of `etcdctl snapshot save`',
  content: { 'application/octet-stream': { schema: z.string() } },
};

interface SnapshotRequest {
  params: MomentRef;
  query: SnapshotQuery;
}

/** The routes that export a point in time as an etcd snapshot file. The file has all values, including those of Secrets. */
export function snapshotRoutes(reads: Reads): FastifyPluginAsyncZod {
  // If clients watch the cluster, the revision in the file is bumped, so that they never see it go backwards.
  const argumentsOf = ({ params, query }: SnapshotRequest) => [params, { safeBump: query.watched === 'true' }] as const;
  return async (app) => {
    const requestSchemas = { params: momentPathSchema, querystring: snapshotQuerySchema };
    app.get(
      '/snapshot-plan',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...answer('Estimates the size of a snapshot file and the time to write it', snapshotPlanSchema),
          ...requestSchemas,
        },
      },
      async (request) => await reads.planSnapshot(...argumentsOf(request)),
    );
    app.get(
      '/snapshot',
      {
        config: { needs: 'read-secrets', values: 'none', clusters: 'own' },
        schema: {
          ...answer('Writes the snapshot file, and returns the progress', snapshotStateSchema),
          ...requestSchemas,
        },
      },
      async (request) => await reads.snapshot(...argumentsOf(request)),
    );
    app.get(
      '/snapshot/file',
      {
        config: { needs: 'read-secrets', values: 'all', clusters: 'own' },
        schema: {
          summary: 'Downloads the snapshot file',
          ...requestSchemas,
          response: { 200: FILE, default: problemSchema },
        },
      },
      async (request, reply) => {
        const opened = reads.openSnapshot(...argumentsOf(request));
        const { name, bytes, content } = await opened.catch(refuseFor('STORE_NOT_FOUND', 'SNAPSHOT_GONE'));
        return await reply
          .type('application/octet-stream')
          .header('content-disposition', `attachment; filename="${name}"`)
          .header('content-length', bytes)
          .send(content as never);
      },
    );
  };
}
