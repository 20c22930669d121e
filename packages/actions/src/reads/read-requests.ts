import type { DiffRequest, GetRequest, HistoryRequest, UsageRequest } from '@etcd-ops/bus';
import type { MomentWord } from '@etcd-ops/texts/parse';
import type { KeysRequest } from '../selection/select-keys.ts';
import type { MomentPoint } from './read-context.ts';

/** The schemas of these requests are those of the bus. The cluster is named by the context, and the keys as in every selection. */
type Fields<Message> = Omit<Message, 'cluster' | keyof KeysRequest> & KeysRequest;

/** A moment of the backups, as people write it. */
export type BackupWord = Exclude<MomentWord, { kind: 'live' }>;

export interface KeysReadRequest extends Fields<GetRequest> {
  /** Reads the running cluster instead of the backups. */
  live?: boolean;
}

export type MomentReadRequest = MomentPoint & Pick<GetRequest, 'destination'>;

export interface HistoryReadRequest extends Fields<HistoryRequest> {
  /** Continues with what the running cluster has written since the newest backup. */
  live?: boolean;
  /** The caller will ask for `earlier`. Restorers are asked for it first, because they forget a read that rests for a minute. */
  needsEarlier?: boolean;
}

export interface DiffReadRequest extends Omit<Fields<DiffRequest>, 'from' | 'to'> {
  from: MomentWord;
  to: MomentWord;
}

export interface UsageReadRequest extends Omit<Fields<UsageRequest>, 'since'> {
  since?: BackupWord | undefined;
}
