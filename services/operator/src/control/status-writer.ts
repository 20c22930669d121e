import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { cancelled } from '@etcd-ops/service-kit';
import { pathOf, type Kind, type Resource } from '../resources/fields.ts';
import type { LoopTools } from './loop-tools.ts';

/** Pause between two writes, so that a fleet of any size writes fewer than five statuses a second. */
const PAUSE_MS = 250;
const IDLE_MS = 100;

/** The kinds of update, highest priority first: any update of an EtcdTask, a changed condition, and a change of only numbers. */
const URGENCIES = ['task', 'condition', 'figures'] as const;
export type Urgency = (typeof URGENCIES)[number];

interface QueuedWrite {
  write: () => Promise<void>;
  abandon?: () => void;
}

/** Queues all status updates for the API server by their urgency. */
export class StatusWriter {
  readonly #tools: LoopTools;
  /** The queued writes, by the resource's uid. Writes of tasks get a symbol instead, so that they never replace each other. */
  readonly #queues: Record<Urgency, Map<string | symbol, QueuedWrite>> = {
    task: new Map(),
    condition: new Map(),
    figures: new Map(),
  };

  constructor(tools: LoopTools) {
    this.#tools = tools;
  }

  /**
   * Queues a status update. `statusNow` is called just before the write, and returns undefined if the update is no longer needed. If the
   * resource is already queued, it keeps its position in the queue. A failed write is not retried here. Instead, the caller notices that
   * the status is outdated, and queues another update.
   */
  offer<Status>(
    kind: Kind,
    resource: Resource<unknown, Status>,
    { urgency, statusNow, onWritten }: Offer<Status>,
  ): void {
    const { apiVersion, metadata } = resource;
    const { namespace, name, uid } = metadata;
    const write = async (): Promise<void> => {
      const status = statusNow();
      if (status === undefined) return;
      try {
        const object = { apiVersion, kind: kind.kind, metadata: { namespace, name, uid }, status };
        const { api } = this.#tools;
        const path = `${pathOf(kind, metadata)}/status`;
        await api.apply(path, object).catch(async (error: unknown) => {
          // Fall back to a replace request if the installed CRDs are from an earlier version and are missing some fields. Server-side apply
          // rejects unknown fields, whereas a replace request drops them.
          if (!isKubernetesError(error) || !error.message.includes('field not declared in schema')) throw error;
          const stored = await api.get<Resource<unknown, Status>>(path);
          if (stored?.metadata.uid === uid) await api.replace(path, { ...stored, status });
        });
        onWritten(status);
      } catch (error) {
        // The resource was deleted or replaced in the meantime.
        if (isKubernetesError(error, 404, 409)) return;
        this.#tools.logger.warn('operator-status-failed', { kind: kind.kind, namespace, name, error });
      }
    };
    // A resource is in only one queue, and never moves to a less urgent one.
    if (this.#queues.condition.has(uid)) urgency = 'condition';
    if (urgency === 'condition') this.#queues.figures.delete(uid);
    this.#queues[urgency].set(uid, { write });
  }

  /** Writes a task's status, and returns the new version of the task. Throws 409 if the task has changed since it was read. */
  replace<One extends Resource<unknown, unknown>>(kind: Kind, resource: One): Promise<One> {
    const { api, signal } = this.#tools;
    return new Promise((resolve, reject) => {
      const abandon = (): void => reject(cancelled(signal.reason));
      const write = () => api.replace<One>(`${pathOf(kind, resource.metadata)}/status`, resource).then(resolve, reject);
      if (signal.aborted) abandon();
      else this.#queues.task.set(Symbol('task'), { write, abandon });
    });
  }

  async run(): Promise<void> {
    const { clock, signal } = this.#tools;
    for (let turn = 0; !signal.aborted; turn++) {
      // Tasks get the lowest priority in every fourth write, so that busy tasks do not block all other status updates.
      const order = turn % 4 === 3 ? (['condition', 'figures', 'task'] as const) : URGENCIES;
      const queue = order.map((urgency) => this.#queues[urgency]).find(({ size }) => size > 0);
      const [key, oldest] = queue?.entries().next().value ?? [];
      if (key !== undefined) queue?.delete(key);
      await oldest?.write();
      await clock.sleep(oldest === undefined ? IDLE_MS : PAUSE_MS, signal).catch(() => undefined);
    }
    for (const { abandon } of this.#queues.task.values()) abandon?.();
  }
}

interface Offer<Status> {
  urgency: Exclude<Urgency, 'task'>;
  statusNow: () => Status | undefined;
  onWritten: (status: Status) => void;
}
