import type { LiveMembers } from './schemas/live-admin.ts';
import type { RunningKeys } from '../browse/sources/continued-timeline.ts';
import { LiveChangeError } from './live-refusal.ts';
import { KeyOwners } from './key-owner.ts';
import type { ChangesEvent, Live, OwnBackups, UndoAccess, WatchStart } from './live.ts';
import { LiveEtcd, type LiveEtcdOptions } from './live-etcd.ts';
import { LiveKeys } from './live-keys.ts';
import { LeaseAdmin } from './live-leases.ts';
import { liveMembers } from './live-members.ts';
import { UserAdmin } from './live-users.ts';
import { watchKeys } from './live-watch.ts';
import { LiveWrites } from './live-writes.ts';

export interface LiveClusterOptions extends LiveEtcdOptions {
  /**
   * The flags with which the `recover` and `members` commands connect to the cluster and its store. These commands need the store, because
   * they take a backup before a change.
   */
  repairFlags?: readonly string[];
}

/** The console's direct connection to a running etcd, for reading and editing its keys, leases and users. */
export class LiveCluster implements Live, AsyncDisposable {
  readonly keys: LiveKeys;
  readonly writes: LiveWrites;
  readonly leases: LeaseAdmin;
  readonly users: UserAdmin;
  /** The connection flags for this cluster, which the console adds to the commands that it suggests. */
  readonly flags: readonly string[];
  readonly #etcd: LiveEtcd;
  readonly #backups: OwnBackups | undefined;
  readonly #repairFlags: readonly string[];

  private constructor(
    etcd: LiveEtcd,
    owners: KeyOwners,
    keys: LiveKeys,
    { flags, repairFlags }: { flags: readonly string[]; repairFlags: readonly string[] },
    backups: OwnBackups | undefined,
  ) {
    this.#backups = backups;
    this.#etcd = etcd;
    this.flags = flags;
    this.#repairFlags = repairFlags;
    this.keys = keys;
    this.writes = new LiveWrites(etcd, owners);
    this.leases = new LeaseAdmin(etcd, owners);
    this.users = new UserAdmin(etcd);
  }

  /**
   * Prepares the connection, which is opened on the first request.
   * @param flags The flags with which a command connects to this cluster, if they are not already among the flags for its backups.
   */
  static async open(
    { repairFlags = [], ...options }: LiveClusterOptions,
    flags: readonly string[] = [],
    backups?: OwnBackups,
  ): Promise<LiveCluster> {
    const etcd = new LiveEtcd(options);
    const owners = new KeyOwners(etcd);
    return new LiveCluster(etcd, owners, new LiveKeys(etcd, owners), { flags, repairFlags }, backups);
  }

  async undoAccess(opened: AsyncDisposableStack, writer?: object): Promise<UndoAccess> {
    if (writer !== undefined && !this.#etcd.canWrite) throw new LiveChangeError('WRITES_OFF');
    const cluster = opened.use(this.#etcd.undeleteTarget());
    return { cluster, backups: this.#backups, flags: this.flags, revision: (await cluster.head()).revision };
  }

  get running(): RunningKeys {
    return {
      revision: async () => await this.#etcd.revision(),
      readAt: async (key, revision) => (await this.#etcd.read(key, revision)).pair,
    };
  }

  async members(flags = this.#repairFlags): Promise<LiveMembers> {
    return await liveMembers(this.#etcd.access, flags);
  }

  watch(start: WatchStart): AsyncIterable<ChangesEvent> {
    return watchKeys(this.#etcd, start);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#etcd[Symbol.asyncDispose]();
  }
}
