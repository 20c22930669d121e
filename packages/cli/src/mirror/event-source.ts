import { connectBus, inboxPrefix, type Bus } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { inboxRole, localDaemon, natsAccess, type NatsOptions } from '@etcd-ops/daemon';

/**
 * A mirror's connection to the NATS server that carries the changes of the source cluster. That server is either a fleet's NATS, or the
 * embedded server of this host's daemon. This class reconnects when the daemon restarts, because a restart changes the embedded server's
 * address and token.
 */
export class EventSource implements AsyncDisposable {
  readonly #options: NatsOptions;
  readonly #stateDir: string;
  #bus: Bus | undefined;
  #address = '';
  #opening: Promise<unknown> = Promise.resolve();

  constructor(options: NatsOptions, stateDir: string) {
    this.#options = options;
    this.#stateDir = stateDir;
  }

  /** Returns the connection, which is reused as long as it works. Returns undefined while no daemon is running. */
  async bus(): Promise<Bus | undefined> {
    // Calls are serialized, because two at once would open two connections.
    const opened = this.#opening.then(async () => await this.#open());
    this.#opening = opened.catch(() => undefined);
    return await opened;
  }

  async #open(): Promise<Bus | undefined> {
    const named = natsAccess(this.#options);
    if (named !== undefined) {
      const role = inboxRole(this.#options, 'mirror');
      const prefix = role === undefined ? {} : { inboxPrefix: inboxPrefix(role) };
      return (this.#bus ??= await connectBus({ ...named, ...prefix, name: 'etcd-ops mirror' }));
    }
    try {
      const daemon = await localDaemon(this.#stateDir);
      const address = `${daemon.url} ${daemon.token}`;
      if (this.#bus !== undefined && address === this.#address) return this.#bus;
      await this.#close();
      this.#bus = await connectBus({ ...daemon, name: 'etcd-ops mirror' });
      this.#address = address;
    } catch (error) {
      if (!isEtcdOpsError(error, 'BUS_UNREACHABLE')) throw error;
      await this.#close();
    }
    return this.#bus;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#close();
  }

  async #close(): Promise<void> {
    const bus = this.#bus;
    this.#bus = undefined;
    await bus?.close();
  }
}
