import { EtcdOpsError } from '@etcd-ops/core';
import type { UndeleteDone, UndeleteSummary, LiveMembers, PlanRequest } from '@etcd-ops/http-api';
import { SERVICE_PLANS } from '@etcd-ops/kubernetes/undelete';
import type { MomentPlace, Reads } from '../browse/reads.ts';
import type { RunningKeys } from '../browse/sources/continued-timeline.ts';
import { LiveRefusal } from './live-refusal.ts';
import { KeyOwners } from './key-owner.ts';
import { runRollback, type RollbackDoor } from '../rollback/console-rollback.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';
import { planForPage, SEAL, undeleteForPage, type UndeleteWork } from '../undelete/console-undelete.ts';
import type { ChangesEvent, Live, WatchStart } from './live.ts';
import { LiveEtcd, type LiveEtcdOptions } from './live-etcd.ts';
import { LiveKeys } from './live-keys.ts';
import { LeaseAdmin } from './live-leases.ts';
import { liveMembers } from './live-members.ts';
import { UserAdmin } from './live-users.ts';
import { watchKeys } from './live-watch.ts';
import { LiveWrites } from './live-writes.ts';

/** How this process reaches the backups of a cluster itself. A rollback needs that, because it pins the present. */
export interface OwnBackups {
  /** @param opened Closes what a request has opened. */
  open(cluster: string, opened: AsyncDisposableStack): UndeleteBackups;
  /** With which a command reaches them. */
  flags(cluster: string): string[];
}

export interface LiveClusterOptions extends LiveEtcdOptions {
  /** With which `recover` and `members` reach the cluster and its store. They take a backup before a change. */
  repairFlags?: readonly string[];
}

/** A running cluster that this process connects to. */
export class LiveCluster implements Live, AsyncDisposable {
  readonly keys: LiveKeys;
  readonly writes: LiveWrites;
  readonly leases: LeaseAdmin;
  readonly users: UserAdmin;
  /** With which a command reaches this cluster. */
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
   * Connects when the first page asks for something.
   * @param flags With which a command reaches this cluster, if the flags of its backups do not have them.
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

  async plan(reads: Reads, place: MomentPlace, request: PlanRequest): Promise<UndeleteSummary> {
    using cluster = this.#etcd.undeleteTarget();
    const plan = await planForPage(reads, { place, body: request, cluster });
    return { ...plan, command: [...plan.command, ...this.flags] };
  }

  async undelete(reads: Reads, work: UndeleteWork): Promise<UndeleteDone> {
    if (!this.#etcd.canWrite) throw new LiveRefusal('WRITES_OFF');
    using cluster = this.#etcd.undeleteTarget();
    return await undeleteForPage(reads, work, cluster);
  }

  rollbackDoor(name: string, writer?: object): RollbackDoor {
    if (writer !== undefined && !this.#etcd.canWrite) throw new LiveRefusal('WRITES_OFF');
    const backups = this.#backups;
    if (backups === undefined) throw noOwnBackups();
    const run: RollbackDoor['run'] = async (request, write) => {
      await using opened = new AsyncDisposableStack();
      using cluster = this.#etcd.undeleteTarget();
      using memory = SERVICE_PLANS.begin();
      return await runRollback(request, write, { backups: backups.open(name, opened), cluster, memory });
    };
    return { run, seal: SEAL, flags: [...backups.flags(name), ...this.flags] };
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

function noOwnBackups(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: 'This console reaches the cluster itself, but its backups only through restorers, so it cannot roll back',
      zh: '此控制台直接连接集群，却只能通过 restorer 读取备份，因此无法回滚',
    },
    remedy: {
      en: 'Start it without --endpoints, so that the restorers write; or run `etcd-ops rollback`.',
      zh: '请在启动时去掉 --endpoints，由 restorer 写入；或运行 `etcd-ops rollback`。',
    },
  });
}
