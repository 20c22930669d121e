import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  commandsOf,
  documentedCommands,
  RECORDED_BLOCK,
  twinOf,
  withOutputs,
  type Outcome,
} from '../../recipes/documented-commands.ts';

export type Variables = Readonly<Record<string, string>>;
/** Runs a command, and returns what a terminal would show. Fails unless the command exits with code 0. */
export type Shell = (command: string, variables: Variables) => Promise<string>;
/** Runs the next block of a section, and returns the output of its last command. */
export type NextBlock = (variables?: Variables) => Promise<string>;

/** A page of the manual and its Chinese translation. The commands are read from the page, so the page shows exactly what was run. */
export class RecordedPage {
  readonly #repository: string;
  readonly #path: string;
  readonly #shell: Shell;
  readonly #english: Outcome[] = [];
  readonly #chinese: Outcome[] = [];

  constructor(repository: string, path: string, shell: Shell) {
    this.#repository = repository;
    this.#path = path;
    this.#shell = shell;
    const [english, chinese] = [this.#path, twinOf(this.#path)].map((page) =>
      documentedCommands(repository, page, RECORDED_BLOCK).map(({ text }) => text),
    );
    if (english!.join() !== chinese!.join()) throw new Error(`${path} and its twin have different commands`);
  }

  section(heading: string): NextBlock {
    return this.#blocksOf(this.#textOf(heading), `"${heading}" of ${this.#path}`);
  }

  whole(): NextBlock {
    return this.#blocksOf(this.#read(), this.#path);
  }

  #blocksOf(text: string, source: string): NextBlock {
    const blocks = [...text.matchAll(RECORDED_BLOCK)];
    return async (variables = {}) => {
      const [, , kind = '', block] = blocks.shift() ?? [];
      if (block === undefined) throw new Error(`${source} has no further block`);
      let output = '';
      for (const command of commandsOf(kind, block)) {
        output = await this.#shell(command, variables);
        // kubectl and Helm speak English only.
        const translated = command.startsWith('etcd-ops ')
          ? await this.#shell(command, { ...variables, LANG: 'zh_CN.UTF-8' })
          : output;
        this.#english.push({ command, output, exitCode: 0, errors: '' });
        this.#chinese.push({ command, output: translated, exitCode: 0, errors: '' });
      }
      return output;
    };
  }

  /** Returns the first block of YAML in a section. */
  manifest(heading: string): string {
    return /^```yaml\n(.*?)^```/ms.exec(this.#textOf(heading))![1]!;
  }

  write(): void {
    for (const [page, outcomes] of Object.entries({
      [this.#path]: this.#english,
      [twinOf(this.#path)]: this.#chinese,
    })) {
      const path = join(this.#repository, page);
      writeFileSync(path, withOutputs(readFileSync(path, 'utf8'), outcomes, RECORDED_BLOCK));
    }
  }

  #read(): string {
    return readFileSync(join(this.#repository, this.#path), 'utf8');
  }

  #textOf(heading: string): string {
    const sections = this.#read().split(/^## /m);
    const found = sections.find((section) => section.startsWith(`${heading}\n`));
    if (found === undefined) throw new Error(`${this.#path} has no section "${heading}"`);
    return found;
  }
}
