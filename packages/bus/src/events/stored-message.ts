import type { Msg, MsgHdrs, SeqMsgRequest, StoredMsg } from 'nats';
import { asBuffer, stretched } from '@etcd-ops/core';
import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream, eventsSubject } from '../names.ts';

/** A stored message of an event stream; `payload` is absent when only headers were requested. */
export interface StoredEvent {
  sequence: number;
  headers: MsgHdrs | undefined;
  payload?: Buffer;
}

/** Reads the message with this sequence from the stream's leader. Returns undefined if there is no such message. */
export async function messageAtLeader(bus: Bus, cluster: string, sequence: number): Promise<StoredEvent | undefined> {
  const jsm = await bus.jsm();
  return readIfStored(cluster, () => jsm.streams.getMessage(eventsStream(cluster), { seq: sequence }));
}

/** Returns the sequence of the first message at or after `sequence`, read from the leader. */
export async function firstSequenceFrom(bus: Bus, cluster: string, sequence: number): Promise<number | undefined> {
  const jsm = await bus.jsm();
  const query: SeqMsgRequest & { next_by_subj: string } = { seq: sequence, next_by_subj: eventsSubject(cluster) };
  return (await readIfStored(cluster, () => jsm.streams.getMessage(eventsStream(cluster), query)))?.sequence;
}

/** Reads a message from any replica. This is fast, but a message that the replica does not have may still exist on the leader. */
export function messageAtReplica(bus: Bus, cluster: string, sequence: number): Promise<StoredEvent | undefined> {
  return directGet(bus, cluster, directSubject(cluster), JSON.stringify({ seq: sequence }));
}

/** Reads the last message from any replica. A lagging replica may return an older message. */
export function lastMessageAtReplica(bus: Bus, cluster: string): Promise<StoredEvent | undefined> {
  return directGet(bus, cluster, `${directSubject(cluster)}.${eventsSubject(cluster)}`, '');
}

function directSubject(cluster: string): string {
  return `$JS.API.DIRECT.GET.${eventsStream(cluster)}`;
}

/** Sends a JetStream direct get as a raw request, because the client's types do not list that call. */
async function directGet(bus: Bus, cluster: string, subject: string, body: string): Promise<StoredEvent | undefined> {
  let message: Msg;
  try {
    message = await bus.nc.request(subject, body, { timeout: stretched(bus.requestTimeoutMs) });
  } catch (error) {
    throw toBusError(error, `Reading the event stream of ${cluster}`);
  }
  if (message.headers !== undefined && message.headers.code >= 400) return undefined;
  const sequence = Number(message.headers?.get('Nats-Sequence'));
  if (!Number.isSafeInteger(sequence) || sequence < 1) return undefined;
  return { sequence, headers: message.headers, payload: asBuffer(message.data) };
}

async function readIfStored(cluster: string, request: () => Promise<StoredMsg>): Promise<StoredEvent | undefined> {
  try {
    const message = await request();
    return { sequence: message.seq, headers: message.header, payload: asBuffer(message.data) };
  } catch (error) {
    if (isApiError(error, API_ERROR.messageNotFound)) return undefined;
    throw toBusError(error, `Reading the event stream of ${cluster}`);
  }
}
