import { setTimeout as delay } from 'node:timers/promises';
import { standingAlarms, type DeletionAlarm, type DeletionWatch, type FleetLine } from '@etcd-ops/bus';

/** Each look lists a folder of the store, and the operator asks for the fleet all day. */
const LOOK_EVERY_MS = 15_000;
const LOOKS_AT_ONCE = 8;
/** A slow store must not hold the list of all clusters back. The next list has its answer. */
const WAIT_MS = 500;

type Open = NonNullable<FleetLine['deletions']>;

interface Look {
  atMs: number;
  /** Pins of alarms that the store no longer has. */
  released: ReadonlySet<string>;
}

/** The alarms that still need somebody. One ends when its keys are back, after a day, or with its pin: then the deletion was meant. */
export class OpenAlarms {
  readonly #pinsOf: (cluster: string) => Promise<readonly string[]>;
  readonly #looks = new Map<string, Look>();
  readonly #looking = new Set<string>();

  /** @param pinsOf Returns the ids of the pins of a cluster. */
  constructor(pinsOf: (cluster: string) => Promise<readonly string[]>) {
    this.#pinsOf = pinsOf;
  }

  /** Returns the open alarms by cluster. While its store does not answer, an alarm stays open. */
  async of(watches: ReadonlyMap<string, DeletionWatch>, nowMs: number): Promise<Map<string, Open>> {
    const raised = new Map(
      [...watches]
        .map(([cluster, watch]) => [cluster, notUndone(watch, nowMs)] as const)
        .filter(([, alarms]) => alarms.length > 0),
    );
    for (const cluster of this.#looks.keys()) if (!raised.has(cluster)) this.#looks.delete(cluster);
    const lookedMs = (cluster: string): number => this.#looks.get(cluster)?.atMs ?? 0;
    const looks = [...raised]
      .filter(([cluster]) => !this.#looking.has(cluster) && nowMs - lookedMs(cluster) >= LOOK_EVERY_MS)
      .filter(([cluster, alarms]) => this.#unreleased(cluster, alarms).some(({ pin }) => pin !== undefined))
      .toSorted(([left], [right]) => lookedMs(left) - lookedMs(right))
      .slice(0, LOOKS_AT_ONCE - this.#looking.size)
      .map(async ([cluster, alarms]) => await this.#look(cluster, alarms, nowMs));
    if (looks.length > 0) await Promise.race([Promise.all(looks), delay(WAIT_MS, undefined, { ref: false })]);
    return new Map(
      [...raised].flatMap(([cluster, alarms]) => {
        const open = this.#unreleased(cluster, alarms);
        return open.length === 0 ? [] : [[cluster, { open: open.length, newest: summaryOf(open[0]!) }] as const];
      }),
    );
  }

  /** The pins of the cluster have changed, so the next list reads them again. */
  forget(cluster: string): void {
    const look = this.#looks.get(cluster);
    if (look !== undefined) look.atMs = 0;
  }

  #unreleased(cluster: string, alarms: readonly DeletionAlarm[]): DeletionAlarm[] {
    const released = this.#looks.get(cluster)?.released;
    return alarms.filter(({ pin }) => pin === undefined || released?.has(pin) !== true);
  }

  /** A pin is stored before its alarm, so the store has every pin of these alarms that nobody released. */
  async #look(cluster: string, alarms: readonly DeletionAlarm[], nowMs: number): Promise<void> {
    const look: Look = { atMs: nowMs, released: this.#looks.get(cluster)?.released ?? new Set() };
    this.#looks.set(cluster, look);
    this.#looking.add(cluster);
    const pins = await this.#pinsOf(cluster).catch(() => undefined);
    this.#looking.delete(cluster);
    if (pins === undefined) return;
    look.released = new Set(alarms.flatMap(({ pin }) => (pin === undefined || pins.includes(pin) ? [] : [pin])));
  }
}

/** Newest first. A restore begins another timeline, which ends the alarms of the one before. */
function notUndone(watch: DeletionWatch, nowMs: number): DeletionAlarm[] {
  return (standingAlarms(watch, nowMs)?.alarms ?? []).filter(
    ({ backAt, timeline, pinnedUntil }) =>
      backAt === undefined &&
      timeline === watch.timeline &&
      (pinnedUntil === undefined || Date.parse(pinnedUntil) > nowMs),
  );
}

function summaryOf(alarm: DeletionAlarm): Open['newest'] {
  const { id, at, what, name, keys, keysBefore, timeline, revision, isSum = false } = alarm;
  return {
    ...(isSum ? {} : { id }),
    at,
    what,
    name,
    keys,
    ...(keysBefore === undefined ? {} : { keysBefore }),
    timeline,
    revision,
  };
}
