import { randomBytes } from 'node:crypto';
import { sessionSchema, signInSchema, signOutQuerySchema, type SessionFacts, type SignIn } from '@etcd-ops/http-api';
import rateLimit from '@fastify/rate-limit';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { readSessionKey, type AccessConfig } from '../access/access-config.ts';
import { EndedInMemory, type EndedSessions } from '../access/ended-sessions.ts';
import type { Grant, Labels } from '../access/grants.ts';
import { OidcProvider, signInSecretsSchema, type SignInSecrets, providerErrorOf } from '../access/oidc-provider.ts';
import { PasswordCheck } from '../access/password-check.ts';
import { ANONYMOUS, type Session } from '../access/session.ts';
import { SignedSessions, type Claims, type Identity } from '../access/signed-sessions.ts';
import type { Users } from '../access/users.ts';
import { basePathOf } from './base-path.ts';
import type { Access } from './guard.ts';
import { cookieName } from './link-access.ts';
import { HttpProblem } from './refusal.ts';
import { answer } from './answers.ts';
import { describeSession } from './session-routes.ts';

export interface SignInOptions {
  config: AccessConfig;
  /** The store of local users. Without it, users can sign in only through the OIDC provider. */
  users?: Users | undefined;
  /** The store of revoked sessions. The default is in memory, which suits a single replica. */
  ended?: EndedSessions | undefined;
  /** Returns the labels of a cluster, for roles that are limited to some clusters. */
  labelsOf?: ((cluster: string) => Labels | undefined) | undefined;
}

const SIGN_IN_ROUTE = { needs: 'nothing', values: 'none', clusters: 'none', isAudited: true } as const;
const OIDC_PATH = '/sign-in/oidc';
const OIDC_CALLBACK = `${OIDC_PATH}/callback`;
/** The time window of all rate limits. */
const LIMIT_WINDOW_MS = 600_000;
const ATTEMPTS_BY_USER = 20;
/** The limit of sign-in attempts per IP address. It is high because many users may share a company's address. */
const ATTEMPTS_BY_ADDRESS = 100;
/** The limit of OIDC callbacks per IP address. Each callback causes a request to the provider. */
const PROVIDER_ANSWERS_BY_ADDRESS = 1_000;
const KEY_LENGTH_MIN = 32;
const LOOPBACK = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;

/** Allows access to users who sign in with a password or through an OpenID Connect provider. */
export class SignInAccess implements Access {
  readonly refusal = 'SIGN_IN_NEEDED';
  /** The static pages hold no data, and include the sign-in form. */
  readonly hasPublicPages = true;
  readonly ways: Pick<SessionFacts, 'ways' | 'provider'>;
  /** Signs the cookies. */
  readonly secret: string;
  readonly #base: string;
  readonly #sessions: SignedSessions;
  readonly #passwords: PasswordCheck | undefined;
  readonly #provider: OidcProvider | undefined;

