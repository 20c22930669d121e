import { languageOf } from '@etcd-ops/texts';
import { COMMANDS } from '../commands/command-list.ts';
import { isCommand, findCommand } from '../commands/find-command.ts';
import { renderAllCommands, renderFirstPage } from '../help/program-pages.ts';
import { type HelpOptions, renderFullHelp } from '../help/render-help.ts';
import { renderShortHelp } from '../help/short-help.ts';
import { isTopic, TOPIC_NAMES } from '../help/topic-list.ts';
import { version } from '../version.ts';

const WIDTH_MIN = 50;
const WIDTH_MAX = 120;

/** Returns the language and the width of help pages. The width is that of the terminal, limited to a readable range. */
export function helpOptions(
  environment: Readonly<Record<string, string | undefined>>,
  columns: number | undefined,
): HelpOptions {
  // A terminal that was never given a size reports 0 columns.
  return { language: languageOf(environment), width: Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, columns || 100)) };
}

/**
 * Returns the page for the words after `etcd-ops help`: a topic, or a command and perhaps its action.
 * @throws UsageError that names the nearest command or topic.
 */
export async function helpPage(words: readonly string[], options: HelpOptions): Promise<string> {
  const isAllAsked = words.includes('--help-all') || words.includes('--all');
  // Split at commas, because users may paste the whole last line of a help page, such as `etcd-ops help storage, etcd, time`.
  const names = words.filter((word) => !word.startsWith('-')).flatMap((word) => word.split(/[,、]/));
  const [name = isAllAsked ? 'all' : 'help', action] = names;
  if (name === 'help') return renderFirstPage(COMMANDS, version(), options);
  if (name === 'all' || name === 'commands' || name === 'topics') return renderAllCommands(COMMANDS, options);
  if (isTopic(name)) return (await import('../help/topics.ts')).renderTopic(name, options);
  if (!isCommand(name)) {
    const meant = (await import('./find-help.ts')).findHelp(names);
    if (meant !== undefined) return await helpPage(isAllAsked ? [...meant, '--all'] : meant, options);
  }
  const command = await findCommand(name, ['all', ...TOPIC_NAMES]);
  return isAllAsked ? renderFullHelp(command, options) : renderShortHelp(command, action, options);
}
