import cookie from '@fastify/cookie';
import helmet from '@fastify/helmet';
import type { SessionFacts } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { ANONYMOUS, type Session } from '../access/session.ts';
import { HttpProblem, type RefusalCode } from './refusal.ts';
import { checkRight, requireRights, type RouteRight } from './rights.ts';

const SELF = ["'self'"];

/** How people get a session: by a link on this machine, or by signing in. */
export interface Access extends Disposable {
  /** Signs cookies, if any are signed. */
  secret?: string;
  /** HttpProblem for requests without a session. */
  refusal: RefusalCode;
  /** Says whether a request that needs no right also needs no session, as the pages do on which one signs in. */
  isPublic(request: FastifyRequest): boolean;
  /** @throws HttpProblem for requests from pages of other sites. */
  checkOrigin(request: FastifyRequest): void;
  find(request: FastifyRequest, reply: FastifyReply): Promise<Session | undefined>;
  /** The sign-in methods to offer, and the name of the OIDC provider. */
  ways: Pick<SessionFacts, 'ways' | 'provider'>;
  addRoutes(app: FastifyInstance): Promise<void>;
}

/**
 * Admits only requests with a session and the right that their route needs.
 * @returns the rights of all routes of the API, also of those that are added later.
 */
export async function guard(app: FastifyInstance, access: Access): Promise<readonly RouteRight[]> {
  await app.register(cookie, access.secret === undefined ? {} : { secret: access.secret });
  await app.register(helmet, {
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'none'"],
        scriptSrc: SELF,
        styleSrc: SELF,
        imgSrc: SELF,
        fontSrc: SELF,
        connectSrc: SELF,
        frameAncestors: ["'none'"],
        baseUri: ["'none'"],
        formAction: ["'none'"],
      },
    },
    // HSTS applies to a host name, so browsers would then use HTTPS for every server on this machine.
    strictTransportSecurity: false,
    referrerPolicy: { policy: 'no-referrer' },
  });
  // A form of another site can send text, but not JSON.
  app.removeContentTypeParser('text/plain');
  app.addHook('onRequest', async (request, reply) => {
    request.session = ANONYMOUS;
    // Keys and values must not stay in the browser's cache.
    void reply.header('cache-control', 'no-store');
    access.checkOrigin(request);
    const session = await access.find(request, reply);
    if (session !== undefined) request.session = session;
    const { needs } = request.routeOptions.config;
    const isOpen = needs === 'nothing' || (needs === undefined && access.isPublic(request));
    if (session === undefined && !isOpen) throw new HttpProblem(access.refusal);
    checkRight(request);
  });
  return requireRights(app);
}
