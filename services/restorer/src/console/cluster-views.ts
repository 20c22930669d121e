import { flushEvents, type ViewName, type ViewRequest } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  issueText,
  monotonicMs,
  readClusterRecord,
  responseTimeout,
  retentionPolicyOf,
  type MomentCacheOptions,
} from '@etcd-ops/core';
import { findRetention } from '@etcd-ops/actions/retention';
import { summarizePolicy } from '@etcd-ops/texts/retention';
import {
  activityQuerySchema,
  deletedQuerySchema,
  findMomentQuerySchema,
  historyQuerySchema,
  momentIdSchema,
  planRequestSchema,
  searchQuerySchema,
  treeQuerySchema,
  usageQuerySchema,
  valueQuerySchema,
  valueSearchQuerySchema,
} from '@etcd-ops/actions/browse/schemas';
import type { IdentityLoader, ServiceContext } from '@etcd-ops/service-kit';
import { LocalReads, RepositorySource } from '@etcd-ops/actions/browse';
import type { z } from 'zod';
import { specOf } from '../accept-request.ts';

export interface ClusterViewsOptions {
  service: Pick<ServiceContext, 'bus' | 'clusters' | 'openStore' | 'secrets'>;
  cache: MomentCacheOptions;
  identitiesAtHand: IdentityLoader;
}

/** How long an opened repository is reused. It is then opened again, because its location and its decryption keys may have changed. */
const SOURCE_TTL_MS = 60_000;
const RECORD_TIMEOUT_MS = 5_000;
/** A placeholder that the retention options require. It has no effect here, because the console shows retention only for full snapshots. */
const ORPHAN_GRACE_MS = 3_600_000;

/** Reads repositories on behalf of the web console, which has no access to the stores or the decryption keys. */
export class ClusterViews implements AsyncDisposable {
  readonly #options: ClusterViewsOptions;
  readonly #reads: LocalReads;
  readonly #sourcesAtMs = new Map<string, number>();

  constructor(options: ClusterViewsOptions) {
    this.#options = options;
    this.#reads = new LocalReads([], options.cache);
  }

  /**
   * Returns the data for one view of the console.
   * @throws EtcdOpsError USAGE, or any error from reading the backups.
   */
  async read(request: ViewRequest): Promise<unknown> {
    await this.#refresh(request.cluster);
    return await readView(this.#reads, request);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reads[Symbol.asyncDispose]();
  }

  async #refresh(cluster: string): Promise<void> {
    const { service, identitiesAtHand } = this.#options;
    const spec = specOf(service, cluster);
    const nowMs = monotonicMs();
    if (nowMs - (this.#sourcesAtMs.get(cluster) ?? 0) < SOURCE_TTL_MS) return;
    const [store, identities] = await Promise.all([service.openStore(spec.store), identitiesAtHand(spec.name)]);
    // Read the retention policy in effect from the cluster record in the repository. That policy may keep more backups than the cluster's
    // settings do. If the record cannot be read, the policy in effect is unknown.
    const inForce = await readClusterRecord(store, cluster, { signal: responseTimeout(RECORD_TIMEOUT_MS) })
      .then((record) => findRetention(record, { spec, location: spec.store }))
      .catch(() => undefined);
    this.#reads.add(
      new RepositorySource({
        name: cluster,
        store,
        identities,
        flush: (options) => flushEvents(service.bus, cluster, options),
        isTranslated: false,
        flags: ['--cluster-name', cluster],
        retention: {
          policy: retentionPolicyOf({ ...(inForce ?? spec.retention), timeZone: spec.timezone }),
          summary: inForce && summarizePolicy(inForce),
          orphanGraceMs: ORPHAN_GRACE_MS,
        },
      }),
    );
    this.#sourcesAtMs.set(cluster, nowMs);
  }
}

/** Answers the request for a view from repositories that this process has opened. */
export async function readView(
  reads: LocalReads,
  { cluster, view, moment = '', query = {} }: ViewRequest,
): Promise<unknown> {
  return await VIEW_READERS[view](reads, { cluster, moment, query });
}

interface ViewArguments {
  cluster: string;
  /** The id of a point in time. It is empty for views of the whole repository. */
  moment: string;
  query: unknown;
}

const VIEW_READERS: Readonly<Record<ViewName, (reads: LocalReads, momentRef: ViewArguments) => Promise<unknown>>> = {
  timeline: async (reads, { cluster }) => await reads.timeline(cluster),
  activity: async (reads, { cluster, query }) => await reads.activity(cluster, parse(activityQuerySchema, query)),
  findMoment: async (reads, { cluster, query }) => await reads.findMoment(cluster, parse(findMomentQuerySchema, query)),
  history: async (reads, { cluster, query }) => await reads.history(cluster, parse(historyQuerySchema, query)),
  deleted: async (reads, { cluster, query }) => await reads.deleted(cluster, parse(deletedQuerySchema, query)),
  open: async (reads, momentRef) => await reads.open(momentOf(momentRef)),
  tree: async (reads, momentRef) => await reads.tree(momentOf(momentRef), parse(treeQuerySchema, momentRef.query)),
  usage: async (reads, momentRef) => await reads.usage(momentOf(momentRef), parse(usageQuerySchema, momentRef.query)),
  search: async (reads, momentRef) =>
    await reads.search(momentOf(momentRef), parse(searchQuerySchema, momentRef.query)),
  searchValues: async (reads, momentRef) =>
    await reads.searchValues(momentOf(momentRef), parse(valueSearchQuerySchema, momentRef.query)),
  value: async (reads, momentRef) => await reads.value(momentOf(momentRef), parse(valueQuerySchema, momentRef.query)),
  plan: async (reads, momentRef) =>
    await reads.planAgainstBackup(momentOf(momentRef), parse(planRequestSchema, momentRef.query)),
  past: async (reads, momentRef) =>
    await reads.keysToUndelete(momentOf(momentRef), parse(planRequestSchema, momentRef.query)),
};

function momentOf({ cluster, moment }: ViewArguments): { cluster: string; moment: string } {
  return { cluster, moment: parse(momentIdSchema, moment) };
}

function parse<Value>(schema: z.ZodType<Value>, given: unknown): Value {
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0]!;
  const [field, { en, zh }] = [issue.path.join('.'), issueText(issue)];
  throw new EtcdOpsError('USAGE', {
    message: { en: `The request is invalid: ${field} ${en}`, zh: `请求无效：${field} ${zh}` },
    remedy: {
      en: "See the documentation of the console's HTTP API for the fields of each view.",
      zh: '控制台的 HTTP API 文档说明了各视图的字段。',
    },
  });
}
