import { decodeClusterName, encodeClusterName } from './cluster-name.ts';
import { digits, TIME_DIGITS } from './key-digits.ts';

/** The records in the store that control garbage collection. */
export const RETENTION_RECORDS = ['pin', 'hold', 'mark'] as const;
export type RetentionRecordKind = (typeof RETENTION_RECORDS)[number];

export interface RetentionKeyFacts {
  kind: RetentionRecordKind | 'promise';
  cluster: string;
  /** `<ms of its creation, 13 digits>-<8 hex digits>`. */
  id: string;
}

/** Returns the id of a record that is created at `nowMs`. `random` must be 8 lower-case hex digits. */
export function retentionRecordId(nowMs: number, random: string): string {
  return `${digits(nowMs, TIME_DIGITS)}-${random}`;
}

/** Returns `<cluster>/<pin|hold|mark|promise>/<id>.json`. */
export function retentionRecordKey({ kind, cluster, id }: RetentionKeyFacts): string {
  return `${encodeClusterName(cluster)}/${kind}/${id}.json`;
}

const RECORD = new RegExp(String.raw`^([^/]+)/(${RETENTION_RECORDS.join('|')}|promise)/(\d{13}-[0-9a-f]{8})\.json$`);

export function parseRetentionKey(key: string): RetentionKeyFacts | undefined {
  const [, name, kind, id] = RECORD.exec(key) ?? [];
  const cluster = decodeClusterName(name ?? '');
  if (cluster === undefined || id === undefined) return undefined;
  return { kind: kind as RetentionKeyFacts['kind'], cluster, id };
}
