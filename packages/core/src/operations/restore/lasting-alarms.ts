import { decodeAlarm, type StoredAlarm } from '../../formats/mvcc/store-info.ts';
import { roomOf } from './history/history-limits.ts';
import type { Quota } from './history/keep-history.ts';
import type { WrittenRows } from './written-rows.ts';

/**
 * Removes the full's NOSPACE alarm from a database that has room below its quota, and returns the alarms that stay. etcd raises it again if
 * it is wrong. It stays where nothing shows that it is outdated: the quota is only assumed, and the file is still the full's.
 */
export function keepLastingAlarms({ writer, facts, compaction }: WrittenRows, quota: Quota): StoredAlarm[] {
  const { alarms } = facts.info;
  const isJudged = quota.quotaSource !== 'default' || compaction !== undefined;
  if (!isJudged || writer.fileBytes > roomOf(quota) || !alarms.some(isOfSpace)) return alarms;
  const kept = [];
  const cursor = writer.bucket('alarm')!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    if (!isOfSpace(decodeAlarm(cursor.key))) {
      kept.push({ key: Buffer.from(cursor.key), value: Buffer.from(cursor.value) });
    }
  }
  writer.replaceBucket('alarm', kept);
  return alarms.filter((alarm) => !isOfSpace(alarm));
}

function isOfSpace({ alarm }: StoredAlarm): boolean {
  return alarm === 'NOSPACE';
}
