import { systemClock } from '@etcd-ops/core';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import { tempDir } from '@etcd-ops/test-kit';
import { onTestFinished, vi } from 'vitest';
import { applyRollback, prepareRollback, type RollbackRequest, type RollbackResult } from '../../rollback/index.ts';
import { applyUndelete, prepareUndelete, type UndeleteRequest, type UndeleteResult } from '../index.ts';
import type { UndoPlan } from '../undo-plan.ts';
import type { UndoDialog } from '../undo-preparation.ts';
import { MemoryApi } from './memory-api.ts';
import { MemoryBackups } from './memory-backups.ts';
import { MemoryCluster } from './memory-cluster.ts';
import { MemoryControllers } from './memory-controllers.ts';
import { MemoryObjects, type Objects } from './memory-objects.ts';

/** The two ways in which undelete and rollback reach a cluster. */
export const WAYS = ['etcd', 'api-server'] as const;
export type Way = (typeof WAYS)[number];

const SERVICES = 'apiregistration.k8s.io/apiservices';
const EVERY_CLUSTER: Objects = {
  ...Object.fromEntries(
    ['', 'apps', 'batch', 'rbac.authorization.k8s.io'].map((group) => [`${SERVICES}/v1.${group}`, {}]),
  ),
  'namespaces/default': {},
  'namespaces/kube-system': {},
  'namespaces/shop': {},
};

export interface RunOptions {
  /** Happens while the user reads the plan. */
  afterPlan?: () => unknown;
  /** The plan is approved by its confirmation, as over NATS and HTTP. */
  isApprovedElsewhere?: boolean;
}

/**
 * A cluster in memory with its controllers and its backups, for the duration of one test. Its time passes only when the product sleeps or
 * the test calls `pass`. The cluster begins with the namespace `shop`.
 */
export class World {
  readonly etcd = new MemoryEtcd();
  readonly objects = new MemoryObjects(this.etcd);
  readonly controllers = new MemoryControllers(this.etcd, this.objects);
  readonly api = new MemoryApi(this.etcd, this.objects, () => this.#afterWrite());
  readonly cluster = new MemoryCluster(this.etcd, () => this.#afterWrite());
  readonly backups: MemoryBackups;
  /** Whether the backups catch up while the product waits. */
  isDaemonUp = true;
  /** Another client, which acts after each write of the product. */
  onWrite: () => void = () => undefined;
  /** The same for each time that the product sleeps. */
  onWait: () => void = () => undefined;
  /** The keys of the API server, if the user gives them. */
  encryption: EncryptionConfig | undefined;
  readonly #way: Way;
  #events: { atMs: number; act: () => void }[] = [];

  constructor(way: Way = 'etcd', objects: Objects = {}) {
    const scratch = tempDir();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-11-20T06:00:00Z') });
    const sleep = vi.spyOn(systemClock, 'sleep').mockImplementation((ms) => this.#wait(ms));
    const monotonic = vi.spyOn(systemClock, 'monotonic').mockImplementation(() => Date.now());
    onTestFinished(async () => {
      sleep.mockRestore();
      monotonic.mockRestore();
      vi.useRealTimers();
      await scratch.remove();
    });
    this.#way = way;
    this.backups = new MemoryBackups(this.etcd, scratch.file('backups'));
    this.objects.create({ ...EVERY_CLUSTER, ...objects });
  }

  /** Lets the controllers act and a minute pass, so that each step of a test is an event of its own. Returns the revision. */
  async backUp({ pauseMs = 60_000 } = {}): Promise<number> {
    this.controllers.run();
    const revision = await this.backups.catchUp();
    vi.setSystemTime(Date.now() + pauseMs);
    return revision;
  }

  /** Acts once the product has waited for this long. */
  after(ms: number, act: () => void): void {
    this.#events.push({ atMs: Date.now() + ms, act });
  }

  get undeleteContext(): Parameters<typeof prepareUndelete>[1] {
    const { backups, api, cluster, encryption } = this;
    return {
      backups,
      encryption,
      target: this.#way === 'etcd' ? { kind: 'etcd', cluster } : { kind: 'api-server', api },
    };
  }

  get rollbackContext(): Parameters<typeof prepareRollback>[1] {
    const { backups, api, cluster, encryption } = this;
    return this.#way === 'etcd' ? { backups, encryption, cluster } : { backups, encryption, api };
  }

  /** Does what the command does for a user who agrees to everything. */
  async undelete(request: UndeleteRequest, options: RunOptions = {}): Promise<UndeleteResult> {
    const plan = await this.#prepare(request, (dialog) => prepareUndelete(request, this.undeleteContext, dialog));
    return (await applyUndelete(await approved(plan, options), this.undeleteContext)).result;
  }

  async rollback(request: RollbackRequest, options: RunOptions = {}): Promise<RollbackResult> {
    const plan = await this.#prepare(request, (dialog) => prepareRollback(request, this.rollbackContext, dialog));
    return (await applyRollback(await approved(plan, options), this.rollbackContext)).result;
  }

  /** Returns the failure of a run, after checking that it has written nothing. */
  async refusalOf(
    run: (options: RunOptions) => Promise<unknown>,
    { afterPlan, ...options }: RunOptions = {},
  ): Promise<string> {
    let { revision } = this.etcd;
    const noteRevision = async (): Promise<void> => {
      await afterPlan?.();
      ({ revision } = this.etcd);
    };
    const outcome = await run({ ...options, afterPlan: noteRevision }).then(() => 'it was not refused', String);
    const written = this.etcd.rows.filter((row) => row.revision > revision).map(({ key }) => key);
    if (written.length > 0) throw new Error(`${written.join(', ')} was written: ${outcome}`);
    return outcome;
  }

  #prepare<Plan>(
    { allowOtherCluster = false }: UndeleteRequest,
    prepare: (dialog: UndoDialog<unknown>) => Promise<Plan>,
  ): Promise<Plan> {
    const volumes = { askToKeep: async () => ({ allowOtherCluster, cancelDeletion: false }), onKept: () => undefined };
    return prepare({ waitMs: 20_000, review: async () => undefined, volumes });
  }

  #afterWrite(): void {
    this.onWrite();
    this.controllers.run();
  }

  async #wait(ms: number): Promise<void> {
    // Shorter sleeps only pace the requests, and how many there are depends on the speed of the machine.
    if (ms <= 50) return;
    vi.setSystemTime(Date.now() + ms);
    const { due = [], later = [] } = Object.groupBy(this.#events, ({ atMs }) => (atMs <= Date.now() ? 'due' : 'later'));
    this.#events = later;
    for (const { act } of due) act();
    this.onWait();
    this.controllers.run();
    if (this.isDaemonUp) await this.backups.catchUp();
  }
}

async function approved<Request, Result>(
  plan: UndoPlan<Request, Result>,
  { afterPlan, isApprovedElsewhere }: RunOptions,
) {
  await afterPlan?.();
  return isApprovedElsewhere === true ? { request: plan.request, confirmation: plan.confirmation } : plan;
}
