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
import { valuesInHistory, valuesInLiveValue, valuesInSearch, valuesInUndo } from './seen-values.ts';

/** The maximum body size of a write. etcd accepts 1.5 MiB by default, and base64 and JSON make a request larger. */
export const WRITE_BYTES_MAX = 4 * 1024 * 1024;

/** The running clusters that this server can connect to. */
export interface LiveClusters {
  get(cluster: string): Live | undefined;
  /** Returns the flags with which a command connects to a running cluster, even if the cluster is currently unreachable. */
  flagsOf?(cluster: string): readonly string[];
  /**
   * Returns how a printed command can write to the cluster: over `nats` through the restorer service, or directly to etcd's `endpoints`.
   * Returns undefined if neither method is known to work.
   */
  commandUses?(cluster: string): 'nats' | 'endpoints' | undefined;
  /** The error code for a cluster that this server cannot reach. */
  absence: RefusalCode;
}

/**
 * Returns access to the running cluster that a route's path names.
 * @throws HttpProblem with the error code `clusters.absence`, if this server cannot reach that cluster.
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
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: clusterAnswer('Returns the state of the running cluster, if this server can reach it', liveStateSchema),
      },
      async (request) => await fetchLiveState(clusters, request),
    );
    app.get(
      '/tree',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Lists one level of the key tree', treePageSchema),
          querystring: liveTreeQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.tree(query),
    );
    app.get(
      '/keys',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Finds the keys whose name contains a text', searchPageSchema),
          querystring: liveSearchQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.search(query),
    );
    app.get(
      '/value',
      {
        config: { needs: 'read', values: valuesInLiveValue, clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Returns the value of a key. For a Kubernetes Secret, returns only the size of the value',
            liveValueSchema,
          ),
          querystring: liveValueQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.value(query, { reveals: false }),
    );
    app.get(
      '/secret-value',
      {
        config: { needs: 'read-secrets', values: valuesInLiveValue, clusters: 'own' },
        schema: {
          ...clusterAnswer('Returns the value of a key, even if the key holds a Kubernetes Secret', liveValueSchema),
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
        config: { needs: 'read', values: valuesInHistory, clusters: 'own' },
        schema: {
          ...clusterAnswer('Lists the versions of a key that etcd still has', liveHistorySchema),
          querystring: liveValueQuerySchema.pick({ key: true, revision: true }),
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.history(query),
    );
    app.get(
      '/timeline',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: clusterAnswer(
          'Returns which history (timeline) in the backups belongs to the running cluster',
          liveTimelineSchema,
        ),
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
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Shows which keys use the most space', usageSchema),
          querystring: liveUsageQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).keys.usage(query),
    );
    // The search uses POST, because proxies log URLs, and the search text may be part of a secret value.
    app.post(
      '/value-keys',
      {
        config: { needs: 'read', values: valuesInSearch, clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Finds the keys whose value contains a text. Kubernetes Secrets are searched only if the user has permission to read them.',
            searchPageSchema,
          ),
          body: liveSearchQuerySchema,
        },
      },
      async (request) => {
        const { params, body, session } = request;
        const secrets = session.can('read-secrets', params.cluster);
        const page = await liveIn(clusters, params).keys.searchValues({ ...body, secrets });
        request.auditFacts = { matches: page.keys.length };
        return page;
      },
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
        config: { needs: 'write', values: valuesInUndo, clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Atomically writes and deletes keys, unless they have changed since they were read',
            liveWriteAnswerSchema,
          ),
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
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Previews the deletion of a prefix', livePrefixSchema),
          querystring: livePrefixQuerySchema,
        },
      },
      async (request) =>
        await liveIn(clusters, request.params).writes.prefix(request.query.prefix, undoOptionsOf(request)),
    );
    app.post(
      '/prefix-deletions',
      {
        config: { needs: 'write', values: valuesInUndo, clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Deletes all keys with a prefix. Deletes nothing if any of these keys was written after the preview',
            livePrefixDeletedSchema,
          ),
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
