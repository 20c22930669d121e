import type { ClusterSpec } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { backupOfCluster, secretsOf, type SecretUse } from '@etcd-ops/service-kit';
import type { Operator } from '../operator.ts';
import { collectionPath, GROUP, ownerReference, type Resource } from '../resources/fields.ts';
import { servedNamespaces } from '../settings.ts';
import { RBAC, SecretAccess } from './secret-access.ts';

const USE_LABEL = `${GROUP}/secrets-for`;
/** What a Secret is for: connecting to etcd, signing in to the object store, or decrypting backups (`identity`, a private age key). */
const USES = ['etcd', 'store', 'identity'] as const satisfies readonly SecretUse[];
/** How often the Roles are checked and corrected. The Roles are in tenants' namespaces, where tenants may edit or delete them. */
const COMPARE_MS = 60_000;
/** The Helm chart installs this ClusterRole. It owns the Roles, so Kubernetes removes them when the chart is uninstalled. */
const OWNER_PATH = `/apis/${RBAC}/v1/clusterroles/etcd-ops-installation`;

interface RoleOrBinding {
  metadata: { namespace: string; labels: Record<string, string>; ownerReferences?: { uid: string }[] };
  rules?: { resourceNames?: string[] }[];
  subjects?: { name: string }[];
}

/** The Secrets in one namespace that are needed for one purpose, such as connecting to etcd. */
interface Grant {
  /** The names of the needed Secrets, by the cluster or other consumer that needs them. */
  needs: Map<string, string[]>;
  /** The Role's Secret names, joined by commas. It is undefined if there is no Role, and empty if the Role must be written again. */
  secrets?: string | undefined;
  /** The RoleBinding's service accounts, joined by commas. It is undefined without a RoleBinding, and empty to force a write. */
  accounts?: string | undefined;
  /** Resolves when the last queued update has ended. Each update replaces the promise, so its identity shows whether one was queued. */
  writing: Promise<void>;
}

/**
 * Gives each service permission to read exactly the Secrets that it needs for the registered clusters. There is one Role with
 * `resourceNames` for each namespace and use. The services have no other permissions in the API server.
 *
 * In this class, a `consumer` is anything that needs Secrets, such as a cluster. A `roleKey` is the key of one Role, `<namespace>/<use>`,
 * such as `team-a/etcd`.
 */
export class SecretGrants {
  readonly #operator: Operator;
  /** The state of each Role, by `<namespace>/<use>`. */
  readonly #grants = new Map<string, Grant>();
  readonly #rolesByConsumer = new Map<string, string[]>();
  readonly #firstRefresh = Promise.withResolvers<void>();
  #owner: ReturnType<typeof ownerReference> | undefined;

  constructor(operator: Operator) {
    this.#operator = operator;
    for (const spec of operator.context.clusters.all()) {
      if (backupOfCluster(spec) !== undefined) this.#recordNeeds(spec.name, spec);
    }
  }

  /** Sets the Secrets that `consumer` needs, and resolves when the Roles are updated. Without a spec, it needs no Secrets. */
  async set(consumer: string, spec: ClusterSpec | undefined): Promise<void> {
    await this.#firstRefresh.promise;
    await Promise.all(this.#recordNeeds(consumer, spec).map((roleKey) => this.#syncRole(roleKey)));
  }

  async run(): Promise<void> {
    const { signal, context } = this.#operator;
    const warn = (error: unknown): void => context.logger.warn('operator-grants-failed', { error });
    const correctRoles = async (): Promise<void> => {
      await this.#refreshFromApiServer().catch(warn);
      this.#firstRefresh.resolve();
      // An error in one namespace must not prevent the Roles in other namespaces from being corrected.
      for (const roleKey of [...this.#grants.keys()]) if (!signal.aborted) await this.#syncRole(roleKey).catch(warn);
    };
    await repeatEvery(correctRoles, { everyMs: COMPARE_MS, atOnce: true, signal, clock: context.clock });
    // Do not leave `set` waiting if the operator stops before the first refresh.
    this.#firstRefresh.resolve();
  }

  /** Returns the keys of the Roles that may have to be updated, which are those for the consumer's previous and current Secrets. */
  #recordNeeds(consumer: string, spec: ClusterSpec | undefined): string[] {
    const previousRoleKeys = this.#rolesByConsumer.get(consumer) ?? [];
    for (const roleKey of previousRoleKeys) this.#getOrCreateGrant(roleKey).needs.delete(consumer);
    const used = spec && secretsOf(spec);
    const needed = USES.flatMap((use) =>
      (used?.[use] ?? []).map(({ namespace, name }) => ({ roleKey: `${namespace}/${use}`, name })),
    );
    const byRole = Map.groupBy(needed, ({ roleKey }) => roleKey);
    for (const [roleKey, secrets] of byRole) {
      this.#getOrCreateGrant(roleKey).needs.set(
        consumer,
        secrets.map(({ name }) => name),
      );
    }
    if (byRole.size === 0) this.#rolesByConsumer.delete(consumer);
    else this.#rolesByConsumer.set(consumer, [...byRole.keys()]);
    return [...new Set([...previousRoleKeys, ...byRole.keys()])];
  }

  #getOrCreateGrant(roleKey: string): Grant {
    const grant = this.#grants.get(roleKey) ?? { needs: new Map(), writing: Promise.resolve() };
    this.#grants.set(roleKey, grant);
    return grant;
  }

