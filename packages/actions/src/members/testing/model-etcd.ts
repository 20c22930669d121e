import { Readable } from 'node:stream';
import { EtcdOpsError, isEtcdOpsError, systemClock } from '@etcd-ops/core';
import { addRoute, EtcdMember, type EtcdAlarm } from '@etcd-ops/etcd-client';
import { vi } from 'vitest';
import { MemberReader, type ClusterFacts } from '@etcd-ops/health/members';
import { sampleFacts, type SampleMember } from '@etcd-ops/health/testing';
import type { MemberContext } from '../member-context.ts';

export const MIB = 1024 * 1024;
/** The hash of the data that clients have written. */
export const SOUND = 1;
const HOSTS = [1, 2, 3, 4, 5, 6];

export interface ModelMember {
  id: bigint;
  /** It is empty until the first start. */
  name: string;
  host: number;
  isLearner: boolean;
  /** A `hidden` member runs behind a firewall, so only the other members can connect to it. The state of a `silent` member is unknown. */
  state: 'runs' | 'lost' | 'hidden' | 'silent';
  /** The hash of its rows. */
  data: number;
  hashFailure?: 'ETCD_TIMEOUT' | 'ETCD_AUTH' | undefined;
  dbBytes: number;
  dbInUseBytes: number;
  /** The number of entries that it has not applied. */
  lag: number;
}

export const peerUrlOf = (host: number): string => `http://m${host}.invalid:2380`;
export const clientUrlOf = (host: number): string => `http://m${host}.invalid:2379`;

/**
 * A cluster that all clients of this process reach until it is disposed of. It does whatever it is asked, and notes that in `calls`. Time
 * passes only when a client sleeps.
 */
export class ModelEtcd implements Disposable {
  members: ModelMember[] = [];
  alarms: EtcdAlarm[] = [];
  leaderId = 1n;
  clusterId = 9n;
  revision = 100;
  version = '3.5.16';
  quotaBytes = 100 * MIB;
  /** What a defragmentation leaves of a database. */
  liveBytes = MIB;
  /** The last revision whose changes are in the backups. */
  captured: number | undefined;
  /** The hash of what a member copies; by default, that of the leader. */
  copied: number | undefined;
  /** Each change, such as `remove m3`. */
  readonly calls: string[] = [];
  /** Runs before a call takes effect, and may refuse it. */
  onCall: (call: string, member?: ModelMember) => void = () => undefined;
  onSleep: () => void = () => undefined;
  #lastId = 0n;
  readonly #undo = new DisposableStack();

  /** The members are `m1`, which leads, `m2`, and so on. */
  constructor(members: readonly Partial<ModelMember>[]) {
    for (const [index, member] of members.entries()) this.#add(index + 1, member);
    this.#replaceTime();
    this.#replaceClients();
    for (const host of HOSTS) {
      const probe = async () => {
        const { state = 'lost' } = this.#at(host) ?? {};
        return state === 'runs' ? 'listens' : state === 'lost' ? 'refuses' : 'silent';
      };
      // Requests for metrics and flags fail at once, and none leaves this process.
      const route = { socketPath: '/dev/null/none', probe };
      for (const url of [peerUrlOf(host), clientUrlOf(host)]) this.#undo.use(addRoute(url, route));
    }
  }

  [Symbol.dispose](): void {
    this.#undo.dispose();
  }

  get voters(): ModelMember[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  get leader(): ModelMember {
    return this.members.find(({ id }) => id === this.leaderId)!;
  }

  /** The context of an operator who starts each member as soon as it is added. */
  get context(): MemberContext {
    return {
      access: { endpoints: this.members.map(({ host }) => clientUrlOf(host)) },
      signal: new AbortController().signal,
      takeFull: async ({ endpoints = [] }) => {
        const sources = endpoints.map((url) => `m${hostOf(url)}`);
        this.#note(sources.length === 0 ? 'backup' : `backup of ${sources.join(' ')}`);
        return { key: 'full', location: 'store', revision: this.revision, captured: this.captured };
      },
      onProgress: (event) => {
        if (event.kind === 'start') this.start(hostOf(event.start.advertisePeerUrls[0]!));
      },
    };
  }

  member(host: number): ModelMember {
    return this.#at(host)!;
  }

  start(host: number): void {
    const member = this.member(host);
    this.#note(`start m${host}`, member);
    const { data, dbBytes, dbInUseBytes } = this.leader;
    Object.assign(member, { name: `m${host}`, state: 'runs', data: this.copied ?? data, dbBytes, dbInUseBytes });
  }

  #at(host: number): ModelMember | undefined {
    return this.members.find((member) => member.host === host);
  }

