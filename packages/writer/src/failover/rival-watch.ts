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
 * The writer records are listed in each of the first six polls, and afterwards only in every sixth poll. The first polls matter
 * most, because two daemons usually become active together only if they start together.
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
   * Returns the host of another daemon that has priority over this one, if there is any. That daemon has either held the repository's lease
   * for longer, or has caused this host to be fenced. `own` is the id in this daemon's writer record.
   */
  async find(own: string, signal?: AbortSignal): Promise<string | undefined> {
    const { writers, fenceFiles, pollPeriodMs, clock } = this.#options;
    const refusal = await fenceFiles.readRefusal();
    if (refusal !== undefined) return String(refusal.facts['host']);
    // If this machine was suspended, list the writer records again at once, because another daemon may have become active
    // meanwhile. The wall clock is used, because the monotonic clock does not advance during a suspension.
    if (clock.now() - this.#polledAtMs > 2 * pollPeriodMs) this.#polls = 0;
    this.#polledAtMs = clock.now();
    if (++this.#polls > POLLS_PER_LISTING && this.#polls % POLLS_PER_LISTING !== 0) return undefined;
    const longestActive = writers.active(await writers.list(signal));
    if (longestActive?.writer === own) return undefined;
    // This daemon does not hold the repository's lease, so list the writer records in every poll. For example, a daemon that is
    // still waiting for the previous daemon's lease has no record yet, so a standby may become active at any time.
    this.#polls = 0;
    return longestActive?.record.host;
  }
}
