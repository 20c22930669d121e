import type { Role } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyRequest } from 'fastify';

/** The details of an audit entry, such as key names and counts. They never include the values of etcd keys. */
export type AuditFacts = Readonly<Record<string, string | number | readonly string[]>>;

/** An audit entry, which records what a user did and the outcome. It never contains the value of an etcd key. */
export interface AuditLine {
  /** The user name. It is absent if the user signed in with a one-time link, or if somebody tried to sign in with an unknown name. */
  user?: string;
  /** The highest role that the user has for the cluster. */
  role?: Role;
  cluster?: string;
  /** The HTTP method and the route, such as `POST /api/v1/clusters/:cluster/live/writes`. */
  action: string;
  about?: AuditFacts;
  /** The outcome, which is `ok` or an error code. */
  outcome: string;
  address: string;
}

/** Records an audit entry. It MUST handle its own failures. */
export type Audit = (line: AuditLine) => void;

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Whether requests to this route are audited. By default, a route is audited if it needs a higher permission than `see`. */
    isAudited?: boolean;
  }
  interface FastifyRequest {
    /** Details for the audit log that are not in the URL, such as the keys in a request body. */
    auditFacts: AuditFacts | undefined;
    /** The code of the error with which the request failed, which the error handler sets. */
    problemCode: string | undefined;
    /** The audit entry that was recorded when the response began. */
    auditLine: AuditLine | undefined;
    /** Records the outcome in the audit log, for work that continued after the HTTP response had begun. */
    recordEnd(outcome: string, facts: AuditFacts): void;
  }
}

/** The path and query parameters that name what was read or changed. */
const AUDITED_PARAMS = ['moment', 'key', 'prefix', 'namespace', 'pin', 'secrets'];
/** The maximum length of a name in the audit log. Longer names are truncated, because a key may have hundreds of kilobytes. */
const NAME_LENGTH_MAX = 500;

/** Adds the hook that writes an audit entry for each request to an audited route. */
export function recordActions(app: FastifyInstance, audit: Audit): void {
  app.decorateRequest('auditFacts', undefined);
  app.decorateRequest('problemCode', undefined);
  app.decorateRequest('auditLine', undefined);
  app.decorateRequest('recordEnd', function (this: FastifyRequest, outcome: string, facts: AuditFacts) {
    const { auditLine: begun } = this;
    if (begun !== undefined) audit({ ...begun, about: { ...begun.about, ...facts }, outcome });
  });
  // Record the entry before the response is sent, because an event stream may stay open for an hour.
  app.addHook('onSend', async (request, reply) => {
    const { session, routeOptions, ip, auditFacts, problemCode } = request;
    const { needs = 'nothing', isAudited = needs !== 'nothing' && needs !== 'see' } = routeOptions.config;
    if (!isAudited) return;
    const parameters = { ...(request.params as object), ...(request.query as object) } as Record<string, unknown>;
    const { cluster } = parameters;
    const named = AUDITED_PARAMS.flatMap((name) =>
      typeof parameters[name] === 'string' ? [[name, parameters[name]] as const] : [],
    );
    const about = withTruncatedNames({ ...Object.fromEntries(named), ...auditFacts });
    const role = session.roleFor(typeof cluster === 'string' ? cluster : undefined);
    const line: AuditLine = {
      ...(session.user === undefined ? {} : { user: session.user }),
      ...(role === undefined ? {} : { role }),
      ...(typeof cluster === 'string' ? { cluster } : {}),
      action: `${request.method} ${routeOptions.url ?? ''}`,
      ...(Object.keys(about).length === 0 ? {} : { about }),
      outcome: reply.statusCode < 400 ? 'ok' : (problemCode ?? String(reply.statusCode)),
      // A socket has no address once the client has closed it. Source: Node's documentation of `socket.remoteAddress`.
      address: ip ?? 'unknown',
    };
    request.auditLine = line;
    audit(line);
  });
}

function withTruncatedNames(facts: AuditFacts): AuditFacts {
  const cut = (name: string): string =>
    name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}... (${name.length} characters)` : name;
  return Object.fromEntries(
    Object.entries(facts).map(([name, fact]) => [
      name,
      typeof fact === 'number' ? fact : typeof fact === 'string' ? cut(fact) : fact.map(cut),
    ]),
  );
}
