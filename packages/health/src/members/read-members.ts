/**
 * Queries all members of a cluster. An endpoint is only an entry point to the cluster, so each pass (a *reading*) has these steps:
 * 1. Query the configured endpoints. If none leads to the recorded cluster, also query the recorded members (`entry-points.ts`).
 * 2. Read the member list from the most up-to-date member. Connect to each member at its own client URL, or through a load balancer.
 * 3. Query the recorded members that are missing from the list, because they may be one side of a split brain (`find-sides.ts`).
 * 4. Diagnose each member that does not respond, using its peer URL and another member's metrics (`explain-member.ts`).
 * 5. Compare the revisions with two rounds of reads, and compare the hashes if requested (`hash-members.ts`).
 *
 * The result holds only observations. `assessCluster` evaluates them, `advice.ts` adds remedies, and `judge-members.ts` derives problems.
 *
 * These rules always hold:
 * - The health of an unreachable member is unknown. It counts as lost only if the other members are not connected to it, or if its host
 *   refuses connections to its peer port.
 * - The recorded members are used only if the endpoints belong to that cluster, so two clusters with the same name are never confused.
 * - Addresses that the user did not configure are never contacted with weaker security than the configured ones (`member-urls.ts`).
 *
 * Terms: the *record* is the member list that is saved with the backups. An *impostor* is an etcd that runs at a member's address with a
 * different cluster id. *Fallback endpoints* are the URLs of other members, which replace the configured endpoints (`reach-cluster.ts`).
 */
import { EtcdOpsError, isEtcdOpsError, orError, stretched, type RecordedCluster } from '@etcd-ops/core';
import {
  alarmsInStatus,
  readPeerConnections,
  EtcdMember,
  listMembers,
  noMember,
  readQuotaMetric,
  type CallOptions,
  type EtcdAccess,
  type EtcdCluster,
  type MemberInfo,
} from '@etcd-ops/etcd-client';
import { askEndpoint, type Link } from './ask-endpoint.ts';
import { explainSilence, findActualPeerUrls, type Explanation } from './explain-member.ts';
import { byName, findSides, mostCurrentFirst, type FoundSides } from './find-sides.ts';
import { hashMembers } from './hash-members.ts';
import type { ClusterFacts, MemberFacts, Side } from './member-facts.ts';
import { isAmong, ownClientUrls, sharesPeerUrl, usableUrls } from './member-urls.ts';
import { splitRefusal } from './require-facts.ts';
import type { QuotaCache } from './quota-cache.ts';
import { readSideWrites } from './side-writes.ts';
import {
  partitionedError,
  findLeftOut,
  findReturned,
  findEntryPoints,
  findMajorityElsewhere,
  rejectOtherCluster,
  recordedUrls,
  superseded,
  unlistedMajority,
  type EntryPoints,
} from './entry-points.ts';

/** When the members' hashes are compared. With `auto`, only databases that are small enough to hash quickly are compared. */
export const HASH_MODES = ['auto', 'always', 'never'] as const;
export type HashMode = (typeof HASH_MODES)[number];

export interface ReaderOptions {
  /** The timeout for each request. It defaults to the timeout in the connection settings, but at most 5 s. */
  timeoutMs?: number;
  /** How long to retry a member that has no leader. The default is 3 s. */
  electionMs?: number;
  /** If set, only the configured endpoints are contacted, and missing members are diagnosed only if an endpoint fails. */
  isGivenOnly?: boolean;
  /** Set if this object is kept and polls every few seconds. An idle cluster then costs one status request and one read per member. */
  isPolling?: boolean;
  /** Caches the quotas from one query of the cluster to the next. With `false`, the members' settings are not read at all. */
  quotas?: QuotaCache | false;
}

export interface ObserveOptions {
  signal?: AbortSignal | undefined;
  hash: HashMode;
  /** Overrides the recorded members in the connection settings. */
  recorded?: RecordedCluster | undefined;
  /** Set for a backup. The leader is hashed only if the followers form no majority with equal hashes, and a single member never. */
  isMajorityEnough?: boolean;
  /**
   * Set by callers that display a split brain instead of failing on it. With `writes`, the result includes what each of the separate
   * clusters has written. With `sides`, the writes are omitted, because finding them requires a watch of each cluster's history.
   */
  split?: 'sides' | 'writes';
}