  private constructor({ config, users, ended, labelsOf }: SignInOptions, secret: string) {
    const { oidc, url, idle, lifetime } = config;
    this.secret = secret;
    this.#base = basePathOf(url);
    this.#passwords = users === undefined ? undefined : new PasswordCheck(users);
    this.#provider =
      oidc === undefined ? undefined : new OidcProvider(oidc, new URL(`${this.#base}${OIDC_CALLBACK}`, url).href);
    this.ways = {
      ways: [...(users === undefined ? [] : ['password' as const]), ...(oidc === undefined ? [] : ['oidc' as const])],
      ...(oidc === undefined ? {} : { provider: oidc.name }),
    };
    this.#sessions = new SignedSessions({
      idleMs: idle,
      lifetimeMs: lifetime,
      ended: ended ?? new EndedInMemory(lifetime),
      labelsOf: labelsOf ?? (() => undefined),
      grantsOf: async (claims) => await this.#grantsOf(claims, users),
    });
  }

  /** @throws EtcdOpsError CONFIG_INVALID if the session key cannot be read. */
  static async open(options: SignInOptions): Promise<SignInAccess> {
    const { ended, config } = options;
    const { sessionKeyFile } = config;
    const secret =
      // Generate a new session key at each start, unless revoked sessions are stored outside this process. A restart forgets in-memory
      // revocations, so keeping the key would make revoked sessions valid again.
      sessionKeyFile === undefined || ended === undefined
        ? randomBytes(KEY_LENGTH_MIN).toString('base64')
        : await readSessionKey(sessionKeyFile, KEY_LENGTH_MIN);
    return new SignInAccess(options, secret);
  }

  /**
   * Protects against cross-site request forgery by checking `Sec-Fetch-Site` and `Origin`, which browsers add and pages cannot change. A
   * request with neither header does not come from a browser, and is allowed. Go's `http.CrossOriginProtection` has the same rules.
   */
  checkOrigin({ method, url, headers, host }: FastifyRequest): void {
    // Allow GET requests for the pages from any origin, so that links on other sites work.
    if (method === 'GET' && !url.startsWith('/api/')) return;
    const site = headers['sec-fetch-site'];
    // `none` means that the user opened the URL directly.
    if (site === 'same-origin' || site === 'none') return;
    if (site === undefined && (headers.origin === undefined || hostOf(headers.origin) === host.toLowerCase())) return;
    throw new HttpProblem('CROSS_SITE');
  }

  async find(request: FastifyRequest, reply: FastifyReply): Promise<Session | undefined> {
    const found = await this.#readSession(request);
    // Each tab asks regularly whether its session has ended, which must not keep the session alive.
    const renews = (request.query as { renew?: string } | undefined)?.renew !== 'false';
    if (renews && found?.renewed !== undefined) this.#setSessionCookie(request, reply, found.renewed);
    return found?.session;
  }

  async addRoutes(app: FastifyInstance): Promise<void> {
    await app.register(rateLimit, { global: false });
    await app.register(this.#sessionRoutes(), { prefix: '/api/v1/session' });
    if (this.#provider !== undefined) this.#addProviderRoutes(app, this.#provider);
  }

  [Symbol.dispose](): void {
    this.#sessions[Symbol.dispose]();
  }

  async #grantsOf(
    { way, user, groups, beganMs }: Claims,
    users: Users | undefined,
  ): Promise<readonly Grant[] | undefined> {
    if (way === 'oidc') return this.#provider?.grantsOf(groups);
    const found = await users?.find(user);
    // A session that began before the password was changed has ended.
    return found === undefined || beganMs < Date.parse(found.passwordChangedAt) ? undefined : found.grants;
  }

  #sessionRoutes(): FastifyPluginAsyncZod {
    return async (app) => {
      const limits = [
        app.createRateLimit({ max: ATTEMPTS_BY_ADDRESS, timeWindow: LIMIT_WINDOW_MS, keyGenerator: ({ ip }) => ip }),
        app.createRateLimit({
          max: ATTEMPTS_BY_USER,
          timeWindow: LIMIT_WINDOW_MS,
          keyGenerator: ({ body }) => (body as SignIn).user.trim().normalize('NFC'),
        }),
      ];
      app.post(
        '/',
        {
          config: SIGN_IN_ROUTE,
          schema: { ...answer('Signs in with a password', sessionSchema), body: signInSchema },
        },
        async (request, reply) => {
          checkEncrypted(request);
          for (const limit of limits) await enforceRateLimit(limit, request, reply);
          const { user, password } = request.body;
          if (this.#passwords === undefined) throw new HttpProblem('SIGN_IN_REFUSED');
          const checked = await this.#passwords.check(user, password);
          // Too many passwords are being checked at the same time.
          if (checked === undefined) throw new HttpProblem('TOO_MANY_SIGN_INS');
          const { isRight, name } = checked;
          // Record only known user names, because an unknown name may be a password typed into the wrong field.
          if (name !== undefined) request.auditFacts = { user: name };
          if (!isRight || name === undefined) throw new HttpProblem('SIGN_IN_REFUSED');
          await this.#beginSession(request, reply, { way: 'password', user: name, groups: [] });
          return describeSession(request.session, this.ways);
        },
      );
      app.delete(
        '/',
        {
          config: SIGN_IN_ROUTE,
          schema: { ...answer('Signs out', sessionSchema), querystring: signOutQuerySchema },
        },
        async (request, reply) => {
          const found = await this.#readSession(request);
          if (found !== undefined) await this.#sessions.end(found.claims, request.query.everywhere);
          const { name, options } = this.#sessionCookie(request);
          void reply.clearCookie(name, options);
          return { isSignedIn: false, rights: [], ...this.ways };
        },
      );
    };
  }

  #addProviderRoutes(app: FastifyInstance, provider: OidcProvider): void {
    const oidcCookie = (request: FastifyRequest) => {
      const { name, options } = this.#sessionCookie(request);
      // SameSite must be Lax, so that the browser sends this cookie when the OIDC provider's site redirects back to the console.
      return { name: `${name}-oidc`, options: { ...options, sameSite: 'lax' as const } };
    };
    const limit = app.createRateLimit({
      max: PROVIDER_ANSWERS_BY_ADDRESS,
      timeWindow: LIMIT_WINDOW_MS,
      keyGenerator: ({ ip }) => ip,
    });
    app.get(OIDC_PATH, { config: SIGN_IN_ROUTE, schema: { hide: true } }, async (request, reply) => {
      checkEncrypted(request);
      const { url, secrets } = await orProviderFailed(request, provider.begin());
      const { name, options } = oidcCookie(request);
      const content = Buffer.from(JSON.stringify(secrets)).toString('base64url');
      return reply.setCookie(name, content, options).redirect(url.href, 303);
    });
    app.get(OIDC_CALLBACK, { config: SIGN_IN_ROUTE, schema: { hide: true } }, async (request, reply) => {
      const { name, options } = oidcCookie(request);
      const secrets = readSignInSecrets(request, name);
      void reply.clearCookie(name, options);
      if (secrets === undefined) throw new HttpProblem('PROVIDER_FAILED');
      await enforceRateLimit(limit, request, reply);
      const [, query = ''] = request.url.split('?');
      const { hasTooManyGroups, ...identity } = await orProviderFailed(request, provider.finish(query, secrets));
      const hasRole = provider.grantsOf(identity.groups).length > 0;
      if (hasTooManyGroups) {
        request.auditFacts = { user: identity.user, reason: 'the provider left out the groups: there are too many' };
      } else if (!hasRole) request.auditFacts = { reason: 'no grant applies to the groups that the provider sent' };
      if (hasTooManyGroups && !hasRole) throw new HttpProblem('TOO_MANY_GROUPS');
      await this.#beginSession(request, reply, identity);
      return reply.redirect(`${this.#base}/`, 303);
    });
  }

  async #beginSession(request: FastifyRequest, reply: FastifyReply, identity: Identity): Promise<void> {
    const content = this.#sessions.begin(identity);
    this.#setSessionCookie(request, reply, content);
    request.session = (await this.#sessions.find(content))?.session ?? ANONYMOUS;
  }

  async #readSession(request: FastifyRequest): ReturnType<SignedSessions['find']> {
    const content = readSigned(request, this.#sessionCookie(request).name);
    return content === undefined ? undefined : await this.#sessions.find(content);
  }

  #setSessionCookie(request: FastifyRequest, reply: FastifyReply, content: string): void {
    const { name, options } = this.#sessionCookie(request);
    void reply.setCookie(name, content, options);
  }

  /** Returns the session cookie's name and options. Browsers accept the `__Host-` prefix only over TLS, and only for exactly this host. */
  #sessionCookie(request: FastifyRequest) {
    const isSecure = request.protocol === 'https';
    return {
      name: isSecure ? '__Host-etcd-ops' : cookieName(request),
      options: { path: '/', httpOnly: true, sameSite: 'strict' as const, secure: isSecure, signed: true },
    };
  }
}

