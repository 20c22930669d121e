import { EtcdOpsError, type MemberSpec } from '@etcd-ops/core';
import type { PeerAnswer } from '../ensure/live-peers.ts';

export interface OldMembers {
  members: readonly MemberSpec[];
  /** How each peer URL answers a connection. */
  peers: ReadonlyMap<string, PeerAnswer>;
  /** Peer URLs of the members that answer on their client URLs: those run, although a firewall may hide their peer URLs. */
  answering: readonly string[];
  /** Why no member could be asked for its last state. */
  unsaved: EtcdOpsError | undefined;
  /** Names of the members that the operator says are off: --stopped. */
  stopped: readonly string[];
}

/**
 * Refuses to go on while an old member runs, or gives no answer and the operator has not named it as stopped: a firewall may hide an etcd
 * that runs, and old members that return could form a second cluster.
 * @throws EtcdOpsError DATA_DIR_IN_USE; USAGE when `stopped` names no member.
 */
export function refuseRunning({ members, peers, answering, unsaved, stopped }: OldMembers): void {
  const stranger = stopped.find((name) => !members.some((member) => member.name === name));
  if (stranger !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: `--stopped: there is no member ${stranger}; there are ${members.map(({ name }) => name).join(', ')}`,
      remedy: 'Name the members as in --initial-cluster: --stopped m2,m3.',
    });
  }
  const silent = members.filter(({ peerUrls }) => peerUrls.some((url) => peers.get(url) === 'silent'));
  const again = `${offFirst(silent)}; then run the same command with --initial-cluster ${initialClusterOf(members)}${silent.length === 0 ? '' : ` --stopped ${namesOf(silent)}`}.`;
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  const running = urls.filter((url) => peers.get(url) === 'listens' || answering.includes(url));
  if (running.length > 0) throw stillRuns(running, again, unsaved);
  const unknown = silent.filter(({ name }) => !stopped.includes(name));
  if (unknown.length === 0) return;
  const places = unknown.map(({ name, peerUrls }) => `${name} (${peerUrls.join(', ')})`).join(', ');
  throw new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `No answer from ${places}: the host is down, or a firewall hides an etcd that still runs`,
    remedy: again,
  });
}

function offFirst(silent: readonly MemberSpec[]): string {
  if (silent.length === 0) return 'Stop etcd on every host';
  return `Stop etcd on every host, and make sure that the hosts of ${namesOf(silent)}, which do not answer, are off`;
}

function namesOf(members: readonly MemberSpec[]): string {
  return members.map(({ name }) => name).join(',');
}

export function initialClusterOf(members: readonly MemberSpec[]): string {
  return members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(',');
}

/** An old member that runs, but could not be asked, may hold the only copy of the last changes. */
function stillRuns(running: readonly string[], again: string, unsaved: EtcdOpsError | undefined): EtcdOpsError {
  const place = running.join(', ');
  if (unsaved === undefined) {
    return new EtcdOpsError('DATA_DIR_IN_USE', {
      message: `An old member still runs at ${place}: together with others it could form a second cluster`,
      remedy: again,
    });
  }
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: `An old member still runs at ${place}, and its last changes could not be backed up`,
    cause: unsaved,
    remedy: `Give endpoints and certificates that it accepts. To do without its last changes: s${again.slice(1)}`,
  });
}
