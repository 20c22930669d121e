/** The revocation of one console session, or of all existing console sessions of a user. */
export interface Ending {
  key: string;
  atMs: number;
}

/**
 * Records which sessions were signed out. A gateway without replicas keeps this record in memory, because a restart ends all of its
 * sessions anyway.
 */
export interface EndedSessions {
  /** Revokes sessions. It resolves once the revocation is certain to reach the other replicas. */
  end(ending: Ending): Promise<void>;
  /** Returns when the sessions with this key were revoked, or undefined if they were not. */
  endedAtMs(key: string): number | undefined;
}

export class EndedInMemory implements EndedSessions {
  readonly #endings = new Map<string, number>();
  readonly #keptMs: number;

  /** `keptMs` is the maximum lifetime of a session. */
  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  async end({ key, atMs }: Ending): Promise<void> {
    for (const [old, oldMs] of this.#endings) {
      if (oldMs > atMs - this.#keptMs) break;
      this.#endings.delete(old);
    }
    // Delete the old entry first, so that the map stays in chronological order.
    this.#endings.delete(key);
    this.#endings.set(key, atMs);
  }

  endedAtMs(key: string): number | undefined {
    return this.#endings.get(key);
  }
}
