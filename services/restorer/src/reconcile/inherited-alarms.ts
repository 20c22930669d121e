import { endAlarm, openAlarms, TargetCluster } from '@etcd-ops/actions/undelete';
import type { ClusterReport, ClusterSpec } from '@etcd-ops/bus';
import { responseTimeout, type Identities, type Inventory, type ObjectStore, type PinRecord } from '@etcd-ops/core';
import { etcdAccess } from '@etcd-ops/service-kit';

/** The timeout for all alarms of a cluster. The result of the repository's inspection is published only afterwards. */
const TIMEOUT_MS = 20_000;

interface Inspected {
  spec: ClusterSpec;
  report: ClusterReport;
  store: ObjectStore;
  inventory: Inventory;
  identities: () => Promise<Identities | undefined>;
  signal: AbortSignal;
}

/**
 * Ends the deletion alarms from before a failover when their keys exist again. The command that restored the keys may have been unable to
 * record that, for example because it wrote through an API server, or had read-only access to the store.
 */
export class InheritedAlarms {
  /** For each alarm's pin, a key that was missing at the last check. The backups are searched again only when that key exists. */
  readonly #missing = new Map<string, string>();

  /** Returns whether an alarm has ended. An alarm stays open if etcd or the names of its keys cannot be read. */
  async review({ spec, report, store, inventory, identities, signal }: Inspected): Promise<boolean> {
    const sinceMs = Date.parse(report.watchedSince ?? '');
    const pins = openAlarms({ inventory }).filter(({ createdAt }) => Date.parse(createdAt) < sinceMs);
    for (const id of this.#missing.keys()) if (!pins.some((pin) => pin.id === id)) this.#missing.delete(id);
    if (pins.length === 0 || report.capture?.watching !== true) return false;
    const limited = AbortSignal.any([signal, responseTimeout(TIMEOUT_MS)]);
    const check = async (pin: PinRecord): Promise<boolean> => {
      using cluster = new TargetCluster(etcdAccess(spec), limited);
      const missing = this.#missing.get(pin.id);
      const found = missing === undefined ? undefined : await cluster.store.read([Buffer.from(missing, 'latin1')]);
      // The key is still missing, so the alarm stays open.
      if (found?.size === 0) return false;
      const repository = { store, inventory, identities: await identities() };
      const verdict = await endAlarm(pin, { repository, cluster, signal: limited });
      if (verdict !== true && verdict.missing !== undefined) this.#missing.set(pin.id, verdict.missing);
      return verdict === true;
    };
    let hasEnded = false;
    for (const pin of pins) hasEnded = (await check(pin).catch(() => false)) || hasEnded;
    return hasEnded;
  }
}
