import { isDeepStrictEqual } from 'node:util';
import { clusterKey, clusterSpecs, withEventStream, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, monotonicMs, responseTimeout } from '@etcd-ops/core';
import { backupOfCluster, clusterOfBackup, readSecret } from '@etcd-ops/service-kit';
import { annotateCommand } from '../control/annotate-command.ts';
import { describeThrown, type Finding } from '../control/conditions.ts';
import { splitResourceKey } from '../control/resource-cache.ts';
import { WorkQueue } from '../control/work-queue.ts';
import type { Operator } from '../operator.ts';
import { NEW_STORE, type EtcdBackup } from '../resources/etcd-backup.ts';
import { keyOf } from '../resources/fields.ts';
import { resolveCluster, STORE_LABEL, takeOverOf } from './cluster-of.ts';
import { withRecommendedRetention } from './default-retention.ts';
import { checkEndpoints, withAcceptedEndpoints } from './endpoints-of.ts';
import { ConditionError } from './refusal.ts';
import type { SecretGrants } from './secret-grants.ts';
import { allows, storeIdentity, storeNameOf } from './store-of.ts';
import { openUnregisteredStore } from './unregistered-store.ts';

const CONCURRENCY_MAX = 8;
/**
 * The minimum time between two reconciliations of an unchanged EtcdBackup. Periodic reconciliation is needed because the operator does not
 * watch Secrets. In a large fleet, it reconciles three EtcdBackups per second.
 */
const RESYNC_MS_MIN = 30_000;
const RESYNC_MS_PER_BACKUP = 333;
/** The first delay before a missing Secret is looked up again. It may be created just after its EtcdBackup, as by cert-manager. */
const SECRET_WAIT_MS_MIN = 500;
const STORE_TIMEOUT_MS = 10_000;

/** The result of reconciling one generation of an EtcdBackup. */
export interface Acceptance extends Finding {
  uid: string;
  generation: number | undefined;
  /** When this result was first reached. */
  sinceMs: number;
  /** When this replica changed the cluster's spec; absent if it did not. */
  changedAtMs?: number | undefined;
  /** The location of the object store in the cluster spec that the operator has accepted. */
  store?: string | undefined;
}

/** Reconciles the cluster specs in NATS with the EtcdBackups. It never writes to a store. */
export class BackupRegistrar {
  readonly #operator: Operator;
  readonly #grants: SecretGrants;
  readonly #acceptances = new Map<string, Acceptance>();

  constructor(operator: Operator, grants: SecretGrants) {
    this.#operator = operator;
    this.#grants = grants;
  }

  /** Returns undefined until this generation of the resource has been reconciled. */
  acceptanceOf({ metadata }: EtcdBackup): Acceptance | undefined {
    const acceptance = this.#acceptances.get(keyOf(metadata));
    return acceptance?.uid === metadata.uid && acceptance.generation === metadata.generation ? acceptance : undefined;
  }

  async run(): Promise<void> {
    const { backups, stores, context, settings, signal } = this.#operator;
    const work = (key: string) => this.#reconcile(key);
    const queue = new WorkQueue({
      of: 'EtcdBackup',
      concurrencyMax: CONCURRENCY_MAX,
      logger: context.logger,
      signal,
      work,
    });
    backups.followSpecs(({ metadata }) => queue.add(keyOf(metadata)));
    // Reconcile after every update, and not only after a change of the spec. Changing an annotation does not increase
    // `metadata.generation`.
    backups.follow((backup) => {
      const isBlocked = this.acceptanceOf(backup)?.reason === 'StoreChanged';
      if (isBlocked && backup.metadata.annotations?.[NEW_STORE] !== undefined) queue.add(keyOf(backup.metadata));
      const registered = context.clusters.get(clusterOfBackup(backup.metadata));
      if (registered !== undefined && registered.takeOver !== takeOverOf(backup)) queue.add(keyOf(backup.metadata));
    });
    stores.followSpecs(({ metadata }) => {
      for (const backup of backups.list()) {
        if (keyOf(storeNameOf(backup, settings.operatorNamespace)) === keyOf(metadata)) {
          queue.add(keyOf(backup.metadata));
        }
      }
    });
    // Also watch the cluster specs in NATS. This detects EtcdBackups that were deleted while the operator had no leader, and specs that
    // were changed with an `etcd-ops` command.
    const unsubscribe = context.clusters.subscribe(({ kind, spec }) => {
      const name = backupOfCluster(spec);
      if (name !== undefined && (kind !== 'added' || backups.get(name) === undefined)) queue.add(keyOf(name));
    });
    await queue.ended();
    unsubscribe();
  }

