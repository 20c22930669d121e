import { rightSchema, sessionQuerySchema, sessionSchema, type SessionFacts } from '@etcd-ops/http-api';
import { shownPrefix } from '@etcd-ops/texts';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { ANONYMOUS, ANY_CLUSTER, type Session } from '../access/session.ts';
import type { FleetLines } from '../fleet/fleet-lines.ts';
import { answer } from './answers.ts';
import type { Access } from './guard.ts';
import { clusterScope } from './cluster-scope.ts';

/** Describes the user, the available `ways` to sign in, and the user's permissions, optionally for one cluster. */
export function describeSession(session: Session, ways: Access['ways'], cluster?: string): SessionFacts {
  const { user, endsAtMs, idleMs, rolesDigest } = session;
  return {
    isSignedIn: session !== ANONYMOUS,
    ...ways,
    rights: rightSchema.options.filter((right) => session.can(right, cluster)),
    ...(session !== ANONYMOUS && shownPrefix() !== '' && { commandPrefix: shownPrefix() }),
    ...(user === undefined ? {} : { user }),
    ...(endsAtMs === undefined ? {} : { endsAt: new Date(endsAtMs).toISOString() }),
    ...(rolesDigest === undefined ? {} : { rolesDigest }),
    ...(idleMs === undefined ? {} : { idleSeconds: idleMs / 1_000 }),
    ...(session !== ANONYMOUS && !session.can('see', ANY_CLUSTER) && { isLimited: true }),
  };
}

/**
 * Serves the user's sign-in state and permissions. The console's pages use them to decide whether to show the sign-in form, and which
 * actions to offer.
 * @param lines The cache of cluster reports, if the console shows a fleet.
 */
export function sessionRoutes(
  { ways }: Access,
  lines: Pick<FleetLines, 'read'> | undefined,
  savedFlags: SessionFacts['savedFlags'],
): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/session',
      {
        config: { needs: 'nothing', values: 'none', clusters: 'permitted' },
        schema: {
          ...answer('Returns the signed-in user and their permissions', sessionSchema),
          querystring: sessionQuerySchema,
        },
      },
      async (request) => {
        const { session, query } = request;
        // Prefetch the clusters' status reports. The page requests them next, and listing a thousand clusters is slow.
        if (session !== ANONYMOUS && query.renew !== 'false') lines?.read().catch(() => undefined);
        const facts = {
          ...describeSession(session, ways, query.cluster),
          ...(savedFlags !== undefined && clusterScope(request).has(savedFlags.cluster) && { savedFlags }),
        };
        return lines === undefined ? facts : { ...facts, hasFleet: true as const };
      },
    );
  };
}
