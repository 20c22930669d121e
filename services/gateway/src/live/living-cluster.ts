import { loadKubernetes } from '@etcd-ops/core';
import type { BringBackPlan, LiveMembers, PlanRequest } from '@etcd-ops/http-api';
import type { BroughtBack, MomentPlace, Reads, RunningKeys } from '@etcd-ops/views';
import type { EventStreamStart } from '../http/event-stream.ts';
import { Refusal } from '../http/refusal.ts';
import { KeyOwners } from './key-owner.ts';
import type { BringBackWork, ChangesEvent, Living } from './living.ts';
import { LivingEtcd, type LivingEtcdOptions } from './living-etcd.ts';
import { LivingKeys } from './living-keys.ts';
import { LivingLeases } from './living-leases.ts';
import { livingMembers } from './living-members.ts';
import { LivingUsers } from './living-users.ts';
import { watchKeys } from './living-watch.ts';
import { LivingWrites } from './living-writes.ts';

/** A running cluster that this process connects to. */
export class LivingCluster implements Living, AsyncDisposable {
  readonly keys: LivingKeys;
  readonly writes: LivingWrites;
  readonly leases: LivingLeases;
  readonly users: LivingUsers;
  readonly #etcd: LivingEtcd;
  readonly #flags: readonly string[];

  private constructor(etcd: LivingEtcd, owners: KeyOwners, keys: LivingKeys, flags: readonly string[]) {
    this.#etcd = etcd;
    this.#flags = flags;
    this.keys = keys;
    this.writes = new LivingWrites(etcd, owners);
    this.leases = new LivingLeases(etcd, owners);
    this.users = new LivingUsers(etcd);
  }

  /**
   * Connects when the first page asks for something.
   * @param flags With which a command reaches this cluster, if the flags of its backups do not have them.
   */
  static async open(options: LivingEtcdOptions, flags: readonly string[] = []): Promise<LivingCluster> {
    const etcd = new LivingEtcd(options);
    const kubernetes = await loadKubernetes();
    const owners = new KeyOwners(etcd, kubernetes);
    return new LivingCluster(etcd, owners, new LivingKeys(etcd, owners, kubernetes), flags);
  }

  async plan(reads: Reads, place: MomentPlace, request: PlanRequest): Promise<BringBackPlan> {
    const plan = await this.#etcd.withStore(async (running) => await reads.plan(place, request, running));
    return { ...plan, command: [...plan.command, ...this.#flags] };
  }

  async bringBack(reads: Reads, { place, request, onProgress }: BringBackWork): Promise<BroughtBack> {
    if (!this.#etcd.canWrite) throw new Refusal('WRITES_OFF');
    const onWritten = (written: number, keys: number): void => onProgress({ state: 'writing', written, keys });
    return await this.#etcd.withStore(async (running) => await reads.bringBack(place, request, { running, onWritten }));
  }

  get running(): RunningKeys {
    return {
      revision: async () => await this.#etcd.revision(),
      readAt: async (key, revision) => (await this.#etcd.read(key, revision)).pair,
    };
  }

  async members(): Promise<LiveMembers> {
    return await livingMembers(this.#etcd.access);
  }

  watch(start: EventStreamStart & { prefix: string }): AsyncIterable<ChangesEvent> {
    return watchKeys(this.#etcd, start);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#etcd[Symbol.asyncDispose]();
  }
}
