import { hostname } from 'node:os';
import { repeatEvery } from '@etcd-ops/core';
import type { Condition, Resource } from '../resources/fields.ts';
import type { LoopTools } from './loop-tools.ts';

const PAUSE_MS = 200;
/** Maximum number of queued Events. Events are only informational, so the oldest are dropped beyond this limit. */
const WAITING_MAX = 500;
const MESSAGE_LENGTH_MAX = 1_000;

export interface ResourceEvent {
  reason: string;
  message: string;
  isWarning?: boolean;
}

/** Writes the events that `kubectl describe` shows, in the background. */
export class EventRecorder {
  readonly #tools: LoopTools;
  readonly #waiting: { namespace: string; event: object }[] = [];

  constructor(tools: LoopTools) {
    this.#tools = tools;
  }

  record(
    { apiVersion, kind, metadata }: Resource<unknown, unknown>,
    { reason, message, isWarning }: ResourceEvent,
  ): void {
    const { namespace, name, uid } = metadata;
    const now = new Date().toISOString();
    const event = {
      metadata: { generateName: `${name}.` },
      involvedObject: { apiVersion, kind, namespace, name, uid },
      type: isWarning === true ? 'Warning' : 'Normal',
      reason,
      message: message.slice(0, MESSAGE_LENGTH_MAX),
      source: { component: 'etcd-ops-operator' },
      reportingInstance: hostname(),
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    };
    if (this.#waiting.push({ namespace, event }) > WAITING_MAX) this.#waiting.shift();
  }

  /** Records an Event if the status or the reason of a condition has changed. */
  recordChange(
    resource: Resource<unknown, unknown>,
    before: Condition | undefined,
    now: Condition,
    isWarning: boolean,
  ): void {
    if (before?.status === now.status && before.reason === now.reason) return;
    this.record(resource, { reason: now.reason, message: now.message, isWarning });
  }

  async run(): Promise<void> {
    const { api, logger, signal, clock } = this.#tools;
    const writeNext = async (): Promise<void> => {
      const { namespace, event } = this.#waiting.shift() ?? {};
      if (event === undefined) return;
      await api.create(`/api/v1/namespaces/${namespace}/events`, event).catch((error: unknown) => {
        logger.debug('operator-event-failed', { namespace, error });
      });
    };
    await repeatEvery(writeNext, { everyMs: PAUSE_MS, atOnce: true, signal, clock });
  }
}
