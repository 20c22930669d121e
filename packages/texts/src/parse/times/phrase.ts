import { notATime } from './time-error.ts';

const FILLERS = /\b(?:at|on|the|of|o'clock)\b|[\s,的]/g;

/** A typed time, such as `yesterday at 14:00`, from which each parser removes the part that it understands. Any remainder is refused. */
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
