import { randomUUID } from 'node:crypto';
import type { Notice, NotifiedEvent } from '@etcd-ops/bus';
import type { Clock } from '@etcd-ops/service-kit';
import { EVENTS_MAX, type Sender } from '../notify/sender.ts';
import type { Wording } from '../notify/wording.ts';
import { groupForChat } from './alert-groups.ts';
import { causeOf, explanationsOf, extentOf, isOfOutage } from './causes.ts';
import type { Changes, Ledger } from './ledger.ts';
import type { Finding, Observation } from './observation.ts';
import { eventOfBegin, eventOfEnd, noticeOf } from './problem-events.ts';
import { hasLasted, Sightings } from './sightings.ts';

/** Other senders leave a notice alone for this long after one has claimed it. It covers the default interval and timeout of a call. */
const CLAIM_MS = 30_000;
/** The interval of reading what other senders have recorded, which is shorter while own changes wait. */
const RELOAD_MS = { shared: 300_000, unshared: 20_000 };
/** A problem may show this long after its event. A failed task shows at once, whereas a repository waits for its reading. */
const EVENT_MEMORY_MS = { task: 60_000, repository: 600_000 };
/** An end that no receiver takes is given up after a day. */
const END_AGE_MS_MAX = 86_400_000;

export interface AnnouncerOptions {
  ledger: Ledger;
  sender: Pick<Sender, 'channels' | 'findChats' | 'isReady' | 'offer'>;
  /** The `what` of the events. */
  what: NotifiedEvent['what'];
  wording: Wording;
  clock: Clock;
}

