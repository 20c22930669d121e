import type { Right } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Session } from '../access/session.ts';
import { HttpProblem } from './refusal.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * The permission that a session needs for this route. If the path has a `:cluster`, the permission must apply to that cluster. A route
     * with `nothing` needs no session.
     */
    needs?: Right | 'nothing';
  }
  interface FastifyRequest {
    session: Session;
  }
}

const API_PREFIX = '/api/';

export interface RouteRight {
  method: string;
  url: string;
  needs: Right | 'nothing';
}

/**
 * Makes the server fail at startup if an API route does not declare its permission. This applies to all routes that are registered after
 * the call.
 * @returns The list of API routes, which grows as routes are registered.
 */
export function requireRights(app: FastifyInstance): readonly RouteRight[] {
  const rights: RouteRight[] = [];
  app.addHook('onRoute', ({ url, method, config }) => {
    if (!url.startsWith(API_PREFIX)) return;
    const { needs } = config ?? {};
    if (needs !== undefined) {
      rights.push(...[method].flat().map((one) => ({ method: one, url, needs })));
      return;
    }
    throw new Error(`${String(method)} ${url} has no config.needs, so it would be open to every session`);
  });
  return rights;
}

/** Throws an HttpProblem if the session is missing the permission that the route needs. `read` is the permission to see values. */
export function checkRight({ routeOptions, params, session }: FastifyRequest): void {
  const { needs } = routeOptions.config;
  const { cluster } = (params ?? {}) as { cluster?: string };
  if (needs === undefined || needs === 'nothing' || session.can(needs, cluster)) return;
  throw new HttpProblem(needs === 'read' ? 'VALUES_HIDDEN' : 'NOT_ALLOWED', needs);
}