  /** Registers or unregisters the cluster of one EtcdBackup. Returns the delay until the next reconciliation, if one is needed. */
  async #reconcile(key: string): Promise<number | undefined> {
    const { backups, context } = this.#operator;
    const backup = backups.get(splitResourceKey(key));
    if (backup === undefined) {
      await this.#unregister(clusterOfBackup(splitResourceKey(key)), 'delete');
      this.#acceptances.delete(key);
      return undefined;
    }
    const resyncMs = Math.max(RESYNC_MS_MIN, this.#acceptances.size * RESYNC_MS_PER_BACKUP) * (1 + Math.random() / 2);
    try {
      if (backup.spec.suspend === true) {
        await this.#unregister(clusterOfBackup(backup.metadata), 'suspend');
        this.#recordAcceptance(backup, {
          status: 'True',
          reason: 'Suspended',
          message: 'The etcd-ops services do not connect to this etcd.',
        });
        return undefined;
      }
      const spec = await this.#resolveSpec(backup);
      const store = storeIdentity(spec.store);
      checkStoreLocation(backup, store);
      const isChanged = await this.#register(await this.#withDefaultRetention(spec, backup));
      this.#recordAcceptance(
        backup,
        { status: 'True', reason: 'Registered', message: 'The etcd-ops services are using this spec.', store },
        isChanged,
      );
      return resyncMs;
    } catch (error) {
      if (!(error instanceof ConditionError)) {
        // If the spec is already registered in NATS, a temporary failure does not change the EtcdBackup's condition.
        if (this.acceptanceOf(backup)?.status !== 'True') {
          this.#recordAcceptance(backup, { status: 'Unknown', reason: 'Retrying', message: describeThrown(error) });
        }
        throw error;
      }
      // A ConditionError means that the user has to fix the resource or one of its Secrets.
      const isKept = await this.#keepOrUnregister(backup, error);
      const message = isKept ? `${error.message} The last accepted spec stays in effect.` : error.message;
      const { sinceMs } = this.#recordAcceptance(backup, { status: 'False', reason: error.reason, message });
      const waitedMs = monotonicMs(context.clock) - sinceMs;
      // The longer a Secret has been missing, the less often it is looked up.
      return error.reason === 'SecretMissing'
        ? Math.min(resyncMs, Math.max(SECRET_WAIT_MS_MIN, waitedMs / 2))
        : resyncMs;
    }
  }

  #recordAcceptance(backup: EtcdBackup, finding: Finding & Pick<Acceptance, 'store'>, isChanged = false): Acceptance {
    const { uid, generation } = backup.metadata;
    const [before, nowMs] = [this.acceptanceOf(backup), this.#operator.context.clock.now()];
    const sinceMs = before?.reason === finding.reason ? before.sinceMs : monotonicMs(this.#operator.context.clock);
    const acceptance = { ...finding, uid, generation, sinceMs, changedAtMs: isChanged ? nowMs : before?.changedAtMs };
    this.#acceptances.set(keyOf(backup.metadata), acceptance);
    return acceptance;
  }

  #allowedStore(backup: EtcdBackup) {
    const store = this.#operator.stores.get(storeNameOf(backup, this.#operator.settings.operatorNamespace));
    return store !== undefined && allows(store, backup.metadata.namespace) ? store : undefined;
  }

  async #resolveSpec(backup: EtcdBackup): Promise<ClusterSpec> {
    const { api, context, settings } = this.#operator;
    const { namespace } = backup.metadata;
    const store = this.#allowedStore(backup);
    if (store === undefined) {
      // A missing store and a forbidden one get the same error, so that tenants cannot discover each other's stores.
      const name = keyOf(storeNameOf(backup, settings.operatorNamespace));
      throw new ConditionError(
        'StoreUnavailable',
        `The EtcdStore ${name} does not exist, or does not allow the namespace ${namespace}.`,
      );
    }
    const keysBySecret = new Map<string, string[] | undefined>();
    const keysOf = async (name: string): Promise<string[] | undefined> => {
      if (keysBySecret.has(name)) return keysBySecret.get(name);
      const secret = await readSecret(api, { namespace, name });
      keysBySecret.set(name, secret && [...secret.values].filter(([, value]) => value.length > 0).map(([key]) => key));
      return keysBySecret.get(name);
    };
    const registered = await clusterSpecs(context.bus).get(clusterKey(clusterOfBackup(backup.metadata)));
    return await resolveCluster({ backup, store, settings: this.#endpointRules(backup, registered?.value), keysOf });
  }

  async #withDefaultRetention(spec: ClusterSpec, { spec: { retention = {} } }: EtcdBackup): Promise<ClusterSpec> {
    const { context, settings, signal } = this.#operator;
    if (settings.operatorPreset !== 'recommended' || Object.keys(retention).length > 0) return spec;
    return await withRecommendedRetention(spec, {
      registered: (await clusterSpecs(context.bus).get(clusterKey(spec.name)))?.value,
      openStore: () => openUnregisteredStore(spec.store, context),
      signal: AbortSignal.any([signal, responseTimeout(STORE_TIMEOUT_MS)]),
    });
  }

  #endpointRules(backup: EtcdBackup, registered: ClusterSpec | undefined) {
    const { api, settings } = this.#operator;
    const hasNamespace = async (name: string): Promise<boolean> =>
      (await api.get(`/api/v1/namespaces/${encodeURIComponent(name)}`)) !== undefined;
    return withAcceptedEndpoints({ ...settings, hasNamespace }, backup, registered?.endpoints);
  }

  /** Registers the spec in NATS, and returns whether it had to be written. */
  async #register(spec: ClusterSpec): Promise<boolean> {
    const { bus } = this.#operator.context;
    const { name, eventBytesMax: bytesMax } = spec;
    const [specs, key] = [clusterSpecs(bus), clusterKey(name)];
    const stored = await specs.get(key);
    if (stored !== undefined && backupOfCluster(stored.value) === undefined) {
      throw new ConditionError(
        'NameTaken',
        `etcd-ops already manages a cluster named ${name}, which was not created by an EtcdBackup. Choose another name for this EtcdBackup.`,
      );
    }
    const isChanged = !isDeepStrictEqual(stored?.value, spec);
    if (isChanged) {
      // Create the NATS permissions and the event stream for the new spec before any service can see that spec. Remove the permissions for
      // the old spec only after the new spec is registered.
      const nextSpecConsumer = `${name} next`;
      try {
        await this.#grants.set(nextSpecConsumer, spec);
        const revision = await withEventStream(bus, name, { bytesMax }, () =>
          stored === undefined ? specs.create(key, spec) : specs.update(key, spec, stored.revision),
        );
        // The write is conditional, and returns no revision if the stored spec has changed since it was read.
        if (revision === undefined) throw changedMeanwhile(name);
        await this.#grants.set(name, spec);
      } finally {
        await this.#grants.set(nextSpecConsumer, undefined);
      }
    } else {
      await this.#grants.set(name, spec);
    }
    return isChanged;
  }

  /** After an invalid edit, keeps the last valid spec if its store and endpoints are still allowed. Returns whether it was kept. */
  async #keepOrUnregister(backup: EtcdBackup, { reason }: ConditionError): Promise<boolean> {
    const { context, stores } = this.#operator;
    const { namespace } = backup.metadata;
    const name = clusterOfBackup(backup.metadata);
    const registered = (await clusterSpecs(context.bus).get(clusterKey(name)))?.value;
    // After `StoreChanged`, the EtcdBackup may refer to another EtcdStore, so the registered one is searched among all stores.
    const store = (reason === 'StoreChanged' ? stores.list() : [this.#allowedStore(backup)]).find(
      (one) => one !== undefined && one.metadata.uid === registered?.labels?.[STORE_LABEL],
    );
    if (registered !== undefined && store !== undefined && allows(store, namespace)) {
      try {
        await checkEndpoints(registered.endpoints, namespace, this.#endpointRules(backup, registered));
        return true;
      } catch (error) {
        if (!(error instanceof ConditionError)) throw error;
      }
    }
    await this.#unregister(name, 'suspend');
    return false;
  }

  /**
   * Removes the cluster from the fleet. The uploader service then uploads the remaining changes, and removes the event stream. If the
   * EtcdBackup is created again, its backups continue in the same repository. With `delete`, this fleet also gives up the repository, so
   * that another daemon or fleet can take it over. With `suspend`, this fleet keeps the repository.
   */
  async #unregister(name: string, removal: 'delete' | 'suspend'): Promise<void> {
    const specs = clusterSpecs(this.#operator.context.bus);
    const stored = await specs.get(clusterKey(name));
    if (stored !== undefined && backupOfCluster(stored.value) !== undefined) {
      if (!(await specs[removal](stored.key, stored.revision))) throw changedMeanwhile(name);
    }
    await this.#grants.set(name, undefined);
  }
}

/** Refuses a new store location unless an annotation confirms it, because tasks and retention will not find the previous backups. */
function checkStoreLocation(
  { metadata: { namespace, name, annotations }, status }: EtcdBackup,
  location: string,
): void {
  const { store: recordedLocation = location } = status ?? {};
  if (recordedLocation === location || annotations?.[NEW_STORE]?.trim() === location) return;
  const confirmCommand = annotateCommand({ namespace, name }, NEW_STORE, location);
  throw new ConditionError(
    'StoreChanged',
    `The existing backups are in ${recordedLocation}, but the store now points to ${location}. Either revert the change of the store, or run ${confirmCommand} to start new backups in the new location, without the existing backups.`,
  );
}

function changedMeanwhile(name: string): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_SPEC_CHANGED', {
    message: `The spec of the cluster ${name} was changed by another process`,
  });
}
