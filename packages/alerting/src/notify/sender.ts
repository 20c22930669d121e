import type { NotifiedEvent } from '@etcd-ops/bus';
import type { ProblemMetrics } from '../metrics/alert-metrics.ts';
import { ChannelQueue, type DeliveryFailure, type QueueOptions } from './channel-queue.ts';
import { createChannels } from './deliver.ts';
import { readWebhook } from './webhook.ts';

/** The channels that are read by people, each with its kind. Channels that are not listed deliver to programs. */
export type ChannelKinds = Readonly<Record<string, 'chat' | 'pager'>>;

/** Gives each channel its own queue, so that a slow or failing receiver does not delay the other channels. */
export class Sender {
  readonly #options: QueueOptions;
  readonly #queues: ReadonlyMap<string, ChannelQueue>;
  #counter: ProblemMetrics['notifications'] | undefined;

  constructor(options: QueueOptions, channels = createChannels(options.settings, options.clock, options.logger)) {
    this.#options = options;
    this.#queues = new Map(channels.map(({ name, send }) => [name, new ChannelQueue(name, send, options)]));
  }

  get channels(): string[] {
    return [...this.#queues.keys()];
  }

  /** The channels that are failing. A channel is listed from its first failed delivery until a delivery succeeds. */
  get deliveryFailures(): DeliveryFailure[] {
    return [...this.#queues.values()].flatMap(({ failure }) => failure ?? []);
  }

  /** Returns which channels are chats or pagers. The webhook's URL file is read each time, because it may change. */
  async findKinds(): Promise<ChannelKinds> {
    const { webhook } = this.#options.settings;
    // Ignore a file that cannot be read here. The delivery that needs the file reports the error.
    const target = webhook && (await readWebhook(webhook).catch(() => undefined));
    if (target?.format === 'pagerduty') return { webhook: 'pager' };
    return target?.chat === undefined ? {} : { webhook: 'chat' };
  }

  /** Sets the metric that counts notifications. A daemon calls this again with new metrics whenever it restarts its services. */
  countIn(counter: ProblemMetrics['notifications']): void {
    this.#counter = counter;
  }

  /** Queues events in every channel. Each promise resolves when its channel has delivered or dropped the events. */
  deliver(events: NotifiedEvent[], onDelivered: (channel: string) => void, signal: AbortSignal): Promise<void>[] {
    const results: boolean[] = [];
    return [...this.#queues].map(async ([channel, queue]) => {
      const isDelivered = await queue.deliver(events, signal);
      if (isDelivered) onDelivered(channel);
      results.push(isDelivered);
      // The events are counted once, when the last channel has finished. They count as dropped if any channel lost them.
      if (results.length < this.#queues.size || signal.aborted) return;
      this.#counter?.add({ result: results.includes(false) ? 'dropped' : 'told' }, events.length);
    });
  }

  isReady(channel: string): boolean {
    return this.#queues.get(channel)!.isReady;
  }

  /** Makes one delivery attempt with the events that `compose` builds just before the call. Returns whether the receiver accepted any. */
  async offer(channel: string, compose: () => NotifiedEvent[], signal: AbortSignal): Promise<boolean> {
    const accepted = await this.#queues.get(channel)!.offer(compose, signal);
    // Every channel gets the same alerts, so the metric counts them for only one channel, which is the last working channel in the list.
    // That is the notification command if one is configured, and the command gets each alert separately instead of in groups.
    const countedChannel = this.channels.findLast((name) => this.#queues.get(name)!.failure === undefined);
    if (channel === countedChannel) this.#counter?.add({ result: 'told' }, accepted.length);
    return accepted.length > 0;
  }
}
