import { posix } from 'node:path';
import { importsOf } from './imports.ts';
import { isTestFile, isTypeScript, type RepositoryFile } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

const CLI = 'packages/cli/src/';
const COMMAND_LIST = `${CLI}commands/command-list.ts`;
/** Matches the name of a command that is compared with a literal, switched on, or looked up in a table. */
const BRANCH_ON_NAME =
  /\bcommand(?:\.name)? [!=]== '|(?:switch \(|\[|\.(?:has|includes|test)\()(?:\w+\.)?command\.name[\])]/;

export function definesCommand({ path, text }: RepositoryFile): boolean {
  return path.startsWith(CLI) && !isTestFile(path) && /\bdefineCommand\(\{/.test(text);
}

/**
 * Only the command list may import a command's definition, and no code may branch on a command's name. Commands declare their needs
 * instead.
 */
export const onlyTheListKnowsCommands: Rule = (files) => {
  const definitions = new Set(files.filter(definesCommand).map(({ path }) => path));
  return files
    .filter(({ path }) => path.startsWith(CLI) && isTypeScript(path) && !isTestFile(path) && path !== COMMAND_LIST)
    .flatMap(({ path, text }) => {
      const imported = importsOf(text)
        .map((name) => posix.join(posix.dirname(path), name))
        .filter((target) => definitions.has(target))
        .map((target) => `${path} imports ${target}; only ${COMMAND_LIST} imports a definition`);
      if (!BRANCH_ON_NAME.test(text)) return imported;
      return [...imported, `${path} branches on the name of a command; declare the need in the command's definition`];
    });
};
