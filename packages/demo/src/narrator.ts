import { formatDuration, type LocalizedText, ownText } from '@etcd-ops/texts';

/** Prints the steps of the demo: one line per step, with its duration; on a terminal the running step shows its progress. */
export class Narrator {
  readonly #output: NodeJS.WriteStream;
  readonly #startedAtMs = performance.now();
  #step: { title: string; startedAtMs: number } | undefined;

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

  /** Runs one step and prints it with its duration; the result of `conclude` ends the line. */
  async step<T>(
    title: LocalizedText,
    act: (progress: (words: string) => void) => Promise<T>,
    conclude?: (result: T) => LocalizedText | string,
  ): Promise<T> {
    this.#step = { title: ownText(title), startedAtMs: performance.now() };
    this.#draft('');
    try {
      const result = await act((words) => this.#draft(words));
      this.#finish('✓', ownText(conclude?.(result) ?? ''));
      return result;
    } catch (error) {
      this.#finish('✗', '');
      throw error;
    }
  }

  line(text: LocalizedText | string): void {
    this.#output.write(`${ownText(text)}\n`);
  }

  /** Redraws the running step on a terminal; elsewhere only its end is printed. */
  #draft(words: string): void {
    if (!this.#output.isTTY || this.#step === undefined) return;
    this.#output.write(`\r\u001B[K  … ${this.#step.title}${words === '' ? '' : `  ${words}`}`);
  }

  #finish(mark: string, words: string): void {
    const step = this.#step!;
    this.#step = undefined;
    const clear = this.#output.isTTY ? '\r\u001B[K' : '';
    const took = formatDuration(performance.now() - step.startedAtMs);
    this.#output.write(
      `${clear}  ${mark} ${step.title}${words === '' ? '' : `${ownText({ en: ': ', zh: '：' })}${words}`} (${took})\n`,
    );
  }
}
