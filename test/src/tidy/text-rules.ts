import { isTestFile, isTypeScript, type RepositoryFile } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

interface Finding {
  readonly file: RepositoryFile;
  readonly found: string;
}

function find(files: readonly RepositoryFile[], isRead: (path: string) => boolean, pattern: RegExp): Finding[] {
  return files
    .filter(({ path }) => isRead(path))
    .flatMap((file) => [...file.text.matchAll(pattern)].map((match) => ({ file, found: match[0].trim() })));
}

const PRODUCT =
  /^(?:services\/|packages\/(?:actions|bus|cli|core|daemon|demo|health|service-kit|views|writer)\/).*\.ts$/;

const isProse = (path: string): boolean => path.endsWith('.md');

/** Forbids marking a test as the only one to run. Vitest also rejects that, but only if the file is part of the run. */
export const noTestRunsAlone: Rule = (files) =>
  find(files, isTestFile, /^[ \t]*(?:it|test|describe|suite)(?:\.\w+)*\.only\b/gm).map(
    ({ file, found }) => `${file.path} holds ${found}, which silences all its other tests`,
  );

/** Forbids test retries, because a test that passes only at the second attempt has failed. */
export const noTestIsRetried: Rule = (files) => [
  ...find(files, (path) => /(?:^|\/)vitest\.config\.\w+$/.test(path), /\bretry\s*:(?!\s*0\b)[^,\n}]+/g).map(
    ({ file, found }) => `${file.path} sets ${found}: a flaky test is repaired, not repeated`,
  ),
  ...find(files, isTestFile, /^[ \t]*(?:it|test|describe|suite)(?:\.\w+)*\([^\n]*\{[^\n}]*\bretry\s*:/gm).map(
    ({ file, found }) => `${file.path} retries "${found}": a flaky test is repaired, not repeated`,
  ),
];

/**
 * Tests must be skipped with a reason, which the run's summary prints. A test that passes just because a server is missing tests nothing.
 */
export const skipsSayWhy: Rule = (files) => [
  ...find(files, isTestFile, /^[ \t]*(?:it|test|describe|suite)\.(?:skipIf|runIf|skip)\b|\bcontext\.skip\(\)/gm).map(
    ({ file, found }) =>
      `${file.path} holds ${found}, which gives no reason; write describe('...', skipFor(reason), ...) or context.skip(reason)`,
  ),
  ...find(
    files,
    isTestFile,
    /^(?:it|test)\([^\n]*\{\n[^\n]*context\.skip\([^\n]*\n(?:  expect\(\w+\)[^\n]*\n)?\}\);/gm,
  ).map(
    ({ file }) =>
      `${file.path} has a test that only skips or passes; use skipFor(reason), or test.for(reasons), which declares it only when it skips`,
  ),
];

/** Forbids module mocks. The test files of a worker share their modules, so a mock either has no effect or leaks into the next file. */
export const noModuleIsReplaced: Rule = (files) =>
  find(files, isTestFile, /^[ \t]*vi\.(?:mock|doMock)\(/gm).map(
    ({ file }) => `${file.path} replaces a module; pass what it needs as an argument`,
  );

/** Requires `makeDirectories`, because Node's recursive version can loop for ever. The bundle's loader runs too early to use it. */
export const parentsAreMadeByCore: Rule = (files) =>
  find(
    files,
    (path) => PRODUCT.test(path) && !isTestFile(path) && !path.endsWith('/code-cache.ts'),
    /\bmkdir(?:Sync)?\([^;]*?\brecursive: true/g,
  ).map(({ file }) => `${file.path} calls mkdir with recursive; use makeDirectories`);

/** Documentation must refer to code by name, because line numbers change. */
export const proseCitesNamesNotLines: Rule = (files) =>
  find(
    files,
    isProse,
    /[\w/-]+\.(?:[cm]?[jt]sx?|go|rs|zig|sh|proto|ya?ml|json)(?::\d+\b|#L\d+|[^\n.]{0,12}\blines? \d+)/g,
  ).map(({ file, found }) => `${file.path} cites "${found}"; name the symbol, lines move`);

/** Forbids naming a package server, even in the lockfile, so that users can choose their own mirror, proxy or vendor copy. */
export const noPackageServerIsNamed: Rule = (files) =>
  find(
    files,
    () => true,
    /\bregistry\.(?:npm|yarn)\w*\.\w+|\bregistry\.(?:org|com|dev)\b|\bnpm\.pkg\.github\.\w+|\b(?:deb|ftp|snapshot|security)\.debian\.org|\barchive\.ubuntu\.\w+|\bproxy\.golang\.org/g,
  ).map(({ file, found }) => `${file.path} names the package server ${found}`);

/** Paths of one developer's machine are meaningless on another. */
export const noMachineIsNamed: Rule = (files) =>
  find(
    files,
    () => true,
    /(?<![\w.-])\/(?:work\/(?:main|shared)|root\/|home\/(?!node\b|nonroot\b|etcd)\w+|Users\/\w+)/g,
  ).map(({ file, found }) => `${file.path} names ${found}, a path of one machine`);

export const disabledLintRulesSayWhy: Rule = (files) =>
  find(files, isTypeScript, /(?:\/\/|\/\*)[ \t]*(?:oxlint|eslint)-disable(?![^\n]* -- \S)[^\n]*/g).map(
    ({ file, found }) => `${file.path}: "${found}" gives no reason; add " -- why"`,
  );

const COMPARES_LANGUAGE = /[!=]== '(?:en|zh)'|'(?:en|zh)' [!=]==|\bcase '(?:en|zh)'/;
const TAKES_TWO_TEXTS = /\ben: string,\s+zh: string\b/;

/** A text is picked with `text[language]` from a pair or a table, so that a missing translation does not compile. */
export const noCodeBranchesOnLanguage: Rule = (files) =>
  files
    .filter(({ path }) => /^(?:packages|services|tools)\//.test(path) && isTypeScript(path) && !isTestFile(path))
    .flatMap(({ path, text }) => [
      ...(COMPARES_LANGUAGE.test(text) ? [`${path} compares the language; pick from { en, zh } or a table`] : []),
      ...(TAKES_TWO_TEXTS.test(text) ? [`${path} takes the languages as two parameters; take a LocalizedText`] : []),
    ]);

/**
 * Forbids regular expressions that rescan a long run of characters from each position. They are too slow for a key of a million characters.
 */
export const noPatternSearchesForItsEnd: Rule = (files) =>
  find(
    files,
    (path) => /^(?:packages|services)\//.test(path) && isTypeScript(path) && !isTestFile(path),
    /(?<=[(=] ?)\/\(?(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[\w ])[+*](?:\\.|\[[^\]\n]*\]|[^/\\[\n])*\$\//g,
  ).map(({ file, found }) => `${file.path} has ${found}, which takes quadratic time; begin it with ^ or a lookbehind`);