/** The maximum request timeout, which is long enough for a busy member and short enough for an interactive command. */
const TIMEOUT_MS_MAX = 5_000;
/** An election takes one to two seconds with etcd's defaults. */
const ELECTION_MS = 3_000;
/** The largest database that `auto` hashes. A member serves no writes while it hashes, for a few tenths of a second at this size. */
const HASHED_BYTES_MAX = 100_000_000;
/** If this many new connections to an address reach the same member, the address is assumed not to be a load balancer. */
const DIALS_TO_DETECT_BALANCER = 4;
/**
 * How many connections per member are opened to a load balancer, in order to reach every member. If the balancer chooses members at random,
 * this many connections miss a member in only one of 3,000 attempts.
 */
const DIALS_PER_MEMBER = 8;
/** How long a poll caches the diagnosis of a silent member. A diagnosis is expensive, because it downloads another member's metrics. */
const EXPLAINED_MS = 30_000;

/** Reads the member list and queries each member, also those that are not configured endpoints. It throws as `MemberReader.read`. */
export async function readMembers(
  access: EtcdAccess | EtcdCluster,
  options: ReaderOptions & ObserveOptions,
): Promise<ClusterFacts> {
  using reader = new MemberReader(access, options);
  return await reader.read(options);
}

/** Queries the members of a cluster. It keeps its connections, because a new one through a load balancer may reach another member. */
export class MemberReader implements Disposable {
  readonly #access: EtcdAccess;
  readonly #options: ReaderOptions;
  readonly #timeoutMs: number;
  readonly #opened = new Set<EtcdMember>();
  /** The connections to former members, which may have another cluster id. */
  readonly #outsiders = new Map<string, EtcdMember>();
  readonly #byUrl = new Map<string, EtcdMember>();
  /** Endpoints at which several members have answered. */
  readonly #shared = new Set<string>();
  /** The ids of the members that have responded at least once since this object was created. */
  readonly #answered = new Set<bigint>();
  /** The caches of three results. Each entry is valid while its `state`, a string of the facts that it depends on, is unchanged. */
  readonly #explained = new Map<bigint, { state: string; untilMs: number; explanation: Explanation }>();
  readonly #addresses = new Map<bigint, { state: string; urls: string[] | undefined }>();
  #listed: { state: string; list: MemberInfo[] } | undefined;
  /** The connection on which each member responded during the most recent reading. */
  #clients = new Map<bigint, EtcdMember>();
  #clusterId: bigint | undefined;

  /** If `source` is a connected cluster, its connections are reused and left open. */
  constructor(source: EtcdAccess | EtcdCluster, options: ReaderOptions = {}) {
    const access = 'endpoints' in source ? source : source.access;
    const timeoutMs = options.timeoutMs ?? Math.min(access.requestTimeoutMs ?? TIMEOUT_MS_MAX, TIMEOUT_MS_MAX);
    const connectTimeoutMs = Math.min(access.connectTimeoutMs ?? timeoutMs, timeoutMs);
    this.#access = { ...access, connectTimeoutMs, requestTimeoutMs: timeoutMs };
    this.#options = options;
    this.#timeoutMs = timeoutMs;
    if (!('endpoints' in source)) for (const client of source.members()) this.#byUrl.set(client.endpoint, client);
  }

