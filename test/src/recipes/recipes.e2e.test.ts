import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findBinary, missingBinary, missingServers, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import {
  documentedCommands,
  EDITIONS,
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

/** These tests run dozens of commands, which takes more than half of the tier's timeout on a busy machine. */
const LONG = { timeout: 900_000 };

function missing(): string | undefined {
  const reason = missingServers();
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
const editions = isRefresh ? EDITIONS : EDITIONS.slice(0, 1);

function expectAllDone(outcomes: readonly Outcome[], commands: readonly DocumentedCommand[]): void {
  const failed = outcomes.filter(({ exitCode }) => exitCode !== 0);
  expect(failed, failed[0]?.command).toEqual([]);
  expect(outcomes.map(({ command }) => command)).toEqual(commands.map(({ text }) => text));
}

function refreshPages(outcomes: readonly Outcome[], commands: readonly DocumentedCommand[]): void {
  if (!isRefresh) return;
  for (const [page, own] of Map.groupBy(outcomes, (_, index) => commands[index]!.page)) {
    writeOutputs(repository, page, own);
  }
}

test.for(editions)('the tutorial in $language gets every key back', async ({ pathOf, locale }, context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const commands = documentedCommands(repository, pathOf('docs/TUTORIAL.md'));
  const outcomes = await runInWorld('run-tutorial.ts', commands, locale);
  expectAllDone(outcomes, commands);
  const config = '/app/config/limits\n250\n/app/config/mode\nstrict\n';
  expect(outcomes.filter(({ command }) => command.startsWith('etcdctl get')).map(({ output }) => output)).toEqual([
    config,
    `${config}/app/orders/1\npaid\n/app/users/1\nadmin\n`,
  ]);
  refreshPages(outcomes, commands);
});

test('the commands of the README and the common commands work as pasted', LONG, async (context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const all = ['README.md', 'test/src/recipes/common-commands.md'].flatMap((page) =>
    documentedCommands(repository, page),
  );
  const commands = all.filter(({ text }) => !TESTED_ELSEWHERE.some((pattern) => pattern.test(text)));
  expect(commands.length).toBeGreaterThan(25);
  const outcomes = await runInWorld('run-recipes.ts', commands);
  expect(outcomes.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  expect(outcomes.map(({ command }) => command).toSorted()).toEqual(commands.map(({ text }) => text).toSorted());
});

/** The pages that run-runbooks.ts follows, in its order. */
const RUNBOOKS = [
  'maintenance',
  'database-full',
  'member-lost',
  'quorum-lost',
  'cluster-lost',
  'control-plane-lost',
  'distributions',
];

/** Commands with tests of their own: a table that refreshes, and a fleet. */
const NOT_IN_RUNBOOKS = /members --(?:watch|nats)/;

test.for(editions)('the runbooks in $language repair clusters as pasted', LONG, async ({ pathOf, locale }, context) => {
  const reason = missing();
  if (reason !== undefined) context.skip(reason);
  const pages = RUNBOOKS.map((name) => {
    const page = pathOf(`docs/operations/${name}.md`);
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
