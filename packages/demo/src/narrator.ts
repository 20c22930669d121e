import { formatDuration, type LocalizedText, ownText } from '@etcd-ops/texts';

const CLEAR_LINE = '\r\u001B[K';

/** Prints one line for each step of the demo, with its duration. On a terminal, it also shows the running step. */
export class Narrator {
  readonly #output: NodeJS.WriteStream;
  readonly #startedAtMs = performance.now();

  constructor(output: NodeJS.WriteStream) {
    this.#output = output;
  }

  get elapsedMs(): number {
    return performance.now() - this.#startedAtMs;
  }

  /** Prints a heading between steps. */
  chapter(title: LocalizedText): void {
    this.#output.write(`\n${ownText(title)}\n`);
  }

  /** Runs one step and prints it with its duration. The result of `conclude` is appended to the line. */
  async step<T>(
    title: LocalizedText,
    act: () => Promise<T>,
    conclude?: (result: T) => LocalizedText | string,
  ): Promise<T> {
    const step = { title: ownText(title), startedAtMs: performance.now() };
    if (this.#output.isTTY) this.#output.write(`${CLEAR_LINE}  … ${step.title}`);
    try {
      const result = await act();
      this.#finish(step, '✓', ownText(conclude?.(result) ?? ''));
      return result;
    } catch (error) {
      this.#finish(step, '✗', '');
      throw error;
    }
  }

  line(text: LocalizedText | string): void {
    this.#output.write(`${ownText(text)}\n`);
  }

  #finish(step: { title: string; startedAtMs: number }, mark: string, words: string): void {
    const clear = this.#output.isTTY ? CLEAR_LINE : '';
    const took = formatDuration(performance.now() - step.startedAtMs);
    this.#output.write(
      `${clear}  ${mark} ${step.title}${words === '' ? '' : `${ownText({ en: ': ', zh: '：' })}${words}`} (${took})\n`,
    );
  }
}
