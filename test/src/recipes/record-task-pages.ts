import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { tempDir } from '@etcd-ops/test-kit';
import {
  documentedCommands,
  EDITIONS,
  isSameCommand,
  RECORDED_BLOCK,
  withOutputs,
  type Outcome,
} from './documented-commands.ts';

/**
 * Part of bin/refresh-manual: runs the scenarios in each language, and writes their output into the blocks `console recorded`. Arguments
 * name the scenarios to run; without any, all run, and a command of their pages that none ran is a failure, because its old output would stay.
 */
const repository = join(import.meta.dirname, '..', '..', '..');
const PAGES = 'docs/operations';
const UNSHARE = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child'];
const SCENARIOS = readdirSync(import.meta.dirname).filter((name) => name.endsWith('-pages.sh'));

async function runScenario(name: string, locale: string): Promise<(Outcome & { name: string })[]> {
  await using root = tempDir();
  const world = [join(import.meta.dirname, 'world.sh'), root.path, repository];
  const scenario = [join(import.meta.dirname, name), repository, locale];
  const child = spawn('unshare', [...UNSHARE, ...world, ...scenario], {
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [printed, [exitCode]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  // What the other commands printed is still written.
  if (exitCode !== 0) process.exitCode = 1;
  const fields = printed.replaceAll(repository, '/home/node/etcd-ops').split('\0');
  return Array.from({ length: Math.floor(fields.length / 3) }, (_, index) => {
    const [page = '', command = '', output = ''] = fields.slice(3 * index);
    return { name: page, command, output, exitCode: null, errors: '' };
  });
}

const named = process.argv.slice(2);
const unknown = named.find((name) => !SCENARIOS.includes(name));
if (unknown !== undefined) throw new Error(`There is no scenario ${unknown}, only ${SCENARIOS.join(', ')}`);

const recorded = new Map<string, Outcome[]>();
for (const scenario of named.length > 0 ? named : SCENARIOS) {
  await Promise.all(
    EDITIONS.map(async ({ pathOf, locale }) => {
      for (const [name, outcomes] of Map.groupBy(await runScenario(scenario, locale), (one) => one.name)) {
        const page = pathOf(name.endsWith('.md') ? name : `${PAGES}/${name}.md`);
        const path = join(repository, page);
        writeFileSync(path, withOutputs(readFileSync(path, 'utf8'), outcomes, RECORDED_BLOCK));
        recorded.set(page, [...(recorded.get(page) ?? []), ...outcomes]);
      }
    }),
  );
}

if (named.length === 0) {
  const missing = [...recorded.keys()]
    .flatMap((page) => documentedCommands(repository, page, RECORDED_BLOCK))
    .filter(({ page, text: line }) => !recorded.get(page)!.some(({ command }) => isSameCommand(command, line)));
  for (const { page, text: line } of missing) process.stderr.write(`${page}: no scenario has recorded "${line}"\n`);
  if (missing.length > 0) process.exitCode = 1;
}
