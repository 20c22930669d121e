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

/** Vitest refuses this too, but only when the file is part of the run. */
export const noTestRunsAlone: Rule = (files) =>
  find(files, isTestFile, /^[ \t]*(?:it|test|describe|suite)(?:\.\w+)*\.only\b/gm).map(
    ({ file, found }) => `${file.path} holds ${found}, which silences all its other tests`,
  );

/** A test that passes only at the second attempt has failed. */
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

/** Test files of a worker share their modules: a replaced one has no effect, or stays for the next file. */
export const noModuleIsReplaced: Rule = (files) =>
  find(files, isTestFile, /^[ \t]*vi\.(?:mock|doMock)\(/gm).map(
    ({ file }) => `${file.path} replaces a module; pass what it needs as an argument`,
  );

/** Node's own can try for ever; `makeDirectories` says when. The loader of the bundle runs before that function is loaded. */
export const parentsAreMadeByCore: Rule = (files) =>
  find(
    files,
    (path) => PRODUCT.test(path) && !isTestFile(path) && !path.endsWith('/code-cache.ts'),
    /\bmkdir(?:Sync)?\([^;]*?\brecursive: true/g,
  ).map(({ file }) => `${file.path} calls mkdir with recursive; use makeDirectories`);

/** Line numbers change, names stay. */
export const proseCitesNamesNotLines: Rule = (files) =>
  find(
    files,
    isProse,
    /[\w/-]+\.(?:[cm]?[jt]sx?|go|rs|zig|sh|proto|ya?ml|json)(?::\d+\b|#L\d+|[^\n.]{0,12}\blines? \d+)/g,
  ).map(({ file, found }) => `${file.path} cites "${found}"; name the symbol, lines move`);

/** The user chooses the host: a mirror, a proxy, a vendor's copy. This includes the lockfile, which would fix it. */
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

/** Such a pattern reads a long run again from each of its letters, and the name of a key can have a million. */
export const noPatternSearchesForItsEnd: Rule = (files) =>
  find(
    files,
    (path) => /^(?:packages|services)\//.test(path) && isTypeScript(path) && !isTestFile(path),
    /(?<=[(=] ?)\/\(?(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[\w ])[+*](?:\\.|\[[^\]\n]*\]|[^/\\[\n])*\$\//g,
  ).map(({ file, found }) => `${file.path} has ${found}, which takes quadratic time; begin it with ^ or a lookbehind`);
