import { monotonicMs, systemClock, type Clock } from '@etcd-ops/core';
import type { TargetStore } from '@etcd-ops/undo/undelete';
import type { EtcdKeys } from './etcd-keys.ts';
import type { FoundKey } from './wire/key-responses.ts';

type LiveKeys = Awaited<ReturnType<TargetStore['read']>>;

/**
 * After each read, the client pauses for at most this long, to limit the load on etcd. An undelete uses the same limit between its
 * transactions. The limit can be low, because network latency already spaces out the requests to a distant etcd.
 */
const REST_MS_MAX = 5;
/** Maximum number of values per page. On two cores, a page of 1,000 values of 1 kB delayed other clients' writes by about 10 ms. */
const PAGE_VALUES_MAX = 250;

/**
 * Wraps an etcd client (`keys`) in the `TargetStore` interface. An undelete uses that interface to read a live cluster and to write
 * restored keys. Reads are throttled.
 */
export function liveCluster(keys: EtcdKeys, clock: Clock = systemClock): TargetStore {
  return {
    read: async (wanted) => {
      const found: FoundKey[] = [];
      for await (const page of throttled(keys.readPages(wanted), clock)) found.push(...page);
      return byName(found);
    },
    readPages: async function* (wanted) {
      for await (const page of throttled(keys.readPages(wanted), clock)) yield byName(page);
    },
    scan: async function* (prefix, { keysOnly = false } = {}) {
      const pages = keys.scan(prefix, { keysOnly, valuesMax: PAGE_VALUES_MAX });
      for await (const page of throttled(pages, clock)) yield byName(page);
    },
    // List the key names without `scan`. That method builds a map for each page, which would be too costly, because an undelete may list
    // hundreds of thousands of keys.
    names: async (prefix) => {
      const names: Buffer[] = [];
      for await (const page of throttled(keys.scan(prefix, { keysOnly: true }), clock)) {
        names.push(...page.map(({ key }) => key));
      }
      return names;
    },
    putAll: (puts) => keys.putAll(puts),
    grantLease: (ttlSeconds, id) => keys.grantLease(ttlSeconds, id),
  };
}

/** Pauses after each page for as long as its request took, up to `REST_MS_MAX`, so that etcd's other clients are not slowed down. */
async function* throttled<Page>(pages: AsyncIterable<Page>, clock: Clock): AsyncGenerator<Page, void, undefined> {
  let askedMs = monotonicMs(clock);
  for await (const page of pages) {
    const answeredMs = monotonicMs(clock);
    yield page;
    const restMs = Math.min(answeredMs - askedMs, REST_MS_MAX) - (monotonicMs(clock) - answeredMs);
    if (restMs > 0) await clock.sleep(restMs);
    askedMs = monotonicMs(clock);
  }
}

function byName(found: readonly FoundKey[]): LiveKeys {
  return new Map(found.map(({ key, ...state }) => [key.toString('latin1'), state]));
}
