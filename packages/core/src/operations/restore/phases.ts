import type { RestoreOptions, RestorePhase } from './restore-options.ts';

export interface RunningPhase {
  onBytes: (bytes: number) => void;
  end: () => void;
}

interface Progress {
  phase: RestorePhase;
  bytesTotal: number;
  hasEnded: boolean;
}

/**
 * Reports the current phase of a restore to the caller, and measures each phase. Phases may overlap, but they are reported one after
 * another. Each is measured from the end of the previous phase, so their durations add up to the duration of the restore.
 */
export class Phases {
  readonly elapsedMs: Record<RestorePhase, number> = { full: 0, rows: 0, leases: 0, finish: 0, members: 0, publish: 0 };
  readonly #options: Pick<RestoreOptions, 'signal' | 'onProgress'>;
  /** The phases that are running. The first one is reported as the current phase. */
  readonly #begun: Progress[] = [];
  #currentSinceMs = 0;

  constructor(options: Pick<RestoreOptions, 'signal' | 'onProgress'>) {
    this.#options = options;
  }

  async run<Result>(
    phase: RestorePhase,
    bytesTotal: number,
    work: (onBytes: (bytes: number) => void) => Promise<Result>,
  ): Promise<Result> {
    const { onBytes, end } = this.begin(phase, bytesTotal);
    const result = await work(onBytes);
    end();
    return result;
  }

  begin(phase: RestorePhase, bytesTotal: number): RunningPhase {
    this.#options.signal?.throwIfAborted();
    const progress: Progress = { phase, bytesTotal, hasEnded: false };
    if (this.#begun.push(progress) === 1) this.#enter(progress);
    return {
      onBytes: (bytes) => {
        if (progress === this.#begun[0]) this.#options.onProgress?.(phase, bytes, bytesTotal);
      },
      end: () => {
        progress.hasEnded = true;
        this.#leaveEnded();
      },
    };
  }

  #enter({ phase, bytesTotal }: Progress): void {
    this.#currentSinceMs = performance.now();
    this.#options.onProgress?.(phase, 0, bytesTotal);
  }

  #leaveEnded(): void {
    while (this.#begun[0]?.hasEnded === true) {
      const { phase, bytesTotal } = this.#begun.shift()!;
      this.#options.onProgress?.(phase, bytesTotal, bytesTotal);
      this.elapsedMs[phase] = Math.round(performance.now() - this.#currentSinceMs);
      if (this.#begun.length > 0) this.#enter(this.#begun[0]);
    }
  }
}
