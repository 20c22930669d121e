import type { Role } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyRequest } from 'fastify';

/** Names of keys, counts and the like; never values. */
export type AuditFacts = Readonly<Record<string, string | number | readonly string[]>>;

/** What a user did, and how it ended. It never contains a value. */
export interface AuditLine {
  /** It is absent for the loopback link, and for a sign-in attempt with an unknown user. */
  user?: string;
  /** The highest role that the user has for the cluster. */
  role?: Role;
  cluster?: string;
  /** Method and route: `POST /api/v1/clusters/:cluster/live/writes`. */
  action: string;
  about?: AuditFacts;
  /** `ok`, or the code of the problem. */
  outcome: string;
  address: string;
}

/** Records an audit entry. It MUST handle its own failures. */
export type Audit = (line: AuditLine) => void;

declare module 'fastify' {
  interface FastifyContextConfig {
    /** By default, routes that need more than `see` are recorded. */
    isAudited?: boolean;
  }
  interface FastifyRequest {
    /** Facts for the audit that are not in the address, such as the keys of a body. */
    auditFacts: AuditFacts | undefined;
    problemCode: string | undefined;
    /** What was recorded when the answer began. */
    auditLine: AuditLine | undefined;
    /** Records the outcome of work that continued after the response had begun. */
    recordEnd(outcome: string, facts: AuditFacts): void;
  }
}

/** The path and query parameters that name what was read or changed. */
const AUDITED_PARAMS = ['moment', 'key', 'prefix', 'namespace', 'pin', 'secrets'];
/** A key may have hundreds of kilobytes; longer names are cut. */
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
  // The line is recorded before the answer is sent, because a live view may stay open for an hour.
  app.addHook('onSend', async (request, reply) => {
    const { session, routeOptions, ip, auditFacts, problemCode } = request;
    const { needs = 'nothing', isAudited = needs !== 'nothing' && needs !== 'see' } = routeOptions.config;
    if (!isAudited) return;
    const parameters = { ...(request.params as object), ...(request.query as object) } as Record<string, unknown>;
    const { cluster } = parameters;
    const named = AUDITED_PARAMS.flatMap((name) =>
      typeof parameters[name] === 'string' ? [[name, parameters[name]] as const] : [],
    );
    const about = shortened({ ...Object.fromEntries(named), ...auditFacts });
    const role = session.roleFor(typeof cluster === 'string' ? cluster : undefined);
    const line: AuditLine = {
      ...(session.user === undefined ? {} : { user: session.user }),
      ...(role === undefined ? {} : { role }),
      ...(typeof cluster === 'string' ? { cluster } : {}),
      action: `${request.method} ${routeOptions.url ?? ''}`,
      ...(Object.keys(about).length === 0 ? {} : { about }),
      outcome: reply.statusCode < 400 ? 'ok' : (problemCode ?? String(reply.statusCode)),
      address: ip,
    };
    request.auditLine = line;
    audit(line);
  });
}

function shortened(facts: AuditFacts): AuditFacts {
  const cut = (name: string): string =>
    name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}... (${name.length} characters)` : name;
  return Object.fromEntries(
    Object.entries(facts).map(([name, fact]) => [
      name,
      typeof fact === 'number' ? fact : typeof fact === 'string' ? cut(fact) : fact.map(cut),
    ]),
  );
}
