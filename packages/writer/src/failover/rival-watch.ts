import type { Clock } from '@etcd-ops/core';
import type { FenceFiles } from '../fence-file/fence-files.ts';
import type { WriterPoll } from './writer-poll.ts';

interface Options {
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  pollPeriodMs: number;
  clock: Clock;
}

/** After this many polls, the writers are listed only in every sixth poll, because conflicts mostly arise when daemons start together. */
const POLLS_PER_LISTING = 6;

/** Checks, on behalf of the active daemon, whether it must stop and leave the repository to another host. */
export class RivalWatch {
  readonly #options: Options;
  #polls = 0;
  #polledAtMs: number;

  constructor(options: Options) {
    this.#options = options;
    this.#polledAtMs = options.clock.now();
  }

  /** Returns the host because of which this host is fenced, or which has held a lease for longer than the writer `own`. */
  async find(own: string, signal?: AbortSignal): Promise<string | undefined> {
    const { writers, fenceFiles, pollPeriodMs, clock } = this.#options;
    const refusal = await fenceFiles.readRefusal();
    if (refusal !== undefined) return String(refusal.facts['host']);
    // Only wall time shows that the machine was suspended, and another daemon may have taken over meanwhile.
    if (clock.now() - this.#polledAtMs > 2 * pollPeriodMs) this.#polls = 0;
    this.#polledAtMs = clock.now();
    if (++this.#polls > POLLS_PER_LISTING && this.#polls % POLLS_PER_LISTING !== 0) return undefined;
    const first = writers.active(await writers.list(signal));
    if (first?.writer === own) return undefined;
    // A daemon that still waits for its predecessor has no record, so a standby may take over at any time.
    this.#polls = 0;
    return first?.record.host;
  }
}
