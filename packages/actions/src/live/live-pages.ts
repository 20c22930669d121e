import type { LiveCall, LiveOutcome } from '@etcd-ops/bus';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import {
  leaseActionSchema,
  liveLeasesQuerySchema,
  liveWatchQuerySchema,
  userActionSchema,
} from './schemas/live-admin.ts';
import {
  livePrefixDeletionSchema,
  livePrefixQuerySchema,
  liveSearchQuerySchema,
  liveTreeQuerySchema,
  liveValueQuerySchema,
  liveWriteRequestSchema,
} from './schemas/live.ts';
import { liveUsageQuerySchema } from '../browse/schemas/usage.ts';
import { z } from 'zod';
import { LiveChangeError } from './live-refusal.ts';
import type { ChangesEvent, Live } from './live.ts';
import { LiveCluster } from './live-cluster.ts';

/** How long a long poll waits for a change. It must be shorter than the timeout of a request to the restorer service. */
const WATCH_MS = 2_500;

/** `reveals` says whether the response may contain the values of Secrets. */
const reveals = { reveals: z.boolean() };
const membersSchema = z.object({ flags: z.array(z.string()).optional() });

/** The result of one long poll: the changes after a given revision. */
export interface WatchedChanges {
  events: ChangesEvent[];
  /**
   * The revision from which the next poll continues if no watched key has changed. The next poll cannot start at the revision of the most
   * recent change, because that revision may have been compacted.
   */
  quietUntil?: string;
  /** etcd ended the watch. */
  hasEnded: boolean;
}

const CALLS: Readonly<Record<LiveCall, (live: Live, query: unknown, signal: AbortSignal) => Promise<unknown>>> = {
  state: async ({ keys }) => await keys.state(),
  tree: async ({ keys }, query) => await keys.tree(liveTreeQuerySchema.parse(query)),
  usage: async ({ keys }, query) => await keys.usage(liveUsageQuerySchema.parse(query)),
  search: async ({ keys }, query) => await keys.search(liveSearchQuerySchema.parse(query)),
  searchValues: async ({ keys }, query) =>
    await keys.searchValues(liveSearchQuerySchema.extend({ secrets: z.boolean() }).parse(query)),
  value: async ({ keys }, query) => {
    const parsed = liveValueQuerySchema.extend(reveals).parse(query);
    return await keys.value(parsed, parsed);
  },
  history: async ({ keys }, query) => await keys.history(liveValueQuerySchema.parse(query)),
  members: async (live, query) => await live.members(membersSchema.parse(query).flags),
  watch: async (live, query, signal) => await readChanges(live, liveWatchQuerySchema.parse(query), signal),
  leases: async ({ leases }, query) => await leases.list(liveLeasesQuerySchema.parse(query)),
  users: async ({ users }) => await users.list(),
  write: async ({ writes }, query) => {
    const parsed = liveWriteRequestSchema.extend(reveals).parse(query);
    return await writes.write(parsed.changes, parsed);
  },
  prefix: async ({ writes }, query) => {
    const parsed = livePrefixQuerySchema.extend(reveals).parse(query);
    return await writes.prefix(parsed.prefix, parsed);
  },
  deletePrefix: async ({ writes }, query) => {
    const parsed = livePrefixDeletionSchema.extend(reveals).parse(query);
    return await writes.deletePrefix(parsed, parsed);
  },
  changeLease: async ({ leases }, query) => await leases.act(leaseActionSchema.parse(query)),
  changeUsers: async ({ users }, query) => await users.act(userActionSchema.parse(query)),
};

/** The server side of `RemoteLive`, which runs its calls against a running cluster. */
export interface LiveHandlers extends AsyncDisposable {
  answer(call: LiveCall, query: object, signal: AbortSignal): Promise<LiveOutcome>;
}

/** Connects to a running cluster on behalf of consoles that can reach it only over NATS. */
export async function openLivePages(access: EtcdAccess): Promise<LiveHandlers> {
  const live = await LiveCluster.open({ read: access, write: access });
  return {
    async answer(call, query, signal) {
      try {
        return { answer: await CALLS[call](live, query, signal) };
      } catch (error) {
        if (error instanceof LiveChangeError) return { refused: error.code };
        throw error;
      }
    },
    [Symbol.asyncDispose]: async () => await live[Symbol.asyncDispose](),
  };
}

/** Long-polls for the next changes after the revision `after`. Without `after`, it returns at once with the revision to start from. */
async function readChanges(
  live: Live,
  { prefix, after }: z.output<typeof liveWatchQuerySchema>,
  signal: AbortSignal,
): Promise<WatchedChanges> {
  const quietUntil = String(await live.running.revision());
  // oxlint-disable-next-line etcd-ops/no-plain-timeout -- A long poll is meant to run out.
  const ends = AbortSignal.any([signal, AbortSignal.timeout(WATCH_MS)]);
  for await (const event of live.watch({ prefix, after, signal: ends })) {
    const { changes, isGap } = event.data;
    if (after === undefined || changes.length > 0 || isGap) return { events: [event], hasEnded: false };
  }
  return { events: [], quietUntil, hasEnded: !ends.aborted };
}
