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
 * The check runs when the repository is inspected, so the notification that such an alarm has ended can arrive a minute later.
 */
export class InheritedAlarms {
  /** For each alarm's pin, a key that was missing at the last check. The backups are searched again only when that key exists. */
  readonly #missingKeyByPin = new Map<string, string>();

  /** Returns whether an alarm has ended. An alarm stays open if etcd or the names of its keys cannot be read. */
  async review({ spec, report, store, inventory, identities, signal }: Inspected): Promise<boolean> {
    // `watchedSince` is when this daemon began to capture, so an older pin is from before the failover.
    const watchedSinceMs = Date.parse(report.watchedSince ?? '');
    const pins = openAlarms({ inventory }).filter(({ createdAt }) => Date.parse(createdAt) < watchedSinceMs);
    for (const id of this.#missingKeyByPin.keys()) {
      if (!pins.some((pin) => pin.id === id)) this.#missingKeyByPin.delete(id);
    }
    if (pins.length === 0 || report.capture?.watching !== true) return false;
    const timeoutSignal = AbortSignal.any([signal, responseTimeout(TIMEOUT_MS)]);
    const tryToEnd = async (pin: PinRecord): Promise<boolean> => {
      using cluster = new TargetCluster(etcdAccess(spec), timeoutSignal);
      const missingKey = this.#missingKeyByPin.get(pin.id);
      const readResult =
        missingKey === undefined ? undefined : await cluster.store.read([Buffer.from(missingKey, 'latin1')]);
      // An empty result means that the key is still missing, so the alarm stays open. Without a known key, nothing was read.
      if (readResult?.size === 0) return false;
      const repository = { store, inventory, identities: await identities() };
      // `endAlarm` returns true if all keys exist again, and otherwise may name one that is missing.
      const verdict = await endAlarm(pin, { repository, cluster, signal: timeoutSignal });
      if (verdict !== true && verdict.missing !== undefined) this.#missingKeyByPin.set(pin.id, verdict.missing);
      return verdict === true;
    };
    let hasEnded = false;
    // Check every pin, also after one alarm has ended or one check has failed.
    for (const pin of pins) hasEnded = (await tryToEnd(pin).catch(() => false)) || hasEnded;
    return hasEnded;
  }
}
