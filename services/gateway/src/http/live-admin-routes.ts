import {
  leaseActedSchema,
  leaseActionSchema,
  liveLeasesQuerySchema,
  liveLeasesSchema,
  liveMembersSchema,
  liveUsersSchema,
  liveWatchQuerySchema,
  userActionSchema,
  type LivePermission,
} from '@etcd-ops/actions/live/schemas';
import { keyBytes } from '@etcd-ops/core';
import { problemSchema } from '@etcd-ops/http-api';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { z } from 'zod';
import { clusterAnswer } from './answers.ts';
import { sendEvents } from './event-stream.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { valuesInChanges } from './seen-values.ts';
import { HttpProblem } from './refusal.ts';

const EVENTS = {
  description:
    'A stream of server-sent events. Each event has a position, from which a client can resume after a disconnect.',
  content: { 'text/event-stream': { schema: z.string() } },
};

/** The routes under `/api/v1/clusters/{cluster}/live` for watching changes, and for etcd's leases, users and roles. */
export function liveAdminRoutes(clusters: LiveClusters): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/watch',
      {
        config: { needs: 'read', values: valuesInChanges, clusters: 'own' },
        schema: {
          ...clusterAnswer('Streams the changes under a prefix as server-sent events', z.unknown()),
          querystring: liveWatchQuerySchema,
          response: { 200: EVENTS, default: problemSchema },
        },
      },
      (request, reply) => {
        const live = liveIn(clusters, request.params);
        const { prefix, after } = request.query;
        sendEvents(request, reply, (start) => live.watch({ ...start, prefix, after: start.after ?? after }));
      },
    );
    app.get(
      '/members',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: clusterAnswer('Lists the members with their state, and the alarms', liveMembersSchema),
      },
      async ({ params }) => await liveIn(clusters, params).members(),
    );
    app.get(
      '/leases',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Lists up to 500 leases with their keys, sorted by expiry', liveLeasesSchema),
          querystring: liveLeasesQuerySchema,
        },
      },
      async ({ params, query }) => await liveIn(clusters, params).leases.list(query),
    );
    app.post(
      '/leases',
      {
        config: { needs: 'write', values: 'none', clusters: 'own' },
        schema: { ...clusterAnswer('Grants, renews or revokes a lease', leaseActedSchema), body: leaseActionSchema },
      },
      async (request) => {
        const { params, body } = request;
        request.auditFacts = body;
        return await liveIn(clusters, params).leases.act(body);
      },
    );
    app.get(
      '/users',
      {
        config: { needs: 'admin', values: 'none', clusters: 'own' },
        schema: clusterAnswer('Lists the users and roles of etcd', liveUsersSchema),
      },
      async ({ params }) => await liveIn(clusters, params).users.list(),
    );
    app.post(
      '/users',
      {
        config: { needs: 'admin', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Changes a user, a role or its permissions', liveUsersSchema),
          body: userActionSchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        // A restorer of version 0.11 rejects the field `allKeys`.
        const { allKeys, ...action } = { allKeys: undefined, ...body };
        const { password: _password, end, ...facts } = { password: undefined, end: '', ...action };
        const isForAll = 'kind' in action && coversAllKeys(action);
        request.auditFacts = { ...facts, ...(end !== '' && { end }), ...(isForAll && { kind: 'all' }) };
        if (action.action === 'permit' && isForAll && allKeys !== true) throw new HttpProblem('ALL_KEYS_UNCONFIRMED');
        const { users } = liveIn(clusters, params);
        await users.act(action);
        return await users.list();
      },
    );
  };
}

/** A range without an end covers all keys if it begins at the lowest key, which is a zero byte. */
function coversAllKeys({ key, kind, end }: Omit<LivePermission, 'access'>): boolean {
  const isOpen = (bound: string): boolean => bound === '' || keyBytes(bound).equals(Buffer.alloc(1));
  return kind === 'prefix' ? key === '' : kind === 'range' && isOpen(key) && isOpen(end);
}
