import { createHash } from 'node:crypto';
import { monotonicMs } from '@etcd-ops/core';
import type { Role } from '@etcd-ops/http-api';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { accessOf } from './route-access.ts';
import { listSeen, StreamedValues, truncatedName, type SeenList } from './seen-list.ts';
import type { SeenValue } from './seen-values.ts';

/** The details of an audit entry, such as key names and counts. They never include the values of etcd keys. */
export type AuditFacts = Readonly<Record<string, string | number | readonly string[]>>;

/** An audit entry, which records what a user did and the outcome. It never contains the value of an etcd key. */
export interface AuditLine extends SeenList {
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

/** Records an audit entry. `isRead` says that the request cannot change anything. The function MUST handle its own failures. */
export type Audit = (line: AuditLine, kind: { isRead: boolean }) => void;

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * Whether requests to a route that returns no values are audited. By default, they are if the route needs a higher permission than
     * `see`. A route that can return values is always audited.
     */
    isAudited?: boolean;
  }
  interface FastifyRequest {
    /** Details for the audit log that are not in the URL, such as the keys in a request body. */
    auditFacts: AuditFacts | undefined;
    /** What the `values` of the route's declaration receives. It is the JSON response, so only a handler that sends other data sets it. */
    auditedAnswer: unknown;
    /** The code of the error with which the request failed, which the error handler sets. */
    problemCode: string | undefined;
    /** The audit entry that was recorded when the response began. */
    auditLine: AuditLine | undefined;
    /** Records the outcome in the audit log, for work that continued after the HTTP response had begun. */
    recordEnd(outcome: string, facts: AuditFacts): void;
    /** Returns a function that records the values in each event of a stream, until `ended` aborts. */
    recordEvents(ended: AbortSignal): (event: unknown) => void;
  }
}

/** The path and query parameters that name what was read or changed. */
const AUDITED_PARAMS = ['moment', 'key', 'prefix', 'namespace', 'pin', 'secrets'];
/** A GET that shows the same revisions again is recorded only once within this time, because a page polls its value. */
const REPEATED_MS = 600_000;
const REMEMBERED_READS_MAX = 1_000;

/** Adds the hooks that write an audit entry for each request to an audited route, with the values that its response shows. */
export function recordActions(app: FastifyInstance, audit: Audit): void {
  const isRepeated = repeatFinder();
  const record = (request: FastifyRequest, line: AuditLine): void => {
    const { needs } = accessOf(request);
    audit(line, { isRead: request.method === 'GET' || needs === 'see' || needs === 'read' });
  };
  for (const name of ['auditFacts', 'auditedAnswer', 'problemCode', 'auditLine']) app.decorateRequest(name, undefined);
  app.decorateRequest('recordEnd', function (this: FastifyRequest, outcome: string, facts: AuditFacts) {
    const { auditLine: begun } = this;
    if (begun !== undefined) record(this, { ...begun, about: { ...begun.about, ...facts }, outcome });
  });
  app.decorateRequest('recordEvents', function (this: FastifyRequest, ended: AbortSignal) {
    const line = describeRequest(this, 'ok');
    const streamed = new StreamedValues((list) => record(this, { ...line, ...list }));
    ended.addEventListener('abort', () => streamed.flush(), { once: true });
    return (event: unknown) => streamed.add(valuesIn(event, this));
  });
  app.addHook('preSerialization', async (request, _reply, payload) => {
    request.auditedAnswer ??= payload;
  });
  // Record the entry before the response is sent, because an event stream may stay open for an hour.
  app.addHook('onSend', async (request, { statusCode }) => {
    const { needs = 'nothing', values = 'none' } = accessOf(request);
    const { isAudited = needs !== 'nothing' && needs !== 'see' } = request.routeOptions.config;
    if (!isAudited && values === 'none') return;
    // The poll of a value that has not changed shows nothing new.
    if ((request.auditedAnswer as { isUnchanged?: true } | undefined)?.isUnchanged === true) return;
    const isOk = statusCode < 400;
    const line: AuditLine = {
      ...describeRequest(request, isOk ? 'ok' : (request.problemCode ?? String(statusCode))),
      // An empty list says that a read has shown no value, as for a hidden Secret.
      ...(isOk &&
        request.method === 'GET' &&
        typeof values === 'function' &&
        request.auditedAnswer !== undefined && { seen: [] }),
      ...(isOk && (values === 'all' ? { sawAll: true } : listSeen(valuesIn(request.auditedAnswer, request)))),
    };
    request.auditLine = line;
    if (isOk && request.method === 'GET' && values !== 'all' && isRepeated(line)) return;
    record(request, line);
  });
}

function valuesIn(answer: unknown, request: FastifyRequest): SeenValue[] {
  const { values } = accessOf(request);
  return typeof values === 'function' && answer !== undefined ? values(answer as never, request as never) : [];
}

function describeRequest(request: FastifyRequest, outcome: string): AuditLine {
  const { session, routeOptions, ip, auditFacts } = request;
  // A query cannot replace a parameter of the path, such as the cluster.
  const parameters = { ...(request.query as object), ...(request.params as object) } as Record<string, unknown>;
  const { cluster } = (request.params ?? {}) as { cluster?: string };
  const named = AUDITED_PARAMS.flatMap((name) =>
    typeof parameters[name] === 'string' ? [[name, parameters[name]] as const] : [],
  );
  const about = withTruncatedNames({ ...Object.fromEntries(named), ...auditFacts });
  const role = session.roleFor(cluster);
  return {
    ...(session.user === undefined ? {} : { user: session.user }),
    ...(role === undefined ? {} : { role }),
    ...(cluster === undefined ? {} : { cluster }),
    action: `${request.method} ${routeOptions.url ?? ''}`,
    ...(Object.keys(about).length === 0 ? {} : { about }),
    outcome,
    // A socket has no address once the client has closed it. Source: Node's documentation of `socket.remoteAddress`.
    address: ip ?? 'unknown',
  };
}

/** Returns a function that says whether it has recently been called with the same entry. */
function repeatFinder(): (line: AuditLine) => boolean {
  const recordedMs = new Map<string, number>();
  return (line) => {
    // Only reads of a cluster are polled. A sign-in through a link or a provider is also a GET.
    if (line.cluster === undefined) return false;
    const digest = createHash('sha256').update(JSON.stringify(line)).digest('base64');
    if (monotonicMs() - (recordedMs.get(digest) ?? -Infinity) < REPEATED_MS) return true;
    if (recordedMs.size === REMEMBERED_READS_MAX) recordedMs.clear();
    recordedMs.set(digest, monotonicMs());
    return false;
  };
}

function withTruncatedNames(facts: AuditFacts): AuditFacts {
  return Object.fromEntries(
    Object.entries(facts).map(([name, fact]) => [
      name,
      typeof fact === 'number' ? fact : typeof fact === 'string' ? truncatedName(fact) : fact.map(truncatedName),
    ]),
  );
}
