import { COMMANDS } from '../commands/command-list.ts';
import { isCommand } from '../commands/find-command.ts';
import { isTopic } from '../help/topic-list.ts';
import { topicOfFlag } from '../help/topics.ts';
import { flagsByName, flagsOf } from '../options/flag-index.ts';
import { commandForWord, formsOf } from '../options/near-misses.ts';

/**
 * Finds the help page for words that are neither a command nor a topic, such as a task, a setting or a page of the manual. Returns the
 * arguments for `help`. The whole phrase is tried first, then each word in turn, and last the parts of hyphenated words.
 */
export function findHelp(typed: readonly string[]): string[] | undefined {
  // Reduce a link to the page's name: `docs/operations/retention.md#rules` becomes `retention`.
  const words = typed.map((word) => word.toLowerCase().replaceAll(/^.*\/|\.md(?:#.*)?$/g, ''));
  return (
    [words.join('-'), ...words].flatMap(formsOf).map(pageOfWord).find(Boolean) ??
    pageOfFlag(words[0]!) ??
    words
      .flatMap((word) => word.split('-'))
      .flatMap(formsOf)
      .map(pageOfWord)
      .find(Boolean)
  );
}

function pageOfWord(word: string): string[] | undefined {
  if (isTopic(word) || isCommand(word)) return [word];
  // The suggestion is a command line without `etcd-ops`, such as `help storage` or `init --rotate-key`.
  const suggestedCall = commandForWord(word);
  // The `-h` page of `init` does not list this flag, so show the topic instead.
  if (suggestedCall?.includes('--rotate-key')) return ['rotation'];
  // A suggestion with a flag needs the command's full help, which lists all flags.
  if (suggestedCall?.includes('--')) return [...suggestedCall.split(' ', 1), '--all'];
  return suggestedCall?.replace(/^help /, '').split(' ');
}

function pageOfFlag(name: string): string[] | undefined {
  const topic = topicOfFlag(name);
  if (topic !== undefined) return [topic];
  const owner = COMMANDS.find((command) => flagsByName(flagsOf(command)).has(name));
  return owner && [owner.name, '--all'];
}
