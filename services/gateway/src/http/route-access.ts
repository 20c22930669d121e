import type { Right } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Session } from '../access/session.ts';
import { HttpProblem } from './refusal.ts';
import type { ListValues } from './seen-values.ts';

/** What every route declares in its `config`. The permission check, the audit log and the filter by label follow from it. */
export interface RouteAccess {
  /**
   * The permission that a session needs for this route. If the path has a `:cluster`, the permission must apply to that cluster. A route
   * with `nothing` needs no session.
   */
  needs: Right | 'nothing';
  /**
   * The values of etcd keys that a response can contain, even in part or as a diff: `none`, `all` those of a point in time, or the ones that
   * a function of `seen-values.ts` lists. The audit log records their keys and revisions.
   */
  values: 'none' | 'all' | ListValues;
  /**
   * The clusters that a response may name: `none`, only the `own` one in the path, or all that are `permitted`, because the session has the
   * permission `needs` for them. A route that reads data about several clusters must pass it through `clusterScope`.
   */
  clusters: 'none' | 'own' | 'permitted';
}

declare module 'fastify' {
  interface FastifyContextConfig extends RouteAccess {}
  interface FastifyRequest {
    session: Session;
  }
}

const API_PREFIX = '/api/';

export interface DeclaredRoute extends RouteAccess {
  method: string;
  url: string;
}

/** Returns the declaration of a request's route. It is empty for the static pages and for unknown paths. */
export function accessOf({ routeOptions }: Pick<FastifyRequest, 'routeOptions'>): Partial<RouteAccess> {
  return routeOptions.config;
}

/**
 * Makes the server fail at startup if an API route has no declaration, which Fastify's types allow. This applies to all routes that are
 * registered after the call.
 * @returns The list of API routes, which grows as routes are registered.
 */
export function requireDeclarations(app: FastifyInstance): readonly DeclaredRoute[] {
  const routes: DeclaredRoute[] = [];
  app.addHook('onRoute', ({ url, method, config }) => {
    if (!url.startsWith(API_PREFIX)) return;
    const { needs, values, clusters }: Partial<RouteAccess> = config ?? {};
    const name = `${String(method)} ${url}`;
    if (needs === undefined || values === undefined || clusters === undefined) {
      throw new Error(`${name} must declare config.needs, config.values and config.clusters`);
    }
    if (!url.includes('/:cluster') && (clusters === 'own' || values !== 'none')) {
      throw new Error(`${name} returns data of one cluster, so its path must name that cluster`);
    }
    routes.push(...[method].flat().map((one) => ({ method: one, url, needs, values, clusters })));
  });
  return routes;
}

/** Throws an HttpProblem if the session is missing the permission that the route needs. `read` is the permission to see values. */
export function checkRight(request: FastifyRequest): void {
  const { params, session } = request;
  const { needs } = accessOf(request);
  const { cluster } = (params ?? {}) as { cluster?: string };
  if (needs === undefined || needs === 'nothing' || session.can(needs, cluster)) return;
  // The response is the same for a cluster that does not exist, so it does not confirm a guessed name.
  if (cluster !== undefined && !session.can('see', cluster)) throw new HttpProblem('CLUSTER_HIDDEN');
  throw new HttpProblem(needs === 'read' ? 'VALUES_HIDDEN' : 'NOT_ALLOWED', needs);
}
