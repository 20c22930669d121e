import type { DiffRequest, GetRequest, HistoryRequest, UsageRequest } from '@etcd-ops/bus';
import type { MomentWord } from '@etcd-ops/texts/parse';
import type { KeysRequest } from '../selection/select-keys.ts';
import type { MomentPoint } from './read-context.ts';

/**
 * The requests of `get`, `history`, `diff` and `usage` reuse the fields of their NATS messages. The cluster comes from the context instead,
 * and the keys are selected by the shared `KeysRequest`.
 */
type Fields<Message> = Omit<Message, 'cluster' | keyof KeysRequest> & KeysRequest;

/** A point in time as the user specifies it: a revision, a time, a pin or `latest`. */
export type BackupWord = Exclude<MomentWord, { kind: 'live' }>;

export interface KeysReadRequest extends Fields<GetRequest> {
  /** Reads the running cluster instead of the backups. */
  live?: boolean;
}

export type MomentReadRequest = MomentPoint & Pick<GetRequest, 'destination'>;

export interface HistoryReadRequest extends Fields<HistoryRequest> {
  /** Also includes the changes that the running cluster has made since the newest backup. */
  live?: boolean;
  /**
   * Set if the caller also wants the keys' values from before the first change (`HistoryResult.earlier`). Over NATS, these values are
   * fetched before the history. Fetching them later would leave the history read idle, and the restorer service closes a read that is idle
   * for a minute.
   */
  needsEarlier?: boolean;
}

export interface DiffReadRequest extends Omit<Fields<DiffRequest>, 'from' | 'to'> {
  from: MomentWord;
  to: MomentWord;
}

export interface UsageReadRequest extends Omit<Fields<UsageRequest>, 'since'> {
  since?: BackupWord | undefined;
}