async function enforceRateLimit(
  limit: ReturnType<FastifyInstance['createRateLimit']>,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const state = await limit(request);
  // `isAllowed` is true only for a client on the plugin's allow list.
  if (state.isAllowed || !state.isExceeded) return;
  void reply.header('retry-after', state.ttlInSeconds);
  throw new HttpProblem('TOO_MANY_SIGN_INS');
}

function readSigned(request: FastifyRequest, name: string): string | undefined {
  const { valid, value } = request.unsignCookie(request.cookies[name] ?? '');
  return valid ? value : undefined;
}

function readSignInSecrets(request: FastifyRequest, name: string): SignInSecrets | undefined {
  const content = readSigned(request, name);
  if (content === undefined) return undefined;
  const { data } = signInSecretsSchema.safeParse(JSON.parse(Buffer.from(content, 'base64url').toString()));
  return data === undefined || data.expiresMs < Date.now() ? undefined : data;
}

/** Requires HTTPS, except for loopback hosts, whose traffic crosses no network. */
function checkEncrypted({ protocol, host }: FastifyRequest): void {
  if (protocol !== 'https' && !LOOPBACK.test(host)) throw new HttpProblem('TLS_NEEDED');
}

/** Awaits a request to the provider. The cause of a failure goes only to the audit log, and the user gets a general error. */
async function orProviderFailed<Result>(request: FastifyRequest, step: Promise<Result>): Promise<Result> {
  try {
    return await step;
  } catch (error) {
    const code = providerErrorOf(error);
    request.auditFacts = { reason: reasonOf(error), ...(code === undefined ? {} : { providerError: code }) };
    throw new HttpProblem('PROVIDER_FAILED');
  }
}

/** Joins the messages of an error and its causes. Other fields are left out, because they may hold the provider's response. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  return error.cause instanceof Error ? `${error.message}: ${reasonOf(error.cause)}` : error.message;
}

function hostOf(origin: string): string | undefined {
  return URL.parse(origin)?.host;
}
