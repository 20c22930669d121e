import { readActions, type Bus } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import { auditPageSchema, auditQuerySchema, type AuditPage } from '@etcd-ops/http-api';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';
import { matchesFilter } from './audit-filter.ts';
import type { AuditLine } from './audit.ts';
import { clusterScope } from './cluster-scope.ts';
import { describeOutcome } from './audit-outcome.ts';
import { languageOf } from './problems.ts';

const PAGE_SIZE = 100;
const RECENT_MAX = 1_000;
/** How long one request looks for matching entries. The response then says where the next request continues. */
const SEARCH_MS_MAX = 1_000;

interface AuditTrail {
  /** Returns the actions whose sequence number is below `before`, newest first. */
  page(before: number | undefined): Promise<AuditPage>;
}

/** Returns the audit log that is stored in the fleet's NATS stream. It has the actions of all consoles. */
export function storedActions(bus: Bus): AuditTrail {
  return { page: async (before) => ({ ...(await readActions(bus, { before, limit: PAGE_SIZE })), isStored: true }) };
}

/** An in-memory audit log with the most recent actions of this process. */
export class RecentActions implements AuditTrail {
  readonly #actions: AuditPage['actions'] = [];
  #sequence = 0;

  add(line: AuditLine): void {
    // Skip a refusal that repeats the previous entry, and requests without a session, so that they do not push other entries out of the
    // log. A page polls a key's value every few seconds, and anyone can send requests that get rejected.
    const { sequence: _, time: _time, ...last } = this.#actions.at(-1) ?? {};
    const isFailedRead = line.action.startsWith('GET ') && line.outcome !== 'ok';
    if (isFailedRead && JSON.stringify(last) === JSON.stringify(line)) return;
    if (line.outcome === 'LINK_NEEDED' || line.outcome === 'SIGN_IN_NEEDED') return;
    const count = this.#actions.push({ sequence: ++this.#sequence, time: new Date().toISOString(), ...line });
    if (count > RECENT_MAX) this.#actions.shift();
  }

  async page(before = Infinity): Promise<AuditPage> {
    const older = this.#actions.filter(({ sequence }) => sequence < before);
    const actions = older.slice(-PAGE_SIZE).toReversed();
    return { actions, isStored: false, ...(older.length > PAGE_SIZE ? { next: actions.at(-1)!.sequence } : {}) };
  }
}

/** The route of the audit log. A user who administers only some clusters sees the actions on those clusters, plus all sign-ins. */
export function auditRoutes(trail: AuditTrail): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/audit',
      {
        config: { needs: 'admin', values: 'none', clusters: 'permitted', isAudited: false },
        schema: { ...answer('Lists the audit log', auditPageSchema), querystring: auditQuerySchema },
      },
      async (request) => {
        const { before, ...filter } = request.query;
        const scope = clusterScope(request);
        const endsMs = monotonicMs() + SEARCH_MS_MAX;
        const actions: AuditPage['actions'] = [];
        let page: AuditPage | undefined;
        do {
          page = await trail.page(page?.next ?? before);
          const permitted = page.actions.filter(({ cluster }) => cluster === undefined || scope.has(cluster));
          actions.push(...permitted.filter((action) => matchesFilter(action, filter)));
        } while (page.next !== undefined && actions.length < PAGE_SIZE && monotonicMs() < endsMs);
        const language = languageOf(request.headers['accept-language']);
        return { ...page, actions: actions.map((one) => ({ ...one, ...describeOutcome(one.outcome, language) })) };
      },
    );
  };
}
