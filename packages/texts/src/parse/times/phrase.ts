import { notATime } from './time-error.ts';

const FILLERS = /\b(?:at|on|the|of|o'clock)\b|[\s,的]/g;

/** A text from which parsers remove what they understand. What is left at the end was not understood, and is refused. */
export class Phrase {
  #rest: string;

  constructor(text: string) {
    this.#rest = text;
  }

  /** Removes the first match, and returns its groups. */
  take(pattern: RegExp): (string | undefined)[] | undefined {
    const match = pattern.exec(this.#rest);
    if (match === null) return undefined;
    this.#rest = `${this.#rest.slice(0, match.index)} ${this.#rest.slice(match.index + match[0].length)}`;
    return match.slice(1);
  }

  /** @throws TimeError when more than filler words are left. */
  end(): void {
    if (this.#rest.replaceAll(FILLERS, '') !== '') throw notATime();
  }
}
