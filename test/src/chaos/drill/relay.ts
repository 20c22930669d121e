import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

/** Every raft request names its sender in this header (rafthttp's `setPeerURLsHeader`). */
const SENDER = /^x-peerurls: (\S+)/im;

export interface RelayOptions {
  port: number;
  /** The port that a new connection goes to; undefined closes it. */
  target: () => number | undefined;
  /** Whether nothing may pass. `sender` is the peer URL of a member that sends raft messages. */
  isCut?: (sender: string | undefined) => boolean;
}

/** A TCP relay on loopback: a balancer, or a piece of network that can fail. A cut connection stays open and carries nothing. */
export class Relay {
  readonly #options: RelayOptions;
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;

  constructor(options: RelayOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    if (this.#server !== undefined) return;
    this.#server = createServer((client) => this.#accept(client)).listen(this.#options.port, '127.0.0.1');
    await once(this.#server, 'listening');
  }

  /** Closes all connections, because their streams are missing data after the relay was cut. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** From now on, connections are refused. */
  close(): void {
    this.#server?.close();
    this.#server = undefined;
    this.reset();
  }

  #accept(client: Socket): void {
    const { target, isCut = () => false } = this.#options;
    const port = target();
    if (port === undefined) return void client.destroy();
    const server = connect(port, '127.0.0.1');
    let sender: string | undefined;
    client.on('data', (chunk: Buffer) => {
      sender ??= SENDER.exec(chunk.toString('latin1', 0, 1_024))?.[1];
      if (!isCut(sender)) server.write(chunk);
    });
    server.on('data', (chunk: Buffer) => void (isCut(sender) || client.write(chunk)));
    for (const [socket, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(socket);
      socket.setNoDelay(true);
      socket.on('error', () => other.destroy());
      socket.on('close', () => {
        this.#sockets.delete(socket);
        other.end();
      });
    }
  }
}
