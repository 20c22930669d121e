import { EtcdOpsError, stretched, type KeyValue } from '@etcd-ops/core';
import {
  etcd3Failure,
  keyValueOf,
  LiveMoment,
  openEtcd3,
  type EtcdAccess,
  type LiveMomentOptions,
} from '@etcd-ops/etcd-client';
import type { CallOptions } from '@grpc/grpc-js';
import type { Etcd3 } from 'etcd3';
import { TargetCluster } from '../undelete/target-cluster.ts';

export interface LiveEtcdOptions {
  read: EtcdAccess;
  /** The connection settings for writes. If they are absent, nothing can be written. */
  write?: EtcdAccess | undefined;
}

export interface CallChoice {
  /** If true, the call uses the connection settings for writes. */
  writes?: boolean;
  /** The permission that etcd requires for the call. It is used in error messages. */
  needs?: string;
  timeoutMs?: number;
}

const TIMEOUT_MS = 10_000;

/** Connections to a running cluster: one for reading, and one for writing if it is allowed. They are opened when they are first used. */
export class LiveEtcd implements AsyncDisposable {
  readonly endpoints: readonly string[];
  readonly canWrite: boolean;
  readonly user: string | undefined;
  readonly #options: LiveEtcdOptions;
  readonly #clients = new Map<EtcdAccess, Promise<Etcd3>>();

  constructor(options: LiveEtcdOptions) {
    this.#options = options;
    this.endpoints = options.read.endpoints;
    this.canWrite = options.write !== undefined;
    this.user = (options.read.auth ?? options.read.maintenanceAuth)?.username;
  }

  get access(): EtcdAccess {
    return this.#options.read;
  }

  /** Makes one etcd call with a timeout, and converts its errors to EtcdOpsError ETCD_*. `name` is the call's name in those errors. */
  async call<Answer>(
    name: string,
    ask: (client: Etcd3, options: CallOptions) => Promise<Answer>,
    { writes = false, needs, timeoutMs = TIMEOUT_MS }: CallChoice = {},
  ): Promise<Answer> {
    const access = writes ? this.#options.write : this.#options.read;
    if (access === undefined) {
      throw new EtcdOpsError('ETCD_AUTH', {
        message: { en: 'No etcd credentials for writing are configured', zh: '没有配置用于写入的 etcd 凭证' },
        remedy: { en: 'Configure credentials with write permission.', zh: '请配置具有写权限的凭证。' },
      });
    }
    const user = (access.auth ?? access.maintenanceAuth)?.username;
    try {
      // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- gRPC takes a date, and makes a timer of it.
      return await ask(await this.client(access), { deadline: Date.now() + stretched(timeoutMs) });
    } catch (error) {
      const callSite = { endpoint: access.endpoints.join(', '), call: name };
      throw etcd3Failure({ ...callSite, ...(user === undefined ? {} : { user }), ...(needs && { needs }) }, error);
    }
  }

  /** Returns the newest revision. This needs no permission on any key. */
  async revision(): Promise<number> {
    const { header } = await this.call('Txn', async ({ kv }, options) => await kv.txn({}, options));
    return Number(header.revision);
  }

  /** Reads one key at the revision `at`, where 0 means the newest, and returns the cluster's revision with it. */
  async read(key: Buffer, at = 0): Promise<{ pair: KeyValue | undefined; revision: number }> {
    const { kvs, header } = await this.call(
      'Range',
      async ({ kv }, options) => await kv.range({ key, revision: at }, options),
      { needs: 'read access to this key' },
    );
    return { pair: kvs[0] === undefined ? undefined : keyValueOf(kvs[0]), revision: Number(header.revision) };
  }

  /** Returns a view of the keys at a revision, by default the newest. */
  async moment(revision?: number, pacing: LiveMomentOptions = {}): Promise<LiveMoment> {
    const at = revision ?? (await this.revision());
    const facts = {
      source: this.endpoints.join(', '),
      revision: at,
      // The real compact revision is not looked up. A read of a compacted revision fails by itself.
      compactRevision: 1,
      leasesUnknown: [],
      warnings: [],
    };
    return new LiveMoment(await this.client(), facts, { callTimeoutMs: TIMEOUT_MS, ...pacing });
  }

  /** Connects for an undelete. It prefers the write credentials, because the read credentials may not cover the keys to restore. */
  undeleteTarget(): TargetCluster {
    return new TargetCluster(this.#options.write ?? this.#options.read);
  }

  async client(access: EtcdAccess = this.#options.read): Promise<Etcd3> {
    const known = this.#clients.get(access);
    if (known !== undefined) return await known;
    const client = openEtcd3(access);
    this.#clients.set(access, client);
    // A failed connection is not cached.
    client.catch(() => this.#clients.delete(access));
    return await client;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of await Promise.allSettled(this.#clients.values())) {
      if (client.status === 'fulfilled') client.value.close();
    }
  }
}
