import { QUOTA_SHARE_HIGH } from '@etcd-ops/actions';
import type { EtcdHealth } from './etcd-health.ts';
import type { StatusTexts } from './status-texts.ts';

export function healthRows(etcd: EtcdHealth | undefined, texts: StatusTexts): [what: string, value: string][] {
  if (etcd === undefined) return [];
  const { alarms, databaseBytes, quotaBytes, notes = [] } = etcd;
  const share = quotaBytes === undefined ? 0 : databaseBytes / quotaBytes;
  const space = {
    bytes: databaseBytes,
    quotaBytes,
    percent: Math.floor(share * 100),
    isHigh: share >= QUOTA_SHARE_HIGH,
  };
  return [
    ...alarms.map(({ kind, member }): [string, string] => [texts.rows.ALARM, texts.alarm(kind, member)]),
    ...notes.map((note): [string, string] => [texts.rows.members, note]),
    [texts.rows['etcd database'], texts.space(space)],
  ];
}
