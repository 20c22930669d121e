/** The revocation of one session, or of all sessions that a user has begun so far. */
export interface Ending {
  key: string;
  atMs: number;
}

/** Sessions that were signed out. A single server keeps them in memory, because a restart ends all of its sessions anyway. */
export interface EndedSessions {
  /** Resolves when other replicas will learn of it. */
  end(ending: Ending): Promise<void>;
  /** When all sessions under this key ended. */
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
    // Deleting first keeps the map in the order of time.
    this.#endings.delete(key);
    this.#endings.set(key, atMs);
  }

  endedAtMs(key: string): number | undefined {
    return this.#endings.get(key);
  }
}