  [Symbol.dispose](): void {
    for (const client of [...this.#opened, ...this.#outsiders.values()]) client[Symbol.dispose]();
  }

  /** Returns the connection on which the given member responded during the most recent query of the cluster. */
  clientOf({ id }: Pick<MemberInfo, 'id'>): EtcdMember {
    const client = this.#clients.get(id);
    if (client !== undefined) return client;
    throw new EtcdOpsError('ETCD_UNREACHABLE', { message: `The member ${id.toString(16)} does not answer here` });
  }

  /** @throws EtcdOpsError if no endpoint responds, if the endpoints belong to different clusters, or in a split brain. */
  async read(options: ObserveOptions): Promise<ClusterFacts> {
    const facts = await this.observe(options);
    if (facts.sides !== undefined && options.split === undefined) throw splitRefusal(facts.sides);
    if (facts.failure !== undefined) throw facts.failure;
    return facts;
  }

  /**
   * Works like `read`, but returns a failure of the cluster in `failure` instead of throwing it.
   * @throws EtcdOpsError CONFIG_INVALID, ETCD_TLS for files that cannot be read, CANCELLED.
   */
  async observe({ signal, hash, isMajorityEnough = false, split, recorded }: ObserveOptions): Promise<ClusterFacts> {
    if (recorded !== undefined) this.#access.recorded = recorded;
    const atMs = Date.now();
    const call = { signal, timeoutMs: this.#timeoutMs };
    const urls = [...new Set(this.#access.endpoints)];
    if (urls.length === 0) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: 'No etcd endpoint is given', zh: '没有给出 etcd 的 endpoint' },
      });
    }
    // Query each address just once during this call, because every request to an unreachable address waits for the whole timeout.
    const answered = new Map<string, Promise<Link>>();
    // Step 1: query the endpoints.
    const ask = async (url: string): Promise<Link> => {
      if (!answered.has(url)) answered.set(url, this.#ask(this.#clientAt(url), call));
      // Check the cluster id even for a cached response. The member id does not identify the cluster: an etcd of another cluster can have
      // the same member id as the member whose address it has taken.
      return rejectOtherCluster(await answered.get(url)!, this.#clusterId);
    };
    const askReturned = (): Promise<Link[]> =>
      findReturned(this.#access, (url) => this.#ask(this.#outsiderAt(url), call), call);
    // A malformed endpoint fails here, before any request is under way.
    for (const url of urls) this.#clientAt(url);
    const entryPoints = await findEntryPoints(await Promise.all(urls.map(ask)), this.#access, {
      ask,
      askReturned,
      call,
    });
    const endpoints = entryPoints.links.map(({ facts }) => facts);
    const ordered = mostCurrentFirst(entryPoints.links);
    // Step 2: read the member list, and connect to each member. `failure` is set if no endpoint, or more than one cluster, responds.
    let failure = findEndpointsFailure(ordered);
    if (failure === undefined) this.#expectClusterOf(ordered.find(({ facts }) => facts.status !== undefined)!);
    const list = failure?.code === 'ETCD_WRONG_CLUSTER' ? failure : await this.#readList(ordered, call);
    const listed = isEtcdOpsError(list) ? [] : list;
    const links = await this.#locate(listed, ordered, { ask, call });
    // Step 3: query the recorded members that the list omits. If the member that founded a cluster restarts without its data, it keeps the
    // cluster ID, but lists only itself.
    const knownCluster = listed.length > 0 || failure !== undefined ? entryPoints.recorded : undefined;
    const unlisted = await Promise.all(
      recordedUrls(knownCluster ? unlistedMajority(knownCluster, listed) : [], this.#access).map(ask),
    );
    const related = unlisted.filter(({ facts }) => facts.status?.clusterId === this.#clusterId);
    // Former members may run again. Those that are `outdated` count as removed, and any other may be a side of a split brain.
    const returned = knownCluster === undefined || listed.length === 0 ? [] : await askReturned();
    const outdated = knownCluster === undefined ? [] : superseded(returned, ordered[0], knownCluster);
    // Clusters with different ids count as a split brain only if one responds at an address in the other's member list.
    if (returned.length > outdated.length) {
      related.push(...returned, ...(await Promise.all(recordedUrls(listed, this.#access).map(ask))));
    }
    const { sides, removed } = await findSides(
      [...new Set([...entryPoints.links, ...links.values(), ...related])],
      listed,
      call,
    );
    if (sides.length > 0) return { atMs, endpoints, ...(await readSplitFacts(sides, split !== 'sides', call)) };
    const elsewhere = knownCluster === undefined ? [] : await findMajorityElsewhere(knownCluster, listed, this.#access);
    if (elsewhere.length > 0) failure ??= partitionedError(urls, elsewhere);
    // Steps 4 and 5: diagnose the silent members, and compare the revisions and the hashes.
    const observed = await this.#observeMembers(listed, { entryPoints, links }, call);
    const clusterId = this.#clusterId ?? 0n;
    const leftOut =
      knownCluster === undefined ? [] : await findLeftOut(knownCluster, { members: observed, clusterId }, this.#access);
    removed.push(...outdated, ...leftOut.filter((one) => !outdated.some(({ id }) => id === one.id)));
    const isSmall = observed.every(({ status }) => (status?.dbInUseBytes ?? 0) <= HASHED_BYTES_MAX);
    const isHashed =
      (hash === 'always' || (hash === 'auto' && isSmall)) && !(isMajorityEnough && observed.length === 1);
    const members = isHashed
      ? await hashMembers(observed, {
          clients: this.#clients,
          access: this.#access,
          clusterId,
          signal,
          isMajorityEnough,
        })
      : observed;
    const answers = [...members, ...endpoints].filter(({ status }) => status !== undefined);
    // Prefer the alarms of members that served a linearizable read. A member that is cut off from the leader still reports alarms that have
    // since been disarmed.
    const current = answers.filter(({ readRevision }) => readRevision !== undefined);
    return {
      atMs,
      clusterId,
      endpoints,
      members: members.toSorted(byName),
      alarms: alarmsInStatus((current.length > 0 ? current : answers).map(({ status }) => status!)),
      isHashed,
      ...(removed.length === 0 ? {} : { removed }),
      ...(elsewhere.length === 0 ? {} : { elsewhere }),
      ...(isEtcdOpsError(list) ? { listFailure: list } : {}),
      ...(failure === undefined ? {} : { failure }),
    };
  }

  /** Returns the member list. It changes only through a raft entry, so when polling, it is cached until a member applies a new entry. */
  async #readList(ordered: readonly Link[], call: CallOptions): Promise<MemberInfo[] | EtcdOpsError> {
    const state = ordered
      .map(({ facts: { status } }) => [status?.memberId, status?.raftTerm, status?.raftAppliedIndex])
      .join();
    const mayUseCache = this.#options.isPolling === true && ordered[0]?.facts.status !== undefined;
    if (mayUseCache && this.#listed?.state === state) return this.#listed.list;
    const list = await readMemberList(ordered, call);
    this.#listed = isEtcdOpsError(list) ? undefined : { state, list };
    return list;
  }

  /** Adds to each member its diagnosis if it is silent, and otherwise its second read, its quota and its real peer URLs. */
  async #observeMembers(
    list: readonly MemberInfo[],
    { entryPoints, links }: { entryPoints: EntryPoints; links: ReadonlyMap<bigint, Link> },
    call: CallOptions,
  ): Promise<MemberFacts[]> {
    this.#clients = new Map(
      [...links].flatMap(([id, { client, facts }]) => (facts.status === undefined ? [] : [[id, client] as const])),
    );
    const members = list.map((info): MemberFacts => {
      const facts = links.get(info.id)?.facts;
      return { ...info, ...facts, ...(this.#shared.has(facts?.endpoint ?? '') ? { isShared: true } : {}) };
    });
    const served = members.filter(({ readRevision }) => readRevision !== undefined);
    const mayDiagnose =
      this.#options.isGivenOnly !== true || entryPoints.links.some(({ facts }) => facts.failure !== undefined);
    let connectedPeers: Promise<bigint[] | undefined> | undefined;
    const connected = (): Promise<bigint[] | undefined> => (connectedPeers ??= this.#readConnectedPeers(served));
    // A poll skips the second read if all members have reported the same revision.
    const haveSameRevision =
      this.#options.isPolling === true && new Set(served.map(({ readRevision }) => readRevision)).size === 1;
    return await Promise.all(
      members.map(async (member): Promise<MemberFacts> => {
        if (member.status === undefined) {
          // A silent member may restart with another quota.
          if (this.#options.quotas !== false) this.#options.quotas?.forget(member.id);
          if (!mayDiagnose) return member;
          return {
            ...member,
            ...(await this.#explain(member, served.length, connected)),
            ...factsFromRecord(member, entryPoints),
          };
        }
        this.#answered.add(member.id);
        this.#explained.delete(member.id);
        const isCompared = served.length > 1 && served.includes(member);
        const later =
          isCompared &&
          (haveSameRevision ? { laterRevision: member.readRevision! } : await this.#readAgain(member, call));
        const [quotaBytes, actualPeerUrls] = await Promise.all([
          this.#readQuota(member),
          this.#readActualPeerUrls(member),
        ]);
        return {
          ...member,
          ...later,
          ...(quotaBytes === undefined ? {} : { quotaBytes }),
          ...(actualPeerUrls && { actualPeerUrls }),
        };
      }),
    );
  }

  /** Finds a connection to each member, preferably at its own address. For an unreachable member, it returns the failed connection. */
  async #locate(
    list: readonly MemberInfo[],
    given: readonly Link[],
    { ask, call }: { ask: (url: string) => Promise<Link>; call: CallOptions },
  ): Promise<Map<bigint, Link>> {
    const isOf = ({ facts }: Link, id: bigint): boolean => facts.status?.memberId === id && facts.isMixed !== true;
    const isCovered = list.every(({ id }) => given.some((link) => isOf(link, id)));
    const mayDialAdvertised = !isCovered && this.#options.isGivenOnly !== true;
    const links = new Map<bigint, Link>();
    await Promise.all(
      list.map(async (info) => {
        const own = ownClientUrls(info, list);
        const tried = given.filter(({ client }) => isAmong(client.endpoint, own));
        // When polling, do not connect to a member's advertised address if the member already responds at a loopback endpoint.
        const sufficientLinks = this.#options.isPolling === true ? given : tried;
        if (mayDialAdvertised && !sufficientLinks.some((link) => isOf(link, info.id))) {
          const untriedUrls = usableUrls(own, this.#access).filter(
            (url) => !tried.some(({ client }) => isAmong(client.endpoint, [url])),
          );
          tried.push(...(await Promise.all(untriedUrls.map(ask))));
        }
        // Prefer the member's own address, then any endpoint at which it has answered, and last a failed attempt.
        const link =
          [...tried, ...given].find((one) => isOf(one, info.id)) ??
          tried.find(({ facts }) => facts.status === undefined);
        if (link !== undefined) links.set(info.id, link);
      }),
    );
    if (!mayDialAdvertised || this.#options.isPolling === true) return links;
    // An endpoint that is no member's own address may be a load balancer, behind which the missing members can be reached.
    const owned = list.flatMap((info) => ownClientUrls(info, list));
    for (const link of given) {
      if (link.facts.status === undefined || link.facts.isMixed === true) continue;
      if (!isAmong(link.client.endpoint, owned)) await this.#dialThroughBalancer(list, link, links, call);
    }
    return links;
  }

  /** Connects repeatedly to an address that may be a load balancer, until each member has responded on some connection. */
  async #dialThroughBalancer(
    list: readonly MemberInfo[],
    first: Link,
    links: Map<bigint, Link>,
    call: CallOptions,
  ): Promise<void> {
    const { endpoint } = first.client;
    // A member without a name has never started, so no connection can reach it.
    const isMissing = (id: bigint | undefined): boolean =>
      list.some((info) => info.id === id && info.name !== '' && links.get(id)?.facts.status === undefined);
    if (list.filter(({ clientUrls }) => isAmong(endpoint, clientUrls)).length > 1) this.#shared.add(endpoint);
    const reusable = [...this.#clients].filter(([id, client]) => client.endpoint === endpoint && isMissing(id));
    // Limit the total time, because each connection that the balancer sends to a frozen member costs a whole timeout.
    const deadline = performance.now() + stretched(2 * this.#timeoutMs);
    for (let dials = 0; list.some(({ id }) => isMissing(id)) && performance.now() < deadline; dials++) {
      if (dials >= (this.#shared.has(endpoint) ? DIALS_PER_MEMBER * list.length : DIALS_TO_DETECT_BALANCER)) return;
      const client = reusable.pop()?.[1] ?? this.#open(endpoint);
      const status = await orError(async () => await client.status(call));
      const id = isEtcdOpsError(status) ? undefined : status.memberId;
      if (id !== undefined && id !== first.facts.status!.memberId) this.#shared.add(endpoint);
      const link = isMissing(id) ? await this.#ask(client, call) : undefined;
      if (link !== undefined && link.facts.status?.memberId === id && link.facts.isMixed !== true) links.set(id!, link);
      // The connection has led to no missing member. Close it, unless it was borrowed or is the first one.
      else if (client !== first.client && this.#opened.delete(client)) client[Symbol.dispose]();
    }
  }

  /** Returns the peers that a member of the quorum, preferably the leader, is connected to, or undefined without its metrics. */
  async #readConnectedPeers(served: readonly MemberFacts[]): Promise<bigint[] | undefined> {
    const asked = served.find(({ status }) => status?.isLeader === true) ?? served[0];
    const found = asked === undefined ? undefined : await readPeerConnections(asked.endpoint!, this.#access, asked.id);
    // Behind a load balancer, the metrics may come from another member. They count only if that member is in the quorum too.
    return served.some(({ id }) => id === found?.memberId) ? found?.connected : undefined;
  }

  async #explain(
    member: MemberFacts,
    servedCount: number,
    connected: () => Promise<bigint[] | undefined>,
  ): Promise<Explanation> {
    const { id, name, failure } = member;
    const isPolling = this.#options.isPolling === true;
    const state = [servedCount, name, failure?.code].join();
    const last = this.#explained.get(id);
    if (isPolling && last?.state === state && performance.now() < last.untilMs) return last.explanation;
    // When polling, skip the probe if the member was never reachable from this host and its peers are connected to it. etcd logs each probe
    // of a TLS peer URL, so repeated probes would fill its log.
    const isHidden = isPolling && !this.#answered.has(id) && (await connected())?.includes(id) === true;
    const known = { connected: connected(), clusterId: this.#clusterId, timeoutMs: this.#timeoutMs };
    const explanation = isHidden ? { isConnected: true } : await explainSilence(member, this.#access, known);
    // Cache the diagnosis only if the other members are still connected to this member. Otherwise a member that is merely restarting would
    // be reported as lost until the cache entry expires.
    if (explanation.isConnected === true) {
      this.#explained.set(id, { state, untilMs: performance.now() + EXPLAINED_MS, explanation });
    }
    // The member may restart with other flags.
    this.#addresses.delete(id);
    return explanation;
  }

  /**
   * Returns the peer URLs at which a member really runs. The result is cached, because the member's flags change only on a restart. A
   * restart is detected by a new raft term or a missed response.
   */
  async #readActualPeerUrls(member: MemberFacts): Promise<string[] | undefined> {
    const { id, endpoint = '', clientUrls, peerUrls, status, isShared } = member;
    // Skip a member behind a load balancer, because the response might show the command-line flags of a different member.
    if (this.#options.quotas === false || isShared === true || this.#listed === undefined) return undefined;
    const { list } = this.#listed;
    const state = [endpoint, clientUrls, peerUrls, status?.raftTerm].join();
    if (this.#addresses.get(id)?.state !== state) {
      this.#addresses.set(id, { state, urls: await findActualPeerUrls(member, this.#access) });
    }
    const urls = this.#addresses.get(id)?.urls;
    // URLs that a listed member has are no new address.
    return list.some((other) => sharesPeerUrl(other, { peerUrls: urls ?? [] })) ? undefined : urls;
  }

  async #readAgain(member: MemberFacts, call: CallOptions): Promise<Pick<MemberFacts, 'laterRevision'>> {
    const read = await orError(async () => await this.clientOf(member).linearizableRead(call));
    return isEtcdOpsError(read) || read.memberId !== member.id ? {} : { laterRevision: read.revision };
  }

  async #readQuota({ endpoint = '', status }: MemberFacts): Promise<number | undefined> {
    const { quotas } = this.#options;
    // The first releases of etcd 3.6 report a quota of 0 if the default applies.
    if (status?.quotaBytes || quotas === false) return status?.quotaBytes || undefined;
    const ask = (): Promise<number | undefined> => readQuotaMetric(endpoint, this.#access, status?.memberId);
    return await (quotas === undefined || status === undefined ? ask() : quotas.read(endpoint, status, ask));
  }

  #ask(client: EtcdMember, call: CallOptions): Promise<Link> {
    return askEndpoint(client, call, this.#options.electionMs ?? ELECTION_MS);
  }

  /** Remembers the cluster id of this connection as the expected one, so that any address that leads to a different cluster fails. */
  #expectClusterOf({ facts: { endpoint, status } }: Link): void {
    this.#clusterId ??= status!.clusterId;
    for (const client of this.#opened) client.expectCluster(this.#clusterId, endpoint);
  }

  #clientAt(url: string): EtcdMember {
    const client = this.#byUrl.get(url) ?? this.#open(url);
    this.#byUrl.set(url, client);
    return client;
  }

  #outsiderAt(url: string): EtcdMember {
    if (!this.#outsiders.has(url)) this.#outsiders.set(url, new EtcdMember(url, this.#access));
    return this.#outsiders.get(url)!;
  }

  #open(url: string): EtcdMember {
    const client = new EtcdMember(url, this.#access);
    if (this.#clusterId !== undefined) client.expectCluster(this.#clusterId);
    this.#opened.add(client);
    return client;
  }
}

/** Returns what the member list in the backups says about a member that returned no status. */
function factsFromRecord(
  member: MemberInfo,
  { recorded, impostors = [] }: EntryPoints,
): Pick<MemberFacts, 'replaces' | 'otherClusterId'> {
  // Only a member that has not started, and so has no name, can be the replacement of another.
  const { former = [], members = [] } = member.name === '' ? (recorded ?? {}) : {};
  const replaces = [...former, ...members].findLast((one) => one.name !== '' && sharesPeerUrl(one, member));
  const impostor = impostors.find((one) => sharesPeerUrl(one, member) || isAmong(one.endpoint, member.clientUrls));
  return { ...(replaces && { replaces }), ...(impostor && { otherClusterId: impostor.clusterId }) };
}

async function readSplitFacts(
  found: FoundSides['sides'],
  isCompared: boolean,
  call: CallOptions,
): Promise<Omit<ClusterFacts, 'atMs' | 'endpoints'>> {
  const heads = found.map(({ client, side }) => ({ client, revision: side.revision }));
  const writes = isCompared ? await readSideWrites(heads, call) : undefined;
  const sides = found.map(({ side }, index): Side => ({ ...side, ...(writes && { writes: writes[index]! }) }));
  const members = sides.flatMap((side) => side.members).toSorted(byName);
  const alarms = alarmsInStatus(members.flatMap(({ status }) => status ?? []));
  return { clusterId: sides[0]!.clusterId, members, alarms, isHashed: false, sides };
}

/** Returns an error if no endpoint has responded, or if the endpoints belong to different clusters. */
function findEndpointsFailure(given: readonly Link[]): EtcdOpsError | undefined {
  const all = given.map(({ facts }) => facts);
  const reached = all.flatMap(({ endpoint, status }) => (status === undefined ? [] : [{ endpoint, status }]));
  if (reached.length === 0) {
    return noMember(
      'no endpoint can be used',
      all.map(({ failure }) => failure),
    );
  }
  if (new Set(reached.map(({ status }) => status.clusterId)).size === 1) return undefined;
  const found = reached.map(
    ({ endpoint, status }) => `${endpoint} belongs to cluster ${status.clusterId.toString(16)}`,
  );
  return new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: `The endpoints belong to different clusters: ${found.join(', ')}`,
    facts: { endpoint: all.map(({ endpoint }) => endpoint).join(', ') },
  });
}

/** Reads the member list from the first connection that returns it. `given` must be sorted with the most up-to-date member first. */
async function readMemberList(given: readonly Link[], call: CallOptions): Promise<MemberInfo[] | EtcdOpsError> {
  const failures: EtcdOpsError[] = [];
  for (const { client } of given.filter(({ facts }) => (facts.readRevision ?? facts.status) !== undefined)) {
    const list = await orError(async () => await listMembers(client, call));
    if (!isEtcdOpsError(list)) return list;
    failures.push(list);
  }
  return failures[0] ?? findEndpointsFailure(given)!;
}
