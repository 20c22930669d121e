import { requireFewValues } from '@etcd-ops/bus';
import cookie from '@fastify/cookie';
import helmet from '@fastify/helmet';
import type { SessionFacts } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { ANONYMOUS, type Session } from '../access/session.ts';
import { HttpProblem, type RefusalCode } from './refusal.ts';
import { accessOf, checkRight, requireDeclarations, type DeclaredRoute } from './route-access.ts';

const SELF = ["'self'"];

/** The method by which users get a session: a one-time link on this machine, or a sign-in. */
export interface Access extends Disposable {
  /** The secret that signs cookies, if this method signs them. */
  secret?: string;
  /** The error code for requests without a session. */
  refusal: RefusalCode;
  /** Whether the static pages are served without a session. */
  hasPublicPages: boolean;
  /** @throws HttpProblem for requests from pages of other sites. */
  checkOrigin(request: FastifyRequest): void;
  find(request: FastifyRequest, reply: FastifyReply): Promise<Session | undefined>;
  /** The sign-in methods to offer, and the name of the OIDC provider. */
  ways: Pick<SessionFacts, 'ways' | 'provider'>;
  addRoutes(app: FastifyInstance): Promise<void>;
}

/**
 * Rejects a request if it has no session, or if the session does not have the permission that the route needs.
 * @returns The declarations of all API routes, including routes that are registered later.
 */
export async function guard(app: FastifyInstance, access: Access): Promise<readonly DeclaredRoute[]> {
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
    // HSTS is off because it applies to a whole host name, so browsers would use HTTPS for every server on this machine.
    strictTransportSecurity: false,
    referrerPolicy: { policy: 'no-referrer' },
  });
  // Accept only JSON bodies, because a form on another site can send plain text but not JSON.
  app.removeContentTypeParser('text/plain');
  app.addHook('preValidation', async ({ body }) => requireFewValues(body));
  app.addHook('onRequest', async (request, reply) => {
    request.session = ANONYMOUS;
    // Keys and values must not stay in the browser's cache.
    void reply.header('cache-control', 'no-store');
    access.checkOrigin(request);
    const session = await access.find(request, reply);
    if (session !== undefined) request.session = session;
    const { needs } = accessOf(request);
    const isOpen = needs === 'nothing' || (needs === undefined && access.hasPublicPages);
    if (session === undefined && !isOpen) throw new HttpProblem(access.refusal);
    checkRight(request);
  });
  return requireDeclarations(app);
}
