import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { documentedCommands, RECORDED_BLOCK, withOutputs, type Outcome } from './documented-commands.ts';

/** Part of bin/refresh-manual: runs task-pages.sh in each language, and writes the output into the blocks `console recorded`. */
const repository = join(import.meta.dirname, '..', '..', '..');
const UNSHARE = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child'];
const EDITIONS = [
  { suffix: '.md', locale: 'C' },
  { suffix: '.zh.md', locale: 'zh_CN.UTF-8' },
];

async function runScenario(locale: string): Promise<string> {
  await using root = tempDir();
  const world = [join(import.meta.dirname, 'world.sh'), root.path, repository];
  const scenario = [join(import.meta.dirname, 'task-pages.sh'), repository, locale];
  return execFileSync('unshare', [...UNSHARE, ...world, ...scenario], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

/** @throws Error when the page has a command that the scenario did not run, because its old output would stay. */
function writePage(page: string, outcomes: readonly Outcome[]): void {
  for (const { text } of documentedCommands(repository, page, RECORDED_BLOCK)) {
    if (!outcomes.some(({ command }) => command === text)) throw new Error(`task-pages.sh lacks "${text}" of ${page}`);
  }
  const path = join(repository, page);
  writeFileSync(path, withOutputs(readFileSync(path, 'utf8'), outcomes, RECORDED_BLOCK));
}

for (const { suffix, locale } of EDITIONS) {
  const fields = (await runScenario(locale)).split('\0');
  const pages = new Map<string, Outcome[]>();
  for (let index = 0; index + 3 <= fields.length; index += 3) {
    const [name = '', command = '', output = ''] = fields.slice(index, index + 3);
    pages.set(name, [...(pages.get(name) ?? []), { command, output, exitCode: null, errors: '' }]);
  }
  for (const [name, outcomes] of pages) writePage(`docs/operations/${name}${suffix}`, outcomes);
}
