import assert from 'node:assert';
import { OWN_LABELS, type Operator } from '../operator.ts';

export const RBAC = 'rbac.authorization.k8s.io';

interface AccessMetadata {
  namespace: string;
  name: string;
  labels?: Record<string, string>;
  ownerReferences?: object[];
}

/** A Kubernetes Role that allows reading some Secrets, and the RoleBinding that gives this Role to the service accounts of etcd-ops. */
export class SecretAccess {
  readonly #operator: Pick<Operator, 'api' | 'settings'>;
  readonly #metadata: AccessMetadata;

  constructor(operator: Pick<Operator, 'api' | 'settings'>, metadata: AccessMetadata) {
    this.#operator = operator;
    this.#metadata = { ...metadata, labels: { ...OWN_LABELS, ...metadata.labels } };
  }

  async allow(resourceNames: readonly string[]): Promise<void> {
    assert(resourceNames.length > 0, 'a rule without names allows all Secrets');
    await this.#apply('Role', { rules: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'], resourceNames }] });
  }

  async bind(accounts: readonly string[]): Promise<void> {
    const namespace = this.#operator.settings.operatorNamespace;
    await this.#apply('RoleBinding', {
      roleRef: { apiGroup: RBAC, kind: 'Role', name: this.#metadata.name },
      subjects: accounts.map((name) => ({ kind: 'ServiceAccount', namespace, name })),
    });
  }

  async withdraw(): Promise<void> {
    for (const kind of ['RoleBinding', 'Role']) await this.#operator.api.delete(this.#pathOf(kind));
  }

  async #apply(kind: string, fields: object): Promise<void> {
    await this.#operator.api.apply(this.#pathOf(kind), {
      apiVersion: `${RBAC}/v1`,
      kind,
      metadata: this.#metadata,
      ...fields,
    });
  }

  #pathOf(kind: string): string {
    return `/apis/${RBAC}/v1/namespaces/${this.#metadata.namespace}/${kind.toLowerCase()}s/${this.#metadata.name}`;
  }
}