  /** Reads the existing Roles and RoleBindings into `#grants`, so that the next update corrects any that were edited or deleted. */
  async #refreshFromApiServer(): Promise<void> {
    const { api, settings } = this.#operator;
    const owner = await api.get<Resource<unknown, unknown>>(OWNER_PATH).catch(unlessForbidden);
    this.#owner = owner && ownerReference(owner);
    const listByRoleKey = async (plural: string) => {
      const lists = servedNamespaces(settings).map((namespace) =>
        api
          .list<RoleOrBinding>(`${collectionPath(`${RBAC}/v1`, plural, namespace)}?labelSelector=${USE_LABEL}`)
          .catch(unlessForbidden),
      );
      const all = (await Promise.all(lists)).flatMap((found) => found ?? []);
      const own = all.filter(({ metadata }) => USES.some((use) => use === metadata.labels[USE_LABEL]));
      return new Map(own.map((one) => [`${one.metadata.namespace}/${one.metadata.labels[USE_LABEL]}`, one]));
    };
    const writesBeforeListing = new Map([...this.#grants].map(([roleKey, { writing }]) => [roleKey, writing]));
    const [roles, bindings] = [await listByRoleKey('roles'), await listByRoleKey('rolebindings')];
    for (const roleKey of new Set([...writesBeforeListing.keys(), ...roles.keys(), ...bindings.keys()])) {
      // Skip a Role that was written while the Roles were being listed, because the list has an outdated version of it.
      if (this.#grants.get(roleKey)?.writing !== writesBeforeListing.get(roleKey)) continue;
      const [grant, role, binding] = [this.#getOrCreateGrant(roleKey), roles.get(roleKey), bindings.get(roleKey)];
      grant.secrets = role && (this.#isOwned(role) ? (role.rules?.[0]?.resourceNames ?? []).join() : '');
      grant.accounts =
        binding && (this.#isOwned(binding) ? (binding.subjects ?? []).map(({ name }) => name).join() : '');
    }
  }

  /** Returns whether a Role or RoleBinding has the owner reference. Earlier versions set none, so their objects are written again. */
  #isOwned({ metadata: { ownerReferences = [] } }: RoleOrBinding): boolean {
    return this.#owner === undefined || ownerReferences.some(({ uid }) => uid === this.#owner?.uid);
  }

  /** Updates one Role and its RoleBinding. The updates run one at a time, and each writes the newest list of Secrets. */
  #syncRole(roleKey: string): Promise<void> {
    const grant = this.#getOrCreateGrant(roleKey);
    const written = grant.writing.then(async () => {
      const [namespace = '', use = ''] = roleKey.split('/');
      const secrets = [...new Set([...grant.needs.values()].flat())].toSorted();
      const accounts = this.#accountsFor(use);
      const access = new SecretAccess(this.#operator, {
        namespace,
        name: `etcd-ops-secrets-${use}`,
        labels: { [USE_LABEL]: use },
        ownerReferences: this.#owner === undefined ? [] : [this.#owner],
      });
      if (secrets.length === 0) {
        if ((grant.secrets ?? grant.accounts) !== undefined) await access.withdraw();
        grant.secrets = grant.accounts = undefined;
        // Forget the Role, unless another update has been queued behind this one.
        if (grant.needs.size === 0 && grant.writing === settled) this.#grants.delete(roleKey);
        return;
      }
      if (grant.secrets !== secrets.join()) await access.allow(secrets);
      grant.secrets = secrets.join();
      if (grant.accounts !== accounts.join()) await access.bind(accounts);
      grant.accounts = accounts.join();
    });
    const settled: Promise<void> = written.catch(() => undefined);
    grant.writing = settled;
    return written;
  }

  #accountsFor(use: string): readonly string[] {
    const { operatorEtcdReaders, operatorStoreReaders, operatorRestorers } = this.#operator.settings;
    return use === 'etcd' ? operatorEtcdReaders : use === 'store' ? operatorStoreReaders : operatorRestorers;
  }
}

/**
 * Ignores a 403 response, which is expected in two cases. A watched namespace may have been deleted. Or etcd-ops was installed without the
 * Helm chart, and so without the ClusterRole that owns the Roles.
 */
function unlessForbidden(error: unknown): undefined {
  if (isKubernetesError(error, 403)) return undefined;
  throw error;
}
