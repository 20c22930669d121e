import type { Clock } from '@etcd-ops/core';
import type { FenceFiles } from '../fence-file/fence-files.ts';
import type { WriterPoll } from './writer-poll.ts';

interface Options {
  writers: WriterPoll;
  fenceFiles: FenceFiles;
  pollPeriodMs: number;
  clock: Clock;
}

/**
 * The writer records are listed in each of the first six polls, and afterwards only in every sixth poll. Conflicts mostly arise when
 * daemons start together.
 */
const POLLS_PER_LISTING = 6;

/** Checks whether the active daemon must stop and leave the repository to a daemon on another host. */
export class RivalWatch {
  readonly #options: Options;
  #polls = 0;
  #polledAtMs: number;

  constructor(options: Options) {
    this.#options = options;
    this.#polledAtMs = options.clock.now();
  }

  /**
   * Returns the host of another daemon that has priority over this one, if there is any. That daemon either caused this host to be fenced,
   * or has held a lease for longer. `own` is this daemon's writer ID.
   */
  async find(own: string, signal?: AbortSignal): Promise<string | undefined> {
    const { writers, fenceFiles, pollPeriodMs, clock } = this.#options;
    const refusal = await fenceFiles.readRefusal();
    if (refusal !== undefined) return String(refusal.facts['host']);
    // After a suspension of the machine, list the writers again at once, because another daemon may have taken over meanwhile. Only the
    // wall clock reveals a suspension.
    if (clock.now() - this.#polledAtMs > 2 * pollPeriodMs) this.#polls = 0;
    this.#polledAtMs = clock.now();
    if (++this.#polls > POLLS_PER_LISTING && this.#polls % POLLS_PER_LISTING !== 0) return undefined;
    const first = writers.active(await writers.list(signal));
    if (first?.writer === own) return undefined;
    // This daemon is not the active writer, so list the writers in every poll. For example, a daemon that is still waiting for its
    // predecessor has no writer record yet, and a standby may take over at any time.
    this.#polls = 0;
    return first?.record.host;
  }
}
