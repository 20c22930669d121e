import type { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdAlarm, HashKv, MemberInfo, MemberStatus } from '@etcd-ops/etcd-client';
import type { PeerAnswer } from './ask-peers.ts';

/** What an address answered. It may lead to one member, or to several: a load balancer or a proxy. */
export interface EndpointFacts {
  endpoint: string;
  status?: MemberStatus;
  /** Revision of a consistent read through it. */
  readRevision?: number;
  /** Duration of that read. Learners serve no such reads: for them, duration of a status request. */
  latencyMs?: number;
  /** Why it gave no status, or served no consistent read. */
  failure?: EtcdOpsError;
  /** Two requests on one connection were answered by different members. */
  isMixed?: boolean;
}

/** One entry of the cluster's member list, with what was observed of that member. */
export interface MemberFacts extends MemberInfo, Partial<Omit<EndpointFacts, 'isMixed'>> {
  /** A new connection to `endpoint` may lead to another member. */
  isShared?: boolean;
  /** Revision of a second consistent read, begun after the first reads of all members had ended. */
  laterRevision?: number;
  /** For a member without a status: whether a member of the quorum is connected to it. */
  isConnected?: boolean;
  /** For a member without a status: how its peer URL answers a connection from here. */
  peer?: PeerAnswer;
  /** For a member without a status: the etcd at its peer URL belongs to this other cluster. */
  otherClusterId?: bigint;
  /** For a member without a status: its peer URL accepts a connection, and answers no request. */
  isHanging?: boolean;
  /** For a member that has not started: the removed member that had its peer URL. */
  replaces?: MemberInfo;
  /** The peer URLs at which it runs, if the cluster lists others that do not lead to it. */
  actualPeerUrls?: string[];
  quotaBytes?: number;
  hash?: HashKv;
  /** Why it gave no hash when it was asked. */
  hashFailure?: EtcdOpsError;
}

/** One of the clusters into which the members have split. */
export interface Side {
  clusterId: bigint;
  /** Its members, without those that answer on another side. */
  members: MemberFacts[];
  /** Its whole member list. */
  listed: readonly MemberInfo[];
  revision: number;
  hasQuorum: boolean;
  /** It is absent if the histories were not compared. */
  writes?: SideWrites;
}

/** What one side of a split has written alone. */
export interface SideWrites {
  /** The last revision that all sides share. Unless `isExact`, they parted at or before it. */
  since: number;
  isExact: boolean;
  revisions: number;
  /** The first keys, as text. */
  keys: string[];
  hasMoreKeys: boolean;
}

/** The observations from one reading of a cluster. `assessCluster` turns them into a verdict. */
export interface ClusterFacts {
  /** When the reading began. */
  atMs: number;
  clusterId: bigint;
  /** The given endpoints, and those of the recorded members that answered in their place. */
  endpoints: EndpointFacts[];
  /** Empty when `listFailure` is set. */
  members: MemberFacts[];
  alarms: EtcdAlarm[];
  /** The members were asked for their HashKV. */
  isHashed: boolean;
  /** Set when the members form several clusters. `members` then has those of all sides. */
  sides?: Side[];
  /** Members that answer at a given endpoint, although the cluster has removed them. */
  removed?: MemberFacts[];
  /** A majority of the recorded members that still runs, although no endpoint leads to it and none of them can be asked from here. */
  elsewhere?: MemberInfo[];
  listFailure?: EtcdOpsError;
  /** Set when no endpoint gave a status, or they belong to different clusters. */
  failure?: EtcdOpsError;
}

/** Returns the name of a member, or its hexadecimal id, because a member has no name until its first start. */
export function memberName({ name, id }: Pick<MemberInfo, 'name' | 'id'>): string {
  return name === '' ? id.toString(16) : name;
}

/** Returns whether TLS or the login failed, which says nothing about the health of the cluster. */
export function isAccessFailure(failure: EtcdOpsError | undefined): failure is EtcdOpsError {
  return failure?.code === 'ETCD_TLS' || failure?.code === 'ETCD_AUTH';
}

/**
 * Returns whether two members have diverged in their revisions. All members serve one linearizable read (`readRevision`), and then a second
 * one (`laterRevision`). However busy a healthy cluster is, no second read can be lower than any first read. The revision and raft index of
 * a Status response cannot be used instead, because etcd reads them at different moments.
 */
export function revisionsDiffer(one: MemberFacts, other: MemberFacts): boolean {
  return one !== other && (isAhead(one, other) || isAhead(other, one));
}

/** Whether the first member has a higher revision than the second at one raft index. */
export function isAhead({ readRevision }: MemberFacts, { laterRevision }: MemberFacts): boolean {
  return laterRevision !== undefined && readRevision !== undefined && laterRevision < readRevision;
}
