import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { findBinary, spawnGuarded } from '@etcd-ops/test-kit';
import { printedCommands, SHELL_NAMES, type CliResult, type Production, type ShellName } from '../fixture/index.ts';

/** Returns the first command of an output that begins with these words, on a line of its own or inside a sentence. */
export function commandIn({ stdout, stderr }: CliResult, words: string): string {
  const output = `${stdout}\n${stderr}`;
  const quoted = [...output.matchAll(/`(etcd-ops [^`]+)`/g)].map(([, command]) => command!);
  const found = [...printedCommands(output), ...quoted].find((command) => command.startsWith(`etcd-ops ${words}`));
  assert.ok(found !== undefined, `No \`${words}\` in:\n${output}`);
  return found;
}

/** Simulates an operator who runs `status`, pastes the commands that it prints, and starts etcd with the printed settings. */
export class Operator implements AsyncDisposable {
  readonly #production: Production;
  readonly #started = new Map<string, { kill: () => Promise<void> }>();

  constructor(production: Production) {
    this.#production = production;
  }

  /** Expects that `status` gives this advice in every shell, and returns the command as the given shell has it. */
  async advised(words: string, shell: ShellName): Promise<string> {
    const results = await Promise.all(
      SHELL_NAMES.map(async (name) => await this.#production.shell(name).run(['status'])),
    );
    return results.map((result) => commandIn(result, words))[SHELL_NAMES.indexOf(shell)]!;
  }

  /** Pastes a command, answers its question, and expects that it succeeds. */
  async obey(command: string, shell: ShellName): Promise<CliResult> {
    const result = await this.#production.shell(shell).paste(`${command} --yes`).result;
    assert.equal(result.exitCode, 0, result.stderr);
    return result;
  }

  /** Starts a member without its old data, using the environment variables that are printed in `output`. */
  async join(output: string): Promise<void> {
    const env = variablesIn(output);
    await this.stop(env['ETCD_NAME']!);
    assert.ok(env['ETCD_DATA_DIR']!.startsWith(this.#production.scratch.path), output);
    await rm(env['ETCD_DATA_DIR']!, { recursive: true, force: true });
    await this.#start(env);
  }

  async startFrom(file: string): Promise<void> {
    await this.#start(variablesIn(await readFile(file, 'utf8')));
  }

  async stop(name: string): Promise<void> {
    await this.#production.hosts.find(({ member }) => member.name === name)?.member.kill();
    await this.#started.get(name)?.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const started of this.#started.values()) await started.kill();
  }

  async #start(env: Record<string, string>): Promise<void> {
    assert.doesNotMatch(env['ETCD_LISTEN_CLIENT_URLS']!, /:2379\b/);
    const binary = findBinary('etcd', this.#production.hosts[0].member.version)!;
    this.#started.set(env['ETCD_NAME']!, await spawnGuarded(binary, [], { env }));
  }
}

function variablesIn(text: string): Record<string, string> {
  return Object.fromEntries(
    [...text.matchAll(/^(ETCD_\w+)=(["']?)(.*)\2$/gm)].map(([, name, , value]) => [name!, value!]),
  );
}