/** Compares the problems that exist with those that were sent, and sends the difference. */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #id = randomUUID();
  readonly #sightings = new Sightings();
  /** The causes that an event of the history has reported, and that have no notice yet. */
  readonly #reported = new Map<string, { channels: readonly string[]; finding: Finding; untilMs: number }>();
  readonly #read: { term: unknown; atMs: number } = { term: undefined, atMs: -Infinity };
  #chats: readonly string[] = [];

  constructor(options: AnnouncerOptions) {
    this.#options = options;
  }

  note(observation: Observation): void {
    const { ledger, clock } = this.#options;
    const open = [...ledger.notices.values()].filter(isOpen);
    this.#sightings.note(observation, open, clock.now());
    for (const [key, { untilMs }] of this.#reported) if (clock.now() > untilMs) this.#reported.delete(key);
  }

  /** Takes an event that has reached these channels as the first message of its problem. */
  noteEvent(finding: Finding, channels: readonly string[]): void {
    const untilMs =
      this.#options.clock.now() + EVENT_MEMORY_MS['failure' in finding.problem.facts ? 'task' : 'repository'];
    if (channels.length > 0) this.#reported.set(causeOf(finding), { channels, finding, untilMs });
  }

  /** Returns whether the failure of a task only repeats a problem, which was sent or will be sent if it lasts. */
  covers(finding: Finding): boolean {
    const { notices } = this.#options.ledger;
    const isExplained = explanationsOf(finding).some((key) => notices.has(key) || this.#sightings.has(key));
    return (
      isOfOutage(finding.problem) ||
      isExplained ||
      notices.has(causeOf(finding)) ||
      this.#reported.has(causeOf(finding))
    );
  }

  /**
   * @param term Names the present time of duty. Without one, nothing is sent.
   * @param isLast The process ends, so no problem is held back.
   */
  async step(term: unknown, signal: AbortSignal, isLast = false): Promise<void> {
    const { ledger, clock, sender } = this.#options;
    const isGrouped = [...this.#sightings.present(), ...ledger.notices.values()].some(
      ({ group }) => group !== undefined,
    );
    // Without a later step, nothing may wait for its group.
    this.#chats = isGrouped && !isLast && term !== undefined ? await sender.findChats() : [];
    const isStale = clock.now() - this.#read.atMs >= RELOAD_MS[ledger.isShared ? 'shared' : 'unshared'];
    const decide = (notices: ReadonlyMap<string, Notice>): Changes =>
      term === undefined ? new Map() : this.#decide(notices, isLast);
    const mustRead = term === undefined ? isStale && !ledger.isShared : isStale || term !== this.#read.term;
    this.#read.term = term;
    if (mustRead || decide(ledger.notices).size > 0) {
      if (!(await ledger.change(decide))) return;
      this.#read.atMs = clock.now();
    }
    if (term === undefined) return;
    for (const [key, { finding }] of this.#reported) {
      if (!isNews(finding, ledger.notices.get(key))) this.#reported.delete(key);
    }
    await this.#send(signal);
  }

  #decide(notices: ReadonlyMap<string, Notice>, isLast: boolean): Changes {
    const { clock, wording } = this.#options;
    const changes: Changes = new Map();
    const pending = this.#sightings.present().filter((sighting) => isNews(sighting, notices.get(sighting.key)));
    const lasting = new Set(pending.filter(hasLasted).flatMap(({ group }) => (group?.isOneCause ? group.key : [])));
    for (const sighting of pending) {
      const { key, group } = sighting;
      const reported = this.#reported.get(key)?.channels;
      const causes = explanationsOf(sighting);
      // A cause that has lasted for one cluster has lasted for all.
      const joins = lasting.has(group?.key ?? '') && !causes.some((cause) => this.#sightings.has(cause));
      if (!(isLast || reported !== undefined || joins || hasLasted(sighting))) continue;
      // Another sender may have recorded the cause just now.
      if (reported === undefined && causes.some((cause) => isOpen(notices.get(cause)))) continue;
      changes.set(key, { ...noticeOf(sighting, wording), sentTo: [...(reported ?? [])] });
    }
    for (const [key, notice] of notices) {
      const endedMs = notice.endedAt === undefined ? this.#sightings.endedMs(key) : undefined;
      if (endedMs !== undefined) changes.set(key, { ...notice, endedAt: new Date(endedMs).toISOString(), sentTo: [] });
      else if (!changes.has(key) && clock.now() - Date.parse(notice.endedAt ?? '') > END_AGE_MS_MAX) {
        changes.set(key, undefined);
      }
    }
    const all = [...new Map([...notices, ...changes]).values()].filter((notice) => notice !== undefined);
    const isClaimed = ({ claim }: Notice): boolean => (claim?.untilMs ?? 0) > clock.now();
    const available = all.filter((notice) => !isClaimed(notice) || notice.claim?.by === this.#id);
    for (const notice of [...this.#dueMessages(available, all).values()].flat(2)) {
      if (!isClaimed(notice)) {
        changes.set(notice.key, { ...notice, claim: { by: this.#id, untilMs: clock.now() + CLAIM_MS } });
      }
    }
    return changes;
  }

  /** Returns the next call of each channel that is ready: the notices of each message, the most urgent first. */
  #dueMessages(candidates: readonly Notice[], all: readonly Notice[]): Map<string, Notice[][]> {
    const { sender, clock } = this.#options;
    const present = new Set(this.#sightings.present().map(({ key }) => key));
    const sendable = candidates
      // An open problem is sent while it shows, and an end while it does not.
      .filter((notice) => present.has(notice.key) === isOpen(notice))
      .toSorted((left, right) => urgency(right) - urgency(left));
    const due = new Map<string, Notice[][]>();
    for (const channel of sender.channels.filter((one) => sender.isReady(one))) {
      const unsent = sendable.filter(({ sentTo }) => !sentTo.includes(channel));
      const messages = this.#chats.includes(channel)
        ? groupForChat(unsent, all, { channel, nowMs: clock.now() })
        : unsent.map((notice) => [notice]);
      if (messages.length > 0) due.set(channel, messages.slice(0, EVENTS_MAX));
    }
    return due;
  }

  async #send(signal: AbortSignal): Promise<void> {
    const { ledger, sender, what, wording } = this.#options;
    const present = new Map(this.#sightings.present().map((sighting) => [sighting.key, sighting]));
    const all = [...ledger.notices.values()];
    const own = all.filter(({ claim }) => claim?.by === this.#id);
    const due = this.#dueMessages(own, all);
    if (due.size === 0) return;
    const eventOf = (notices: Notice[]): NotifiedEvent =>
      isOpen(notices[0])
        ? eventOfBegin(notices, present.get(notices[0]!.key)!, what, wording)
        : eventOfEnd(notices, what, wording);
    const taken = await sender.offer(
      new Map([...due].map(([channel, messages]) => [channel, messages.map(eventOf)])),
      signal,
    );
    const changes: Changes = new Map();
    for (const notice of own) {
      const isIn = (channel: string): boolean => due.get(channel)!.some((notices) => notices.includes(notice));
      const sentTo = [...notice.sentTo, ...taken.filter(isIn)];
      if (sentTo.length === notice.sentTo.length) continue;
      const { claim: _, ...unclaimed } = notice;
      const isOver = notice.endedAt !== undefined && sender.channels.every((channel) => sentTo.includes(channel));
      changes.set(notice.key, isOver ? undefined : { ...unclaimed, sentTo });
    }
    if (changes.size > 0) await ledger.record(changes);
  }
}

function isOpen(notice: Notice | undefined): boolean {
  return notice !== undefined && notice.endedAt === undefined;
}

function isNews({ problem }: Finding, notice: Notice | undefined): boolean {
  if (notice === undefined || notice.endedAt !== undefined) return true;
  return extentOf(problem).some((part) => !notice.extent.includes(part));
}

/** A chat shows only the first messages of a call. */
function urgency({ endedAt, severity }: Notice): number {
  return endedAt === undefined ? 1 + Number(severity === 'critical') : 0;
}
