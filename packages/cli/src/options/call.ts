import type { GivenValue } from './read-arguments.ts';

/** A command line as the parser has read it. */
export interface Call {
  readonly command: string;
  readonly argument: string | undefined;
  readonly given: readonly GivenValue[];
  readonly options: Readonly<Record<string, unknown>>;
  /** The options that a flag, a variable or the file sets. */
  readonly used?: ReadonlyMap<string, unknown>;
  readonly configPath?: string | undefined;
}

let current: Call = { command: '', argument: undefined, given: [], options: {} };

/** Returns the call that this process runs. The commands that it suggests repeat some of its flags. */
export function currentCall(): Call {
  return current;
}

export function setCurrentCall(call: Call): void {
  current = call;
}
