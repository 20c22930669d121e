import type { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdAlarm, HashKv, MemberInfo, MemberStatus } from '@etcd-ops/etcd-client';
import type { PeerAnswer } from './ask-peers.ts';

/** The responses from one endpoint. The endpoint may lead to one member, or to several if it is a load balancer or a proxy. */
export interface EndpointFacts {
  endpoint: string;
  status?: MemberStatus;
  /** The revision that a linearizable read through this endpoint returned. */
  readRevision?: number;
  /** The duration of the linearizable read. For a learner, which serves no such reads, it is the duration of a status request. */
  latencyMs?: number;
  /** Why the status request or the linearizable read failed. */
  failure?: EtcdOpsError;
  /** Two requests on one connection were answered by different members. */
  isMixed?: boolean;
}

/** One entry of the cluster's member list, with what was observed of that member. */
export interface MemberFacts extends MemberInfo, Partial<Omit<EndpointFacts, 'isMixed'>> {
  /** Whether `endpoint` serves several members, as a load balancer does, so that a new connection to it may lead to a different member. */
  isShared?: boolean;
  /** The revision of a second linearizable read. It starts only after all members have finished their first read. */
  laterRevision?: number;
  /** For a member without a status: whether a member of the quorum is connected to it. */
  isConnected?: boolean;
  /** For a member without a status: the result of a TCP connection from this host to its peer URL. */
  peer?: PeerAnswer;
  /** For a member without a status: set if an etcd of another cluster runs at its peer URL. It is the id of that cluster. */
  otherClusterId?: bigint;
  /** For a member without a status: its peer URL accepts a connection, and answers no request. */
  isHanging?: boolean;
  /** For a member that has not started: the removed member that had the same peer URL. */
  replaces?: MemberInfo;
  /** The peer URLs at which the member really runs, if the URLs in the member list are wrong. */
  actualPeerUrls?: string[];
  quotaBytes?: number;
  hash?: HashKv;
  /** Why the HashKV request failed. */
  hashFailure?: EtcdOpsError;
}

/** One of the separate clusters in a split brain. */
export interface Side {
  clusterId: bigint;
  /** The members of this side, excluding those that respond as part of another side. */
  members: MemberFacts[];
  /** The complete member list of this side. */
  listed: readonly MemberInfo[];
  revision: number;
  hasQuorum: boolean;
  /** What only this side has written. It is absent if the histories were not compared. */
  writes?: SideWrites;
}

/** What one side of a split brain has written since the sides diverged. */
export interface SideWrites {
  /** The newest revision that the sides of a split brain have in common. Unless `isExact` is set, this is only an upper bound. */
  since: number;
  isExact: boolean;
  revisions: number;
  /** The earliest few keys that this side wrote after the divergence, as text. */
  keys: string[];
  hasMoreKeys: boolean;
}

/** The observations from querying all members of a cluster once. `assessCluster` turns them into a verdict. */
export interface ClusterFacts {
  /** When the queries began. */
  atMs: number;
  clusterId: bigint;
  /** The configured endpoints, plus the endpoints of recorded members that were used as a fallback. */
  endpoints: EndpointFacts[];
  /** Empty when `listFailure` is set. */
  members: MemberFacts[];
  alarms: EtcdAlarm[];
  /** Whether HashKV was requested from the members. */
  isHashed: boolean;
  /** Set when the members form several clusters. `members` then has those of all sides. */
  sides?: Side[];
  /** Members that answer at a given endpoint, although the cluster has removed them. */
  removed?: MemberFacts[];
  /** A majority of the recorded members that is still running, although no endpoint leads to it and it cannot be queried from this host. */
  elsewhere?: MemberInfo[];
  listFailure?: EtcdOpsError;
  /** Set if no endpoint returned a status, or if the endpoints belong to different clusters. */
  failure?: EtcdOpsError;
}

/** Returns the name of a member, or its hexadecimal id, because a member has no name until its first start. */
export function memberName({ name, id }: Pick<MemberInfo, 'name' | 'id'>): string {
  return name === '' ? id.toString(16) : name;
}

/** Returns whether an error is a TLS or login failure. Such an error shows nothing about the health of the cluster. */
export function isAccessFailure(failure: EtcdOpsError | undefined): failure is EtcdOpsError {
  return failure?.code === 'ETCD_TLS' || failure?.code === 'ETCD_AUTH';
}

/**
 * Returns whether two members have diverged in their revisions. All members serve one linearizable read (`readRevision`), and then a second
 * one (`laterRevision`). In a healthy cluster, no member's second read can return a lower revision than any member's first read, even under
 * heavy write load. The revision and raft index of a Status response cannot be used instead, because etcd does not read them atomically.
 */
export function revisionsDiffer(one: MemberFacts, other: MemberFacts): boolean {
  return one !== other && (isAhead(one, other) || isAhead(other, one));
}

/** Returns whether the first read of the first member returned a higher revision than the later read of the second member. */
export function isAhead({ readRevision }: MemberFacts, { laterRevision }: MemberFacts): boolean {
  return laterRevision !== undefined && readRevision !== undefined && laterRevision < readRevision;
}
