import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import * as core from '@etcd-ops/core';
import { endPendingRetentions, recordSpec, settleRetention } from '@etcd-ops/service-kit';
import { type Policy, type Site, type SiteName } from './site.ts';
import { CLUSTER } from './writer.ts';

export const OFFSITE = 'offsite-copy';
const { signal } = new AbortController();

/** Returns whether an edit has the same rules as before, and lowers none of them. */
function onlyRaises(rules: Policy, before: Policy): boolean {
  const names = Object.keys({ ...rules, ...before }) as (keyof Policy)[];
  return names.every((name) => rules[name] === before[name] || Number(rules[name]) > Number(before[name]));
}

/** The active host with its settings, and the retention policies that its users can rely on according to the manual. */
export class Daemon {
  readonly #sites: Record<SiteName, Site>;
  #source = { fleet: 'first', sequence: 1 };
  #rules: Record<SiteName, Policy> = { main: { keepLast: 5 }, copy: { keepLast: 9 } };
  #replaced: { at: SiteName; rules: Policy }[] = [];
  #encryption = {};

  constructor(sites: Record<SiteName, Site>) {
    this.#sites = sites;
  }

  /** Writes the record of an empty primary store, which has no earlier settings. */
  async beginRecord(): Promise<void> {
    const facts = { cluster: CLUSTER, clusterId: '1', createdAt: new Date().toISOString() };
    const body = core.encodeClusterRecord({ version: 1, kind: 'cluster', ...facts });
    await this.#sites.main.store.put(core.clusterRecordKey(CLUSTER), body);
    this.#replaced = this.#replaced.filter(({ at }) => at === 'copy');
    await this.#record();
  }

  async encryptTo(recipients: string[]): Promise<void> {
    this.#encryption = { encryption: { recipients } };
    await this.#record();
  }

  async edit(at: SiteName, rules: Policy): Promise<void> {
    if (!onlyRaises(rules, this.#rules[at])) this.#replaced = this.#replaced.filter((one) => one.at !== at);
    this.#rules[at] = rules;
    this.#source.sequence++;
    await this.#record();
  }

  async takeOver(at: SiteName, rules: Policy): Promise<void> {
    this.#replaced.push({ at, rules: this.#rules[at] });
    this.#rules[at] = rules;
    this.#source = { fleet: `host of ${Date.now()}`, sequence: 1 };
    await this.#record();
  }

  async confirm(): Promise<void> {
    const { store } = this.#sites.main;
    this.#replaced = [];
    await endPendingRetentions(store, CLUSTER, (await core.readClusterRecord(store, CLUSTER))?.heldRetentions ?? []);
  }

  wanted(at: SiteName): Policy[] {
    const pending = this.#replaced.filter((one) => one.at === at);
    return [this.#rules[at], ...pending.map(({ rules }) => rules)];
  }

  /** Returns the policy that the product applies. */
  async policyInForce(at: SiteName): Promise<core.RetentionPolicy> {
    const { main, copy } = this.#sites;
    const destination = at === 'copy' ? { name: OFFSITE, store: copy.store } : undefined;
    const options = { atMs: Date.now(), source: this.#source, destination, signal };
    return core.retentionPolicyOf(await settleRetention(main.store, this.#spec(), options));
  }

  async #record(): Promise<void> {
    await recordSpec(this.#sites.main.store, this.#spec(), { atMs: Date.now(), source: this.#source, signal });
  }

  #spec(): ClusterSpec {
    const kept = (at: SiteName) => ({ store: { provider: 'Local', bucket: `/${at}` }, retention: this.#rules[at] });
    const destinations = [{ name: OFFSITE, replica: true, ...kept('copy') }];
    const cluster = { version: 1, name: CLUSTER, endpoints: ['etcd.invalid:2379'] };
    return clusterSpecSchema.parse({ ...cluster, ...kept('main'), ...this.#encryption, destinations });
  }
}
