import { noticesSchema } from '@etcd-ops/bus';
import { isLiveWriter, noticesPrefix, type ObjectStore, type WriterEntry } from '@etcd-ops/core';
import type { HealthFacts } from './health-facts.ts';

const NOTICES_BYTES_MAX = 1024 * 1024;

/** Reads what the daemon that backs up has left in the repository, for a standby or a workstation that cannot ask it. */
export async function readRemoteFacts(
  store: ObjectStore,
  cluster: string,
  writers: readonly WriterEntry[],
): Promise<Pick<HealthFacts, 'writerHead' | 'found'>> {
  const writer = writers.find((entry) => entry.record.state === 'writes' && isLiveWriter(entry, Date.now()));
  if (writer === undefined) return {};
  const { headRevision: revision, seenAt: at } = writer.record;
  const since = await readUndeliveredSince(store, cluster);
  return {
    writerHead: revision === undefined ? undefined : { revision, at },
    found: since === undefined ? [] : [{ id: 'alerts-undelivered', since, facts: {} }],
  };
}

/**
 * Returns since when the daemon that backs up cannot deliver notifications. It records each alert in the repository before it sends it, so
 * other hosts see this one. Undefined is no evidence of a delivery.
 */
async function readUndeliveredSince(store: ObjectStore, cluster: string): Promise<string | undefined> {
  try {
    let newest: string | undefined;
    for await (const { key } of store.list(noticesPrefix(cluster))) newest = key;
    if (newest === undefined) return undefined;
    const { notices } = noticesSchema.parse(
      JSON.parse(String(await store.get(newest, { bytesMax: NOTICES_BYTES_MAX }))),
    );
    return notices.find(({ id, endedAt }) => id === 'alerts-undelivered' && endedAt === undefined)?.beganAt;
  } catch {
    return undefined;
  }
}
