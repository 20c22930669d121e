import {
  liveHistorySchema,
  livePrefixDeletedSchema,
  livePrefixDeletionSchema,
  livePrefixQuerySchema,
  livePrefixSchema,
  liveSearchQuerySchema,
  liveTimelineSchema,
  liveTreeQuerySchema,
  liveValueQuerySchema,
  liveValueSchema,
  liveWriteAnswerSchema,
  liveWriteRequestSchema,
} from '@etcd-ops/actions/live/schemas';
import { liveStateSchema, type LiveState } from '@etcd-ops/http-api';
import { liveUsageQuerySchema, searchPageSchema, treePageSchema, usageSchema } from '@etcd-ops/actions/browse/schemas';
import type { Reads } from '@etcd-ops/actions/browse';
import type { FastifyRequest } from 'fastify';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { clusterAnswer } from './answers.ts';
import type { Session } from '../access/session.ts';
import type { Live } from '@etcd-ops/actions/live';
import { HttpProblem, type RefusalCode } from './refusal.ts';

/** etcd takes 1.5 MiB by default, which base64 and JSON lengthen. */
const WRITE_BYTES_MAX = 4 * 1024 * 1024;

/** The running clusters that this server reaches. */
export interface LiveClusters {
  get(cluster: string): Live | undefined;
  /** Flags with which a command reaches a running cluster, also one that does not answer now. */
  flagsOf?(cluster: string): readonly string[];
  /** Whether a command writes to it through the restorers or by itself; undefined: neither is known to work. */
  commandUses?(cluster: string): 'nats' | 'endpoints' | undefined;
  /** The error code for a cluster that this server cannot reach. */
  absence: RefusalCode;
}

/**
 * Returns the running cluster of a route.
 * @throws HttpProblem with the code of `absence`
 */
export function liveIn(clusters: LiveClusters, { cluster }: { cluster: string }): Live {
  const live = clusters.get(cluster);
  if (live === undefined) throw new HttpProblem(clusters.absence);
  return live;
}

/** Routes of `/api/v1/clusters/{cluster}/live` for the keys of a running cluster. */
export function liveRoutes(clusters: LiveClusters, reads: Pick<Reads, 'continuedTimeline'>): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/',
      {
        config: { needs: 'see' },
        schema: clusterAnswer('The running cluster, if this server reaches it', liveStateSchema),
      },
      async (request) => await fetchLiveState(clusters, request),
    );
    app.get(
      '/tree',
      {
        config: { needs: 'see' },
        schema: { ...clusterAnswer('One level of the tree of keys', treePageSchema), querystring: liveTreeQuerySchema },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.tree(query),
    );
    app.get(
      '/keys',
      {
        config: { needs: 'see' },
        schema: { ...clusterAnswer('Keys that contain a text', searchPageSchema), querystring: liveSearchQuerySchema },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.search(query),
    );
    app.get(
      '/value',
      {
        config: { needs: 'read' },
        schema: {
          ...clusterAnswer('The value of a key; of a Secret only its size', liveValueSchema),
          querystring: liveValueQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.value(query, { reveals: false }),
    );
    app.get(
      '/secret-value',
      {
        config: { needs: 'read-secrets' },
        schema: {
          ...clusterAnswer('The value of a key, also of a Secret', liveValueSchema),
          querystring: liveValueQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.value(query, { reveals: true }),
    );
    await app.register(historyRoutes(clusters, reads));
    await app.register(fullScanRoutes(clusters));
    await app.register(writeRoutes(clusters));
  };
}

function historyRoutes(clusters: LiveClusters, reads: Pick<Reads, 'continuedTimeline'>): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/history',
      {
        config: { needs: 'read' },
        schema: {
          ...clusterAnswer('The versions of a key that etcd still has', liveHistorySchema),
          querystring: liveValueQuerySchema.pick({ key: true }),
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.history(query),
    );
    app.get(
      '/timeline',
      {
        config: { needs: 'see' },
        schema: clusterAnswer('Which backups the running cluster continues', liveTimelineSchema),
      },
      async ({ params }) => {
        const timeline = await reads.continuedTimeline(params.cluster, liveIn(clusters, params).running);
        return timeline === undefined ? {} : { timeline };
      },
    );
  };
}

/** Returns what the console may do with the live cluster. `hindrance` explains why it cannot read or write. */
async function fetchLiveState(
  clusters: LiveClusters,
  request: Pick<FastifyRequest, 'problemOf'> & { params: { cluster: string } },
): Promise<LiveState> {
  try {
    const state = await liveIn(clusters, request.params).keys.state();
    if (state.canWrite) return state;
    return { ...state, hindrance: request.problemOf(new HttpProblem('WRITES_OFF')) };
  } catch (error) {
    if (error instanceof HttpProblem) return { state: 'none', hindrance: request.problemOf(error) };
    throw error;
  }
}

/** Routes that read all keys or values. */
function fullScanRoutes(clusters: LiveClusters): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/usage',
      {
        config: { needs: 'see' },
        schema: { ...clusterAnswer('What takes the space', usageSchema), querystring: liveUsageQuerySchema },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.usage(query),
    );
    // A part of a value must not be in an address, which proxies log.
    app.post(
      '/value-keys',
      {
        config: { needs: 'read' },
        schema: {
          ...clusterAnswer(
            'Keys whose value contains a text; of Secrets only with the right to them',
            searchPageSchema,
          ),
          body: liveSearchQuerySchema,
        },
      },
      async ({ params, body, session }) =>
        await liveIn(clusters, params).keys.searchValues({
          ...body,
          secrets: session.can('read-secrets', params.cluster),
        }),
    );
  };
}

function undoOptionsOf({ session, params }: { session: Session; params: { cluster: string } }): { reveals: boolean } {
  return { reveals: session.can('read-secrets', params.cluster) };
}

function writeRoutes(clusters: LiveClusters): FastifyPluginAsyncZod {
  return async (app) => {
    app.post(
      '/writes',
      {
        bodyLimit: WRITE_BYTES_MAX,
        config: { needs: 'write' },
        schema: {
          ...clusterAnswer('Writes and deletes keys that are still as expected, all or none', liveWriteAnswerSchema),
          body: liveWriteRequestSchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        const keysOf = (isPut: boolean): string[] =>
          body.changes.filter(({ put }) => (put !== undefined) === isPut).map(({ key }) => key);
        request.auditFacts = { puts: keysOf(true), deletes: keysOf(false) };
        const answer = await liveIn(clusters, params).writes.write(body.changes, undoOptionsOf(request));
        request.auditFacts = { ...request.auditFacts, result: answer.outcome };
        return answer;
      },
    );
    app.get(
      '/prefix',
      {
        config: { needs: 'see' },
        schema: {
          ...clusterAnswer('What deleting a prefix would delete', livePrefixSchema),
          querystring: livePrefixQuerySchema,
        },
      },
      async (request) =>
        await liveIn(clusters, request.params).writes.prefix(request.query.prefix, undoOptionsOf(request)),
    );
    app.post(
      '/prefix-deletions',
      {
        config: { needs: 'write' },
        schema: {
          ...clusterAnswer('Deletes all keys with a prefix, unless one was written meanwhile', livePrefixDeletedSchema),
          body: livePrefixDeletionSchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        request.auditFacts = body;
        const answer = await liveIn(clusters, params).writes.deletePrefix(body, undoOptionsOf(request));
        request.auditFacts = { ...body, result: answer.outcome };
        return answer;
      },
    );
  };
}
