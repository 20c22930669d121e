import type { LocalizedText } from '../localized-text.ts';
import { shellLine } from './shell-command.ts';

/**
 * Formats suggested commands and options for the place where a text is shown: a terminal, the console, a response to a request, or a
 * Kubernetes resource.
 */
export interface Surface {
  /** Formats a command for the user to run. Pass the words that follow `etcd-ops`, without the flags that locate the cluster. */
  command: (...words: string[]) => string;
  /** Formats an option, given the name of its flag without dashes. */
  option: (name: string, value?: string | number) => string;
}

/** A user-facing text. A text that suggests a command or an option is a function, which lets the `Surface` format them. */
export type Remedy<Text extends string | LocalizedText = LocalizedText> = Text | ((say: Surface) => Text);

/**
 * Returns the `Surface` that formats suggested commands for a shell. `flagsFor` returns the flags that a command needs to connect to the
 * user's cluster.
 */
export function shellSurface(flagsFor: (words: readonly string[]) => readonly string[]): Surface {
  return {
    command: (...words) => `\`${shellLine(['etcd-ops', ...words, ...flagsFor(words)])}\``,
    option: (name, value) => (value === undefined ? `--${name}` : `--${name} ${value}`),
  };
}

/**
 * Formats suggested commands for logs, stored records and NATS messages. It adds no connection flags to the commands, because the right
 * flags depend on who reads the text.
 */
export const PLAIN_SURFACE = shellSurface(() => []);

export function renderOn<Text extends string | LocalizedText>(remedy: Remedy<Text>, say = PLAIN_SURFACE): Text {
  return typeof remedy === 'function' ? remedy(say) : remedy;
}
