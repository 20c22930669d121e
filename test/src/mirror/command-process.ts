import { once } from 'node:events';
import { startCli, type CliResult, type RunningCli } from '../fixture/index.ts';

/** A command that runs until it is stopped, and can be killed and started again. */
export class CommandProcess implements AsyncDisposable {
  readonly #args: readonly string[];
  #command: RunningCli | undefined;

  constructor(args: readonly string[]) {
    this.#args = args;
  }

  async start(): Promise<void> {
    this.#command = startCli(this.#args);
    await once(this.#command.child, 'spawn');
  }

  async stop(signal: 'SIGKILL' | 'SIGTERM'): Promise<CliResult | undefined> {
    const command = this.#command;
    this.#command = undefined;
    return await command?.stop(signal);
  }

  /** The result of a command that ends by itself. */
  async ended(): Promise<CliResult> {
    return await this.#command!.result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGKILL');
  }
}
