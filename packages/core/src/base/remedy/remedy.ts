import type { LocalizedText } from '../localized-text.ts';
import { shellLine } from './shell-command.ts';

/** Writes commands and options for the place where a text is read: a terminal, the console, the answer to a request, or a resource. */
export interface Surface {
  /** Quotes a command to run, given its words after `etcd-ops` and without the flags that locate the cluster. */
  command: (...words: string[]) => string;
  /** Names an option, given the name of its flag without dashes. */
  option: (name: string, value?: string | number) => string;
}

/** A text for people. One that suggests a command or an option is a function, which leaves their spelling to the surface. */
export type Remedy<Text extends string | LocalizedText = LocalizedText> = Text | ((say: Surface) => Text);

/** Returns the surface for people with a shell. `flagsFor` gives the flags with which a command reaches their cluster. */
export function shellSurface(flagsFor: (words: readonly string[]) => readonly string[]): Surface {
  return {
    command: (...words) => `\`${shellLine(['etcd-ops', ...words, ...flagsFor(words)])}\``,
    option: (name, value) => (value === undefined ? `--${name}` : `--${name} ${value}`),
  };
}

/** The surface of logs, records and messages, whose reader is not known. */
export const PLAIN_SURFACE = shellSurface(() => []);

export function renderOn<Text extends string | LocalizedText>(remedy: Remedy<Text>, say = PLAIN_SURFACE): Text {
  return typeof remedy === 'function' ? remedy(say) : remedy;
}
