import { noticesSchema, type ClusterSpec, type LoggedAlert } from '@etcd-ops/bus';
import {
  noticesKey,
  noticesNumber,
  noticesPrefix,
  responseTimeout,
  tryParseJson,
  type ObjectStore,
} from '@etcd-ops/core';
import { findEncryption } from '@etcd-ops/service-kit';
import type { SharedLog } from './notification-log.ts';

/** The timeout for the store. A store that hangs delays a notification by no more than this. */
const TIMEOUT_MS = 5_000;
const BYTES_MAX = 1024 * 1024;
/**
 * How many outdated versions of the notification log are kept in the store. The versions are numbered. A process that has read an outdated
 * version tries to create the version with the next number. That write must fail, which it does only if that version still exists.
 */
const VERSIONS_KEPT = 4;

/**
 * Stores the notification log in the repository, which is the only storage that daemons with private NATS servers share. Each write creates
 * the next numbered object with a conditional put, so only one of two concurrent writes succeeds.
 */
export function repositoryLog(spec: ClusterSpec, openStore: () => Promise<ObjectStore>): SharedLog {
  // The versions that the last `read` has listed, oldest first. `write` creates the one after them.
  let versions: string[] = [];
  return {
    async read() {
      const [store, signal] = [await openStore(), responseTimeout(TIMEOUT_MS)];
      const listed: string[] = [];
      for await (const { key } of store.list(noticesPrefix(spec.name), { signal })) listed.push(key);
      versions = listed.filter((key) => noticesNumber(key) !== undefined);
      if (versions.length === 0) return undefined;
      const bytes = await store.get(versions.at(-1)!, { signal, bytesMax: BYTES_MAX });
      return noticesSchema.safeParse(tryParseJson(bytes.toString())).data?.notices;
    },
    async write(alerts) {
      if (alerts.some(({ id, endedAt }) => id === 'repository-gone' && endedAt === undefined)) {
        throw new Error(
          'The notification state was not saved, because the disk that holds the backups may not be mounted',
        );
      }
      const [store, signal] = [await openStore(), responseTimeout(TIMEOUT_MS)];
      const key = noticesKey(spec.name, (noticesNumber(versions.at(-1) ?? '') ?? 0) + 1);
      const isPlain = await findEncryption(store, spec, { signal }).then(
        (encryption) => encryption === undefined,
        () => false,
      );
      const record = { version: 1, notices: isPlain ? alerts : alerts.map(withoutKeyNames) };
      if ((await store.put(key, Buffer.from(JSON.stringify(record)), { ifAbsent: true, signal })) === 'exists') {
        return false;
      }
      // A store with Object Lock rejects the deletion, and a later write tries again.
      if (versions.length > VERSIONS_KEPT) void store.delete(versions.slice(0, -VERSIONS_KEPT)).catch(() => undefined);
      return true;
    },
  };
}

/** Removes the text of a deletion alert, because it names keys and the log is not encrypted. */
function withoutKeyNames(alert: LoggedAlert): LoggedAlert {
  return alert.id === 'deletion' ? { ...alert, message: '', command: [] } : alert;
}
