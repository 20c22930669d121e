import { isEtcdOpsError, orError, readUntil } from '@etcd-ops/core';
import type { CallOptions, EtcdMember } from '@etcd-ops/etcd-client';
import type { EndpointFacts } from './member-facts.ts';

const ELECTION_PAUSE_MS = 250;

/** A connection to an etcd endpoint, with the answers that it gave. */
export interface Link {
  client: EtcdMember;
  facts: EndpointFacts;
}

/** Requests the status and a linearizable read. No member serves reads during an election, so both are retried for `electionMs`. */
export async function askEndpoint(client: EtcdMember, call: CallOptions, electionMs: number): Promise<Link> {
  const hasLeader = ({ failure }: Link['facts']): boolean => failure?.code !== 'ETCD_NO_LEADER';
  const polling = { everyMs: ELECTION_PAUSE_MS, timeoutMs: electionMs };
  return { client, facts: await readUntil(() => askOnce(client, call), hasLeader, polling) };
}

/**
 * Queries an endpoint once. In the result, `readRevision` is set if a linearizable read succeeded. `isMixed` is set if two different
 * members responded, as happens behind a load balancer.
 */
async function askOnce(client: EtcdMember, call: CallOptions): Promise<EndpointFacts> {
  const { endpoint } = client;
  const status = await orError(async () => await client.status(call));
  if (isEtcdOpsError(status)) {
    // Some etcd versions require the root role for the status. A read needs fewer permissions, so try that if the status is denied.
    const read = status.code === 'ETCD_AUTH' ? await orError(async () => await client.linearizableRead(call)) : status;
    return { endpoint, failure: status, ...(isEtcdOpsError(read) ? {} : { readRevision: read.revision }) };
  }
  // Measure the latency with this second request, because the time of the first request includes opening the connection.
  const startedMs = performance.now();
  // A learner serves no linearizable read, so it is asked for its status again.
  const read = await orError(
    async () => await (status.isLearner ? client.status(call) : client.linearizableRead(call)),
  );
  const latencyMs = Math.round((performance.now() - startedMs) * 10) / 10;
  if (isEtcdOpsError(read)) {
    // After a timeout, request the status again, because the member may have lost its leader while the read was waiting.
    const later = read.code === 'ETCD_TIMEOUT' ? await orError(async () => await client.status(call)) : status;
    return { endpoint, status: isEtcdOpsError(later) ? status : later, failure: read };
  }
  // A status that shows an alarm is requested again, because the alarm may have been disarmed during the read.
  const current = status.errors.length === 0 ? status : await orError(async () => await client.status(call));
  return {
    endpoint,
    // Keep the first status if the second one failed, or came from another member behind the same address.
    status: isEtcdOpsError(current) || current.memberId !== status.memberId ? status : current,
    latencyMs,
    ...(status.isLearner ? {} : { readRevision: read.revision }),
    ...(read.memberId === status.memberId ? {} : { isMixed: true }),
  };
}
