import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface DocumentedCommand {
  page: string;
  /** The text as in the page; continued lines are joined as the shell does it. */
  text: string;
  /** `export` lines above it in the same block. */
  exports: string[];
}

export interface Outcome {
  command: string;
  exitCode: number | null;
  errors: string;
  /** Standard output and error, as a terminal shows them. */
  output?: string;
}

/** A block `sh` has only commands. In a block `console tested`, they follow `$ `, and the other lines are their output. Both may be indented. */
const BLOCK = /^( *)```(sh|console tested(?: only [^\n]+)?)\n(.*?)^ *```/gms;
/** A block `console recorded` looks the same. No test runs its commands: record-task-pages.ts runs them for their output. */
export const RECORDED_BLOCK = /^( *)```(console recorded(?: only [^\n]+)?)\n(.*?)^ *```/gms;
const PROMPTED = /^ *\$ (?:.*\\\n)*.*$/gm;
/** A step prints its progress only if it takes long, so these lines would come and go with the load of the machine. */
const PROGRESS = /^[^\s:][^:\n]*: (?:\d+ %|[\d.]+ [kMG]B(?: (?:of|\/) [^,\n]+%\))?(?:, [\d.]+ [kMG]B\/s.*)?)\n/gm;
const TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;

/** Returns the path of the Chinese translation of an English page. */
export function twinOf(page: string): string {
  return page.startsWith('docs/') ? page.replace('docs/', 'docs/zh/') : page.replace(/\.md$/, '.zh.md');
}

/** The editions of the manual. `pathOf` takes the path of an English page. */
export const EDITIONS = [
  { language: 'English', locale: 'C', pathOf: (page: string) => page },
  { language: 'Chinese', locale: 'zh_CN.UTF-8', pathOf: twinOf },
];

/** Compares two commands, ignoring any times in them, which differ in each run. */
export function isSameCommand(left: string, right: string): boolean {
  return left.replaceAll(TIME, '') === right.replaceAll(TIME, '');
}

/** All commands of the shell blocks of a page, in order. */
export function documentedCommands(repository: string, page: string, blocks = BLOCK): DocumentedCommand[] {
  const text = readFileSync(join(repository, page), 'utf8');
  return [...text.matchAll(blocks)].flatMap(([, , kind, block = '']) => {
    const exports: string[] = [];
    const commands: DocumentedCommand[] = [];
    for (const line of commandsOf(kind!, block)) {
      if (line.startsWith('export ')) exports.push(line);
      else commands.push({ page, text: line, exports: [...exports] });
    }
    return commands;
  });
}

export function commandsOf(kind: string, block: string): string[] {
  const lines = kind === 'sh' ? block : (block.match(PROMPTED) ?? []).join('\n').replaceAll(/^ *\$ /gm, '');
  return lines
    .replaceAll(/\\\n\s*/g, '')
    .split('\n')
    .map((line) => line.trim().replace(/ &&$/, ''))
    .filter((line) => line !== '' && !line.startsWith('#'));
}

/** All `export` lines of a page, for pages whose blocks build on each other. */
export function exportsOf(repository: string, page: string): string[] {
  return readFileSync(join(repository, page), 'utf8').match(/(?<=^ *(?:\$ )?)export .*?(?=(?: &&)?$)/gm) ?? [];
}

/** Returns a page with the output of each command below it. A command that was not run keeps its existing output. */
export function withOutputs(page: string, outcomes: readonly Outcome[], blocks = BLOCK): string {
  const unused = [...outcomes];
  const take = (command: string): Outcome | undefined => {
    const index = unused.findIndex((one) => isSameCommand(one.command, command));
    return index === -1 ? undefined : unused.splice(index, 1)[0];
  };
  return page.replaceAll(blocks, (whole, indent: string, kind: string, block: string) => {
    if (kind === 'sh') {
      for (const command of commandsOf(kind, block)) take(command);
      return whole;
    }
    const steps = block.split(/^(?= *\$ )/m).map((step) => {
      const [written] = step.match(PROMPTED)!;
      const outcome = take(commandsOf(kind, written)[0]!);
      if (outcome?.output === undefined) return step;
      const output = excerpt(outcome.output.replaceAll(PROGRESS, '').trimEnd(), kind);
      const times = [...outcome.command.matchAll(TIME)];
      const typed = written.replaceAll(TIME, () => times.shift()![0]);
      const lines = output === '' ? [] : output.split('\n').map((line) => `${indent}${line}`.trimEnd());
      return `${[typed, ...lines].join('\n')}\n`;
    });
    return `${indent}\`\`\`${kind}\n${steps.join('')}${indent}\`\`\``;
  });
}

/** A block such as `console tested only revision|file` shows the lines that match this pattern, and `...` for each run of others. */
function excerpt(output: string, kind: string): string {
  const pattern = / only (.+)/.exec(kind)?.[1];
  if (pattern === undefined || output === '') return output;
  const lines = output.split('\n').map((line) => (new RegExp(pattern).test(line) ? line : '...'));
  return lines.filter((line, index) => line !== '...' || lines[index - 1] !== '...').join('\n');
}

export function writeOutputs(repository: string, page: string, outcomes: readonly Outcome[]): void {
  const path = join(repository, page);
  writeFileSync(path, withOutputs(readFileSync(path, 'utf8'), outcomes));
}
