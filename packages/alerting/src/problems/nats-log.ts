import { isDeepStrictEqual } from 'node:util';
import { noticeRecords, noticesKey, NOTICES_PREFIX, type Bus, type LoggedAlert } from '@etcd-ops/bus';
import type { SharedLog } from './notification-log.ts';

/**
 * Stores the notification log of a fleet in NATS. Each cluster has its own entry, because the alerts of a thousand clusters would exceed
 * the size limit of a message. Only the scheduler that holds the lease writes to the log.
 */
export function natsLog(bus: Bus): SharedLog {
  const records = noticeRecords(bus);
  let stored = new Map<string, LoggedAlert[]>();
  return {
    async read() {
      if (!bus.connected) throw new Error('NATS is unreachable');
      stored = new Map((await records.all(NOTICES_PREFIX)).map(({ key, value }) => [key, value.notices]));
      return stored.size === 0 ? undefined : [...stored.values()].flat();
    },
    async write(all) {
      const wanted = Map.groupBy(all, ({ cluster }) => noticesKey(cluster));
      // Always write the entry for fleet-wide alerts, even if it is empty. An empty notification log can then be distinguished from a lost
      // log.
      for (const key of new Set([noticesKey(undefined), ...wanted.keys(), ...stored.keys()])) {
        const alerts = wanted.get(key) ?? [];
        if (alerts.length === 0 && key !== noticesKey(undefined)) await records.delete(key);
        else if (!isDeepStrictEqual(alerts, stored.get(key))) await records.put(key, { version: 1, notices: alerts });
      }
      return true;
    },
  };
}
