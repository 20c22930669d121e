import { keyBytes } from '@etcd-ops/core';
import {
  activityQuerySchema,
  activitySchema,
  clusterSchema,
  deletedQuerySchema,
  deletedSchema,
  findMomentQuerySchema,
  historyQuerySchema,
  historySchema,
  momentSchema,
  openingSchema,
  searchPageSchema,
  searchQuerySchema,
  timelineSchema,
  treePageSchema,
  treeQuerySchema,
  usageQuerySchema,
  usageSchema,
  valueQuerySchema,
  valueSchema,
  type History,
  type TreePage,
  type Value,
} from '@etcd-ops/actions/browse/schemas';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { z } from 'zod';
import { isSecretKey, type Reads, withoutContent } from '@etcd-ops/actions/browse';
import type { Session } from '../access/session.ts';
import { acceptsGzip } from './accepts-gzip.ts';
import { answer, clusterAnswer, momentAnswer } from './answers.ts';
import { HttpProblem } from './refusal.ts';
import { valuesInComparison, valuesInHistory, valuesInSearch } from './seen-values.ts';
import { clusterScope } from './cluster-scope.ts';

/** Throws the HttpProblem SECRET_HIDDEN for a Secret, if the session may not read Secrets. */
function checkSecret(session: Session, cluster: string, isSecret: boolean): void {
  if (isSecret && !session.can('read-secrets', cluster)) throw new HttpProblem('SECRET_HIDDEN', 'read-secrets');
}

/** With `secrets=hide`, a request for a Secret is not refused. It gets the response without the content, from these two functions. */
function hiddenHistory({ versions, older }: History): History {
  return { versions: versions.map((version) => ({ ...version, changes: [] })), older, isSecret: true };
}

function hiddenValue({ value, since, isEqual }: Value): Value {
  return {
    ...(value && { value: withoutContent(value) }),
    ...(since && { since: withoutContent(since) }),
    ...(isEqual && { isEqual }),
    changes: [],
    isHidden: true,
  };
}

/** The routes under `/api/v1`. The console's pages get all their data through this API. */
export function routes(reads: Reads): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/clusters',
      {
        config: { needs: 'see', values: 'none', clusters: 'permitted' },
        schema: answer('Lists the clusters that the user can read', z.object({ clusters: z.array(clusterSchema) })),
      },
      async (request) => {
        const scope = clusterScope(request);
        return { clusters: (await reads.clusters()).filter(({ name }) => scope.has(name)) };
      },
    );
    app.get(
      '/clusters/:cluster/timeline',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: clusterAnswer(
          'Returns the full snapshots, the ranges of revisions that can and cannot be restored, and the pins (backups that are protected from deletion)',
          timelineSchema,
        ),
      },
      async ({ params }) => await reads.timeline(params.cluster),
    );
    app.get(
      '/clusters/:cluster/activity',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Counts writes and deletes over time', activitySchema),
          querystring: activityQuerySchema,
        },
      },
      async ({ params, query }) => await reads.activity(params.cluster, query),
    );
    app.get(
      '/clusters/:cluster/moments',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Finds a point in time in the backups', momentSchema),
          querystring: findMomentQuerySchema,
        },
      },
      async ({ params, query }) => await reads.findMoment(params.cluster, query),
    );
    app.get(
      '/clusters/:cluster/history',
      {
        config: { needs: 'read', values: valuesInHistory, clusters: 'own' },
        schema: { ...clusterAnswer('Lists the versions of a key', historySchema), querystring: historyQuerySchema },
      },
      async ({ params, query, session }) => {
        // A Secret is refused by its key before the read, and by its content afterwards.
        const hasSecretName = isSecretKey(keyBytes(query.key));
        if (query.secrets !== 'hide') checkSecret(session, params.cluster, hasSecretName);
        const history = await reads.history(params.cluster, query);
        const isSecret = hasSecretName || history.isSecret === true;
        if (isSecret && query.secrets === 'hide') return hiddenHistory(history);
        checkSecret(session, params.cluster, isSecret);
        return history;
      },
    );
    await app.register(deletedRoutes(reads));
    await app.register(momentRoutes(reads), { prefix: '/clusters/:cluster/moments/:moment' });
  };
}

function momentRoutes(reads: Reads): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: momentAnswer(
          'Prepares the backup of a point in time for browsing, and returns the progress',
          openingSchema,
        ),
      },
      async ({ params }) => await reads.open(params),
    );
    app.get(
      '/tree',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: { ...momentAnswer('Lists one level of the key tree', treePageSchema), querystring: treeQuerySchema },
      },
      async (request, reply) => {
        const { params, query } = request;
        if (reads.packedTree === undefined || !acceptsGzip(request)) return await reads.tree(params, query);
        // Pass the body through without parsing it. One page of the key tree has a thousand items. Parsing them here would cost more than
        // handling all of the user's other requests.
        const body = (await reads.packedTree(params, query)) as unknown as TreePage;
        return await reply.header('content-encoding', 'gzip').type('application/json').send(body);
      },
    );
    await app.register(fullScanRoutes(reads));
    app.get(
      '/keys',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...momentAnswer('Finds the keys whose name contains a text', searchPageSchema),
          querystring: searchQuerySchema,
        },
      },
      async ({ params, query }) => await reads.search(params, query),
    );
    app.get(
      '/value',
      {
        config: { needs: 'read', values: valuesInComparison, clusters: 'own' },
        schema: { ...momentAnswer('Returns the value of a key', valueSchema), querystring: valueQuerySchema },
      },
      async ({ params, query, session }) => {
        const hasSecretName = isSecretKey(keyBytes(query.key));
        if (query.secrets !== 'hide') checkSecret(session, params.cluster, hasSecretName);
        const result = await reads.value(params, query);
        // Check the object's kind too, because a copy of a Secret may be stored under any key.
        const isSecret = hasSecretName || [result.value?.kind, result.since?.kind].includes('Secret');
        if (isSecret && query.secrets === 'hide') return hiddenValue(result);
        checkSecret(session, params.cluster, isSecret);
        return result;
      },
    );
  };
}

function fullScanRoutes(reads: Reads): FastifyPluginAsyncZod {
  return async (app) => {
    // The search uses POST, because proxies log URLs, and the search text may be part of a secret value.
    app.post(
      '/value-keys',
      {
        config: { needs: 'read', values: valuesInSearch, clusters: 'own' },
        schema: {
          ...momentAnswer(
            'Finds the keys whose value contains a text. Kubernetes Secrets are searched only if the user has permission to read them.',
            searchPageSchema,
          ),
          body: searchQuerySchema,
        },
      },
      async (request) => {
        const { params, body, session } = request;
        const page = await reads.searchValues(params, {
          ...body,
          secrets: session.can('read-secrets', params.cluster),
        });
        request.auditFacts = { matches: page.keys.length };
        return page;
      },
    );
    app.get(
      '/usage',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...momentAnswer(
            'Shows which keys use the most space, and their growth since an earlier point in time',
            usageSchema,
          ),
          querystring: usageQuerySchema,
        },
      },
      async ({ params, query }) => await reads.usage(params, query),
    );
  };
}

/** Serves the list of deletions. The permission `see` is enough, because the list has keys but no values. */
function deletedRoutes(reads: Reads): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/clusters/:cluster/deleted',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Lists the deletions, newest first', deletedSchema),
          querystring: deletedQuerySchema,
        },
      },
      async ({ params, query }) => await reads.deleted(params.cluster, query),
    );
  };
}
