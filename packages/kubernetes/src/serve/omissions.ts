import type { LocalizedText } from '@etcd-ops/core';

/**
 * Collects the objects that are left out of an API response, or cannot be converted to the requested version. The client gets one warning
 * for each cause.
 */
export class Omissions {
  #leftOut: { count: number; path: string; problem: LocalizedText } | undefined;
  #unconverted: LocalizedText | undefined;

  leaveOut({ path, problem }: { path: string; problem: LocalizedText }): void {
    (this.#leftOut ??= { count: 0, path, problem }).count++;
  }

  noteUnconverted(path: string, { stored, wanted }: { stored: string; wanted: string }): void {
    this.#unconverted ??= {
      en: `${path} is stored as ${stored}, and only the running cluster can fully convert it to ${wanted}`,
      zh: `${path} 以 ${stored} 存储，只有运行中的集群才能将其完整转换为 ${wanted}`,
    };
  }

  get warnings(): LocalizedText[] {
    const warnings = this.#unconverted === undefined ? [] : [this.#unconverted];
    if (this.#leftOut === undefined) return warnings;
    const { count, path, problem } = this.#leftOut;
    const leftOut = {
      en: `${count === 1 ? '1 object is' : `${count} objects are`} left out. ${path} ${problem.en}`,
      zh: `已略去 ${count} 个对象。${path} ${problem.zh}`,
    };
    return [leftOut, ...warnings];
  }
}
