import { randomBytes } from 'node:crypto';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Session } from '../access/session.ts';
import type { Access } from './guard.ts';
import { HttpProblem } from './refusal.ts';

const LINK_PATH = '/open';
const LOOPBACK = new Set(['127.0.0.1', 'localhost', '[::1]']);

/** Allows only browsers on this machine that opened a one-time link. Links and sessions are lost when the process exits. */
export class LinkAccess implements Access {
  readonly refusal = 'LINK_NEEDED';
  readonly hasPublicPages = false;
  readonly ways = { ways: ['link' as const] };
  readonly #links = new Set<string>();
  readonly #sessions = new Map<string, Session>();
  readonly #ended = new AbortController();

  newLink(): string {
    const secret = newSecret();
    this.#links.add(secret);
    return `${LINK_PATH}?link=${secret}`;
  }

  /**
   * Rejects DNS rebinding and requests from other web pages. An unknown Host header means that another site has pointed its host name at
   * this machine. Sec-Fetch-Site reveals requests from pages on other ports of this machine. These must be rejected, because browsers
   * attach the console's cookie to them.
   */
  checkOrigin({ headers }: FastifyRequest): void {
    const name = (headers.host ?? '').replace(/:\d+$/, '').toLowerCase();
    const site = headers['sec-fetch-site'] ?? 'none';
    if (LOOPBACK.has(name) && (site === 'none' || site === 'same-origin')) return;
    throw new HttpProblem('OTHER_PAGE');
  }

  async find(request: FastifyRequest): Promise<Session | undefined> {
    return this.#sessions.get(request.cookies[cookieName(request)] ?? '');
  }

  async addRoutes(app: FastifyInstance): Promise<void> {
    app.get<{ Querystring: { link?: string } }>(
      LINK_PATH,
      { schema: { hide: true }, config: { needs: 'nothing', values: 'none', clusters: 'none', isAudited: true } },
      async (request, reply) => this.#redeemLink(request, reply),
    );
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
  }

  /** Exchanges a link for a session cookie. A link that has been used still redirects a browser that has a session. */
  #redeemLink(request: FastifyRequest<{ Querystring: { link?: string } }>, reply: FastifyReply): FastifyReply {
    if (this.#links.delete(request.query.link ?? '')) {
      const secret = newSecret();
      request.session = { user: undefined, can: () => true, roleFor: () => 'admin', ended: this.#ended.signal };
      this.#sessions.set(secret, request.session);
      void reply.setCookie(cookieName(request), secret, { path: '/', httpOnly: true, sameSite: 'strict' });
    } else if (!this.#sessions.has(request.cookies[cookieName(request)] ?? '')) {
      throw new HttpProblem('LINK_NEEDED');
    }
    return reply.redirect('/', 303);
  }
}

/**
 * Returns the cookie name, which includes the port. Browsers share cookies between ports, so two consoles on one machine would otherwise
 * overwrite each other's cookie.
 */
export function cookieName({ socket }: FastifyRequest): string {
  return `etcd-ops-${socket.localPort ?? 0}`;
}

function newSecret(): string {
  return randomBytes(32).toString('base64url');
}
