import { isEtcdOpsError, readUntil } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  assessCluster,
  chooseFallback,
  MemberReader,
  QuotaCache,
  soundEndpoints,
  type Assessment,
  type HashMode,
} from '@etcd-ops/health/members';
import type { MemberStart } from '../start-files/member-start.ts';

export type MemberEvent =
  | { kind: 'note' | 'waiting' | 'done'; text: LocalizedText }
  /** Steps that the user must take on the members' hosts. */
  | { kind: 'instructions'; text: LocalizedText }
  /** A command to run later. `words` are the arguments after `etcd-ops`. */
  | { kind: 'command'; text: LocalizedText; words: string[] }
  /** The member was added: etcd must now be started on its host with these settings and an empty data directory. */
  | { kind: 'start'; start: MemberStart };

/** The options for the full snapshot that is taken before a membership change or a repair. */
export interface WantedFull {
  /** The endpoints from which the snapshot may be taken. Undefined means any endpoint. */
  endpoints?: readonly string[] | undefined;
  /** Set to take the snapshot from a member's last state, even though there is no quorum. */
  allowStale?: boolean;
  /** Authenticates by client certificate alone, because etcd cannot check a password without a quorum. */
  isWithoutUser?: boolean;
}

export interface TakenFull {
  key: string;
  revision: number;
  /** The location of the snapshot, for display. */
  location: string;
  /** The last revision whose changes are in the store; undefined when only full snapshots are taken. */
  captured: number | undefined;
}

/** The settings and callbacks that the caller provides for a membership change or a repair. */
export interface MemberContext {
  access: EtcdAccess;
  signal: AbortSignal;
  takeFull: (wanted: WantedFull) => Promise<TakenFull>;
  /** Reports progress. The action waits for this callback before it continues. */
  onProgress: (event: MemberEvent) => void | Promise<void>;
}

const PAUSE_MS = 500;
/** How long to wait for an election: two rounds with an election timeout of five seconds, as used by multi-region clusters. */
const ELECTION_MS_MAX = 20_000;

/** Holds the connections to a cluster while a change is planned or applied, and reads the members' health again on demand. */
export class ClusterSession implements Disposable {
  readonly context: MemberContext;
  readonly reader: MemberReader;

  /**
   * @param known An earlier health assessment. Its members are queried in addition to the configured endpoints, because the change may
   * remove the members at those endpoints.
   */
  constructor(context: MemberContext, known?: Assessment) {
    const { access } = context;
    const responding =
      known?.members.flatMap(({ endpoint, status }) => (status === undefined ? [] : [endpoint!])) ?? [];
    // Drop the endpoints that belong to another cluster. Otherwise their responses would be mistaken for a split brain.
    const foreign = known?.facts.endpoints.filter(({ failure }) => failure?.code === 'ETCD_WRONG_CLUSTER') ?? [];
    const given = access.endpoints.filter((url) => !foreign.some(({ endpoint }) => endpoint === url));
    this.context = context;
    this.reader = new MemberReader({ ...access, endpoints: [...given, ...responding] }, { quotas: new QuotaCache() });
  }

  [Symbol.dispose](): void {
    this.reader[Symbol.dispose]();
  }

  /** Reads the members' health, and waits for an election that is in progress. */
  async assess(hash: HashMode = 'never'): Promise<Assessment> {
    const { signal } = this.context;
    return await readAfterElection(async () => assessCluster(await this.reader.read({ signal, hash })), signal);
  }

  async tell(kind: 'note' | 'waiting' | 'done', text: LocalizedText): Promise<void> {
    await this.context.onProgress({ kind, text });
  }

  /**
   * Takes a full snapshot. The snapshot must be taken from a member of the cluster's majority in two cases: the members' data differs, or
   * none of the configured endpoints belongs to the majority.
   */
  async backUp(cluster: Assessment): Promise<TakenFull> {
    const full = await this.context.takeFull({
      endpoints: soundEndpoints(cluster) ?? chooseFallback(cluster, this.context.access),
    });
    const { revision, location } = full;
    await this.tell('done', {
      en: `backed up revision ${revision}: ${location}`,
      zh: `已备份到 revision ${revision}：${location}`,
    });
    return full;
  }
}

/**
 * Repeats `read` while the cluster has no leader but has enough responding members to elect one. This keeps an election from being mistaken
 * for a lost quorum.
 */
export async function readAfterElection(read: () => Promise<Assessment>, signal: AbortSignal): Promise<Assessment> {
  const polling = { everyMs: PAUSE_MS, timeoutMs: ELECTION_MS_MAX, signal, isResumable: true };
  return await readUntil(read, ({ quorum, votes }) => quorum.value === 'yes' || votes.healthy < votes.needed, polling);
}

/**
 * Polls until there is a result or the time is up. Temporary failures are retried, because an election may be in progress, or members may
 * still be starting.
 * @throws EtcdOpsError CANCELLED, and any lasting failure.
 */
export async function pollCluster<Found>(
  timeoutMs: number,
  signal: AbortSignal,
  read: () => Promise<Found | undefined>,
): Promise<Found | undefined> {
  const probe = () =>
    read().catch((error: unknown) => {
      if (isEtcdOpsError(error) && error.retriable) return undefined;
      throw error;
    });
  return await readUntil(probe, (found) => found !== undefined, {
    everyMs: PAUSE_MS,
    timeoutMs,
    signal,
    isResumable: true,
  });
}
