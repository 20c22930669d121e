import type { Revision } from '@etcd-ops/core';

/** The capture counts as current for this long after it was last seen to be so. */
const CURRENT_MS = 2_500;
/** After this time without such a sign, the watcher asks etcd for its revision, to end the doubt or the pause promptly. */
const ASK_AFTER_MS = 1_500;
/** At this limit, the newest sighting is replaced. That can only make a pause look longer. */
const SIGHTINGS_MAX = 128;

/** etcd had no revision above `revision` at the time `atMs`. */
interface Sighting {
  revision: Revision;
  atMs: number;
}

/**
 * Finds out when a revision was written at the earliest. If it is received much later, the capture was paused, whatever the cause. The
 * evidence is etcd's answers to the watcher's polls, each dated by its request.
 *
 * A large fleet polls too rarely for that alone. So between two polls, an open watch is taken to be current as long as this process runs,
 * the watch has delivered every known revision, and the last poll was answered. If one of these fails, only the polls count.
 *
 * All times are by the wall clock, because they are compared with the time of a restore, and because it goes on while a machine is
 * suspended.
 */
export class PauseDetector {
  #sightings: Sighting[] = [];
  /** The last check at which nothing spoke against the watch being current. */
  #presumed: Sighting | undefined;
  #highestRevision = 0;
  #asked = 0;
  #answered = 0;

  /** Call this before a request for etcd's revision, and pass the answer to the returned function. */
  asking(nowMs: number): (revision: Revision) => void {
    const request = ++this.#asked;
    return (revision) => {
      this.#answered = Math.max(this.#answered, request);
      // A member that lags behind must not hide revisions that are known to exist.
      this.#highestRevision = Math.max(this.#highestRevision, revision);
      this.note({ revision: this.#highestRevision, atMs: nowMs });
    };
  }

  note(sighting: Sighting): void {
    const { revision, atMs } = sighting;
    const useful = this.#sightings.filter((one) => one.revision < revision || one.atMs > atMs);
    this.#sightings = [...useful.slice(0, SIGHTINGS_MAX - 1), sighting];
  }

  /** Starts from the revision of a linearizable read. Higher revisions were those of another cluster or history. */
  connected(head: Sighting): void {
    this.#sightings = this.#sightings.filter(({ revision }) => revision <= head.revision);
    this.#presumed = undefined;
    this.#highestRevision = head.revision;
    this.note(head);
  }

  /**
   * Call this every second while a watch is open. Returns true if etcd should be asked for its revision now.
   * @param watch `received` is its last complete revision. `isHeldUp` is true if it is known to have more to deliver, or is not being read.
   */
  check({ received, isHeldUp }: { received: Revision; isHeldUp: boolean }, nowMs: number): boolean {
    const currentMs = Math.max(this.currentBefore(received + 1, nowMs), this.#presumedBefore(received + 1, nowMs));
    const isInDoubt = isHeldUp || this.#highestRevision > received || this.#asked > this.#answered;
    this.#highestRevision = Math.max(this.#highestRevision, received);
    if (isInDoubt || nowMs - currentMs > CURRENT_MS) return nowMs - currentMs > ASK_AFTER_MS;
    this.#presumed = { revision: received, atMs: nowMs };
    return false;
  }

  /** Returns `currentBefore` for a revision that the watch is delivering now. */
  receiving(revision: Revision, nowMs: number): number {
    const presumedMs = this.#presumedBefore(revision, nowMs);
    if (presumedMs > 0) this.note({ revision: revision - 1, atMs: presumedMs });
    return this.currentBefore(revision, nowMs);
  }

  /** Returns the last time at which etcd is known not to have had this revision, or 0. Times ahead of the clock prove nothing. */
  currentBefore(revision: Revision, nowMs: number): number {
    let latestMs = 0;
    for (const one of this.#sightings) {
      if (one.revision < revision && one.atMs <= nowMs) latestMs = Math.max(latestMs, one.atMs);
    }
    return latestMs;
  }

  /** Forgets what only concerns the revisions that NATS has acknowledged. */
  published(revision: Revision, nowMs: number): void {
    const currentMs = this.currentBefore(revision + 1, nowMs);
    this.#sightings = this.#sightings.filter((one) => one.revision > revision || one.atMs === currentMs);
  }

  #presumedBefore(revision: Revision, nowMs: number): number {
    const presumed = this.#presumed;
    if (presumed === undefined || presumed.revision >= revision) return 0;
    return presumed.atMs <= nowMs && nowMs - presumed.atMs <= CURRENT_MS ? presumed.atMs : 0;
  }
}
