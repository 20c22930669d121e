import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findBinary, missingBinary, missingOpenssl, missingServers, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import {
  documentedCommands,
  exportsOf,
  writeOutputs,
  type DocumentedCommand,
  type Outcome,
} from './documented-commands.ts';

const run = promisify(execFile);
const repository = join(import.meta.dirname, '..', '..', '..');
const recipes = import.meta.dirname;
const UNSHARE = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child'];
/** Commands tested elsewhere. */
const TESTED_ELSEWHERE = [
  /^bin\/test\b/, // these very tests
  /^bin\/etcd-ops demo\b/, // cli/demo.e2e.test.ts
  /^npm pack\b|^etcd-ops setup\b/, // packages/npm-package.e2e.test.ts
  /^sudo /, // packages/debian-package.e2e.test.ts
  /^docker compose /, // compose/compose.e2e.test.ts
];

function missing(): string | undefined {
  const reason = missingServers() ?? missingOpenssl();
  if (reason !== undefined) return reason;
  if (findBinary('age-keygen') === undefined) return missingBinary('age-keygen');
  try {
    execFileSync('unshare', [...UNSHARE, 'ip', 'link', 'set', 'lo', 'up'], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'no namespaces can be made here (unshare, ip)';
  }
}

async function runInWorld(script: string, commands: readonly DocumentedCommand[], locale = 'C'): Promise<Outcome[]> {
  await using scratch = tempDir();
  mkdirSync(scratch.file('root'));
  const inside = [process.execPath, join(recipes, script), repository, JSON.stringify(commands), locale];
  const world = [join(recipes, 'world.sh'), scratch.file('root'), repository];
  const { stdout } = await run('unshare', [...UNSHARE, ...world, ...inside], { maxBuffer: 16 * 1024 * 1024 });
  return JSON.parse(stdout) as Outcome[];
}

/** bin/refresh-manual runs the pages in each language, and writes what the commands printed into them. */
const isRefresh = process.env['ETCD_OPS_TEST_REFRESH'] !== undefined;
const EDITIONS = [{ suffix: '.md', locale: 'C' }, ...(isRefresh ? [{ suffix: '.zh.md', locale: 'zh_CN.UTF-8' }] : [])];

function expectAllDone(outcomes: readonly Outcome[], commands: readonly DocumentedCommand[]): void {
  expect(outcomes.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  expect(outcomes.map(({ command }) => command)).toEqual(commands.map(({ text }) => text));
}

function refreshPages(outcomes: readonly Outcome[], commands: readonly DocumentedCommand[]): void {
  if (!isRefresh) return;
  for (const [page, own] of Map.groupBy(outcomes, (_, index) => commands[index]!.page)) {
    writeOutputs(repository, page, own);
  }
}

test.for(EDITIONS)('the tutorial$suffix gets every key back', async ({ suffix, locale }, context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const commands = documentedCommands(repository, `docs/TUTORIAL${suffix}`);
  const outcomes = await runInWorld('run-tutorial.ts', commands, locale);
  expectAllDone(outcomes, commands);
  const config = '/app/config/limits\n250\n/app/config/mode\nstrict\n';
  expect(outcomes.filter(({ command }) => command.startsWith('etcdctl get')).map(({ output }) => output)).toEqual([
    config,
    `${config}/app/orders/1\npaid\n/app/users/1\nadmin\n`,
  ]);
  refreshPages(outcomes, commands);
});

test('every command of README and RECIPES works as pasted', async (context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const all = ['README.md', 'docs/operations/recipes.md'].flatMap((page) => documentedCommands(repository, page));
  const commands = all.filter(({ text }) => !TESTED_ELSEWHERE.some((pattern) => pattern.test(text)));
  expect(commands.length).toBeGreaterThan(25);
  const outcomes = await runInWorld('run-recipes.ts', commands);
  expect(outcomes.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  expect(outcomes.map(({ command }) => command).toSorted()).toEqual(commands.map(({ text }) => text).toSorted());
});

/** Commands with tests of their own: a table that refreshes, and a fleet. */
const NOT_IN_RUNBOOKS = /members --(?:watch|nats)/;

test.for(EDITIONS)('the runbooks$suffix repair and restore clusters as pasted', async ({ suffix, locale }, context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const pages = ['maintenance', 'restore', 'distributions'].map((name) => {
    const page = `docs/operations/${name}${suffix}`;
    const exports = exportsOf(repository, page);
    return documentedCommands(repository, page).map((command) => ({ ...command, exports }));
  });
  const commands = pages.flat().filter(({ text }) => !NOT_IN_RUNBOOKS.test(text));
  const outcomes = await runInWorld('run-runbooks.ts', commands, locale);
  expectAllDone(outcomes, commands);
  // The replaced member has copied the writes that filled the quota.
  expect(outcomes.find(({ command }) => command === 'etcd-ops members')?.output).not.toContain('recover space');
  refreshPages(outcomes, commands);
});

const IN_BOTH_LANGUAGES = [
  'README',
  'docs/CONCEPTS',
  'docs/TUTORIAL',
  'docs/operations/undelete',
  'docs/operations/undelete-kubernetes',
  'docs/operations/maintenance',
  'docs/operations/console',
  'docs/operations/distributions',
  'docs/operations/mirror',
  'docs/operations/moments',
  'docs/operations/restore',
  'docs/operations/azure',
  'docs/operations/copies',
  'docs/operations/encryption',
  'docs/operations/gcs',
  'docs/operations/locked-buckets',
  'docs/operations/recipes',
  'docs/operations/fleet',
  'docs/operations/kubernetes',
  'docs/operations/monitoring',
  'docs/operations/retention',
  'docs/operations/storage',
];

test('pages in both languages have the same commands', () => {
  const words = (page: string): string[] =>
    documentedCommands(repository, page).map(({ text }) => text.replace(/ +#.*$/, ''));
  for (const page of IN_BOTH_LANGUAGES) {
    expect(words(`${page}.zh.md`)).toEqual(words(`${page}.md`));
  }
});
