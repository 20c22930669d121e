import { systemClock, type Clock } from '@etcd-ops/core';
import type { TargetStore } from '@etcd-ops/undo/undelete';
import type { EtcdKeys } from './etcd-keys.ts';
import type { FoundKey } from './wire/key-responses.ts';

type LiveKeys = Awaited<ReturnType<TargetStore['read']>>;

/** Maximum pause between two reads, as between the transactions of undelete. Requests to a distant etcd are far enough apart anyway. */
const REST_MS_MAX = 5;
/** On two cores, a page of 1,000 values of 1 kB held other writers up for about 10 ms. */
const PAGE_VALUES_MAX = 250;

/** Adapts the live cluster to the interface that the steps of undelete use. */
export function liveCluster(keys: EtcdKeys, clock: Clock = systemClock): TargetStore {
  return {
    read: async (wanted) => {
      const found: FoundKey[] = [];
      for await (const page of throttled(keys.readPages(wanted), clock)) found.push(...page);
      return byName(found);
    },
    scan: async function* (prefix, { keysOnly = false } = {}) {
      const pages = keys.scan(prefix, { keysOnly, valuesMax: PAGE_VALUES_MAX });
      for await (const page of throttled(pages, clock)) yield byName(page);
    },
    // Unlike `scan`, this builds no map of each page, because a plan may list hundreds of thousands of names.
    names: async (prefix) => {
      const names: Buffer[] = [];
      for await (const page of throttled(keys.scan(prefix, { keysOnly: true }), clock)) {
        names.push(...page.map(({ key }) => key));
      }
      return names;
    },
    putAll: (puts) => keys.putAll(puts),
    grantLease: (ttlSeconds) => keys.grantLease(ttlSeconds),
  };
}

/** Leaves at least as much time between two requests as the first one took, so that other clients keep most of etcd. */
async function* throttled<Page>(pages: AsyncIterable<Page>, clock: Clock): AsyncGenerator<Page, void, undefined> {
  let asked = clock.now();
  for await (const page of pages) {
    const answered = clock.now();
    yield page;
    const restMs = Math.min(answered - asked, REST_MS_MAX) - (clock.now() - answered);
    if (restMs > 0) await clock.sleep(restMs);
    asked = clock.now();
  }
}

function byName(found: readonly FoundKey[]): LiveKeys {
  return new Map(found.map(({ key, ...state }) => [key.toString('latin1'), state]));
}