  #add(host: number, given: Partial<ModelMember>): void {
    const sizes = { dbBytes: 2 * MIB, dbInUseBytes: MIB };
    const sound = { name: `m${host}`, host, isLearner: false, state: 'runs', data: SOUND, lag: 0 } as const;
    this.members.push({ id: ++this.#lastId, ...sound, ...sizes, ...given });
  }

  #note(call: string, member?: ModelMember): void {
    this.onCall(call, member);
    this.calls.push(call);
  }

  #replaceTime(): void {
    const [beganMs, beganAtMs] = [performance.now(), Date.now()];
    let passedMs = 0;
    this.#undo.use(vi.spyOn(performance, 'now').mockImplementation(() => beganMs + passedMs));
    this.#undo.use(vi.spyOn(systemClock, 'now').mockImplementation(() => beganAtMs + passedMs));
    const sleep = async (ms: number, signal?: AbortSignal): Promise<void> => {
      signal?.throwIfAborted();
      // A busy cluster takes long, which also keeps the polls of a long wait few.
      passedMs += Math.max(ms, 2_000);
      this.onSleep();
    };
    this.#undo.use(vi.spyOn(systemClock, 'sleep').mockImplementation(sleep));
  }

  #replaceClients(): void {
    const [reader, client] = [MemberReader.prototype, EtcdMember.prototype];
    const answered = <Args extends unknown[], Result>(answer: (asked: ModelMember, ...args: Args) => Result) => {
      const find = (endpoint: string): ModelMember => this.#running(this.#at(hostOf(endpoint)));
      return async function (this: EtcdMember, ...args: Args): Promise<Result> {
        return answer(find(this.endpoint), ...args);
      };
    };
    const clientOf = ({ id }: { id: bigint }): EtcdMember => {
      const { host } = this.#running(this.members.find((member) => member.id === id));
      return this.#undo.use(new EtcdMember(clientUrlOf(host), { endpoints: [] }));
    };
    for (const spy of [
      vi.spyOn(reader, 'observe').mockImplementation(async ({ hash }) => this.#facts(hash !== 'never')),
      vi.spyOn(reader, 'clientOf').mockImplementation(clientOf),
      vi.spyOn(client, 'status').mockImplementation(answered((asked) => this.#statusOf(asked))),
      vi.spyOn(client, 'hashKV').mockImplementation(answered((asked, at) => this.#hashOf(asked, at))),
      vi.spyOn(client, 'request').mockImplementation(answered((_, { name }, body) => this.#request(name, body))),
      vi.spyOn(client, 'snapshot').mockImplementation(() => Readable.from([Buffer.from('snapshot')])),
      vi.spyOn(client, 'compact').mockImplementation(answered((_, revision) => this.#note(`compact ${revision}`))),
      vi.spyOn(client, 'moveLeader').mockImplementation(answered((asked, id) => this.#moveLeader(asked, id))),
      vi.spyOn(client, 'defragment').mockImplementation(answered((asked) => this.#defragment(asked))),
    ]) {
      this.#undo.use(spy);
    }
  }

  #running(member: ModelMember | undefined): ModelMember {
    if (member?.state === 'runs') return member;
    throw new EtcdOpsError('ETCD_UNREACHABLE', { message: 'The member does not answer' });
  }

  #statusOf({ id }: ModelMember) {
    return this.#facts(false).members.find((member) => member.id === id)!.status!;
  }

  #hashOf({ id, data }: ModelMember, revision = 0) {
    return { hash: data, revision: revision || this.revision, compactRevision: -1, memberId: id };
  }

  #facts(isHashed: boolean): ClusterFacts {
    const facts = sampleFacts(
      this.members.map((member) => this.#sampleOf(member, isHashed)),
      [...this.alarms],
    );
    if (this.members.some(({ state }) => state === 'runs')) return { ...facts, clusterId: this.clusterId };
    const failure = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'No member answers' });
    return { ...facts, clusterId: 0n, members: [], failure, listFailure: failure };
  }

  #sampleOf(member: ModelMember, isHashed: boolean): SampleMember {
    const { id, name, host, isLearner, state, dbBytes, dbInUseBytes, lag, hashFailure } = member;
    const endpoint = clientUrlOf(host);
    const info = { id, name, isLearner, endpoint, peerUrls: [peerUrlOf(host)], clientUrls: name ? [endpoint] : [] };
    if (state === 'hidden') return { ...info, answers: false, peer: 'silent', isConnected: true };
    if (state !== 'runs') return { ...info, answers: false, peer: state === 'lost' ? 'refuses' : 'silent' };
    const { clusterId, revision, version, quotaBytes } = this;
    const connected = this.voters.filter((one) => one.state === 'runs' || one.state === 'hidden');
    const leaderId = 2 * connected.length > this.voters.length ? this.leaderId : 0n;
    const raft = { leaderId, isLeader: id === leaderId, raftIndex: 10_000n, raftAppliedIndex: BigInt(10_000 - lag) };
    const hash = hashFailure
      ? { hashFailure: new EtcdOpsError(hashFailure, { message: 'HashKV failed' }) }
      : { hash: this.#hashOf(member) };
    const status = { clusterId, memberId: id, revision, version, dbBytes, dbInUseBytes, ...raft };
    return { ...info, quotaBytes, status, ...(isHashed && hash) };
  }

  #moveLeader(asked: ModelMember, id: bigint): void {
    if (asked !== this.leader) throw new EtcdOpsError('ETCD_FAILED', { message: 'etcdserver: not leader' });
    const heir = this.members.find((member) => member.id === id)!;
    this.#note(`lead m${heir.host}`, heir);
    this.leaderId = id;
  }

  #defragment(member: ModelMember): void {
    this.#note(`defragment m${member.host}`, member);
    Object.assign(member, { dbBytes: this.liveBytes, dbInUseBytes: this.liveBytes });
  }

  #request(name: string, body: Buffer): Buffer {
    if (name === 'MemberAdd') {
      const host = hostOf(body.toString());
      this.#note(`add m${host}`);
      this.#add(host, { name: '', isLearner: true, state: 'lost' });
    } else if (name === 'Alarm') {
      const kind = body.at(-1) === 1 ? 'NOSPACE' : 'CORRUPT';
      this.#note(`disarm ${kind}`);
      this.alarms = this.alarms.filter((alarm) => alarm.kind !== kind);
    } else if (name === 'LeaseGrant') {
      if (this.alarms.length > 0) throw new EtcdOpsError('ETCD_FAILED', { message: 'An alarm is raised' });
      this.#note('write');
    } else if (name.startsWith('Member')) {
      // The id is the first field of each of these requests, and the small ones of the model take one byte.
      const member = this.members.find(({ id }) => id === BigInt(body[1]!))!;
      this.#note(`${name.slice('Member'.length).toLowerCase()} m${member.host}`, member);
      if (name === 'MemberRemove') this.members = this.members.filter((one) => one !== member);
      else if (name === 'MemberPromote') member.isLearner = false;
      else member.host = hostOf(body.toString());
    }
    return Buffer.alloc(0);
  }
}

function hostOf(url: string): number {
  return Number(/m(\d)\.invalid/.exec(url)![1]);
}

/** Returns `done`, or the code of the failure. */
export async function outcomeOf(work: () => Promise<unknown>): Promise<string> {
  try {
    await work();
    return 'done';
  } catch (error) {
    if (!isEtcdOpsError(error)) throw error;
    return error.code;
  }
}

/** Lets something happen to a cluster just before the first call that begins with these words. */
export function before(words: string, happen: (etcd: ModelEtcd) => unknown): (etcd: ModelEtcd) => void {
  return (etcd) => {
    etcd.onCall = (call) => {
      if (!call.startsWith(words)) return;
      etcd.onCall = () => undefined;
      happen(etcd);
    };
  };
}

/** The members, the calls that they must get, the outcome, and what else happens to them. */
export type Scenario = [
  members: Partial<ModelMember>[],
  calls: string,
  outcome: string,
  event?: (etcd: ModelEtcd) => unknown,
];
