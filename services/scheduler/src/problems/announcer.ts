import { randomUUID } from 'node:crypto';
import type { Notice, NotifiedEvent } from '@etcd-ops/bus';
import type { Clock } from '@etcd-ops/service-kit';
import { EVENTS_MAX } from '../notify/channel-queue.ts';
import type { Sender } from '../notify/sender.ts';
import type { Wording } from '../notify/wording.ts';
import { groupForChat } from './alert-groups.ts';
import { causeOf, explanationsOf, isOfOutage } from './causes.ts';
import { exceeds, noticeScope, problemScope, type Scope } from './impact.ts';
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
  /** Gets the fault of a call that no step waits for. */
  onError?: (error: unknown) => void;
}

/** Compares the problems that exist with those that were sent, and sends the difference. */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #id = randomUUID();
  readonly #sightings = new Sightings();
  /** The causes that an event of the history has reported, until their notice records that. */
  readonly #reported = new Map<string, { channels: readonly string[]; scope: Scope; untilMs: number }>();
  readonly #read: { term: unknown; atMs: number } = { term: undefined, atMs: -Infinity };
  /** The call that each channel has queued or in flight. */
  readonly #calls = new Map<string, Promise<void>>();
  #ledgerTail: Promise<unknown> = Promise.resolve();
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
    const [key, scope] = [causeOf(finding), problemScope(finding.problem)];
    this.#reported.set(key, { channels: union(this.#reportedTo(key, scope), channels), scope, untilMs });
  }

  /** Returns whether the failure of a task only repeats a problem, which was sent or will be sent if it lasts. */
  covers(finding: Finding): boolean {
    const { notices } = this.#options.ledger;
    const isExplained = explanationsOf(finding).some((key) => notices.has(key) || this.#sightings.has(key));
    return (
      isOfOutage(finding.problem) ||
      isOfWholeStore(finding) ||
      isExplained ||
      notices.has(causeOf(finding)) ||
      this.#reported.has(causeOf(finding))
    );
  }

  /**
   * Records what has changed, and begins the calls that are due. It waits for no receiver.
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
      if (!(await this.#inTurn(() => ledger.change(decide)))) return;
      this.#read.atMs = clock.now();
    }
    if (term === undefined) return;
    for (const [key, { scope, channels }] of this.#reported) {
      const notice = ledger.notices.get(key);
      const isRecorded = !isNews(scope, notice) && channels.every((channel) => notice!.sentTo.includes(channel));
      if (isRecorded) this.#reported.delete(key);
    }
    for (const channel of this.#claimedMessages().keys()) {
      if (this.#calls.has(channel)) continue;
      const call = this.#send(channel, signal).catch(this.#options.onError);
      this.#calls.set(
        channel,
        call.finally(() => this.#calls.delete(channel)),
      );
    }
  }

  /** Waits until the calls that have begun are over and recorded. */
  async flush(): Promise<void> {
    await Promise.all(this.#calls.values());
  }

  /** Each change of the ledger reads and then writes it, so two must not overlap. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#ledgerTail.then(work);
    this.#ledgerTail = turn.catch(() => undefined);
    return turn;
  }

  /** Returns the channels that an event has told of a problem. The event of a smaller one does not count. */
  #reportedTo(key: string, scope: Scope): readonly string[] {
    const reported = this.#reported.get(key);
    return reported === undefined || scope.impact > reported.scope.impact ? [] : reported.channels;
  }

  #sentTo(notice: Notice): string[] {
    return union(notice.sentTo, isOpen(notice) ? this.#reportedTo(notice.key, noticeScope(notice)) : []);
  }

  #decide(notices: ReadonlyMap<string, Notice>, isLast: boolean): Changes {
    const { clock, wording } = this.#options;
    const changes: Changes = new Map();
    const pending = this.#sightings.present().filter(({ key, scope }) => isNews(scope, notices.get(key)));
    const lasting = new Set(pending.filter(hasLasted).flatMap(({ group }) => (group?.isOneCause ? group.key : [])));
    for (const sighting of pending) {
      const { key, group } = sighting;
      const reported = this.#reportedTo(key, sighting.scope);
      const causes = explanationsOf(sighting);
      // A cause that has lasted for one cluster has lasted for all.
      const joins = lasting.has(group?.key ?? '') && !causes.some((cause) => this.#sightings.has(cause));
      if (!(isLast || reported.length > 0 || joins || hasLasted(sighting))) continue;
      // Another sender may have recorded the cause just now.
      if (reported.length === 0 && causes.some((cause) => isOpen(notices.get(cause)))) continue;
      changes.set(key, { ...noticeOf(sighting, wording), sentTo: [...reported] });
    }
    for (const [key, notice] of notices) {
      const next = changes.has(key) ? notice : this.#update(notice);
      if (next !== notice) changes.set(key, next);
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

  /** Returns the same object if nothing has changed, and undefined for a notice that is given up. */
  #update(notice: Notice): Notice | undefined {
    if (notice.endedAt !== undefined) {
      return this.#options.clock.now() - Date.parse(notice.endedAt) > END_AGE_MS_MAX ? undefined : notice;
    }
    const endedMs = this.#sightings.endedMs(notice.key);
    if (endedMs !== undefined) return { ...notice, endedAt: new Date(endedMs).toISOString(), sentTo: [] };
    const [scope, sentTo] = [this.#sightings.reducedScope(notice), this.#sentTo(notice)];
    return scope === undefined && sentTo.length === notice.sentTo.length ? notice : { ...notice, ...scope, sentTo };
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
      const unsent = sendable.filter((notice) => !this.#sentTo(notice).includes(channel));
      const messages = this.#chats.includes(channel)
        ? groupForChat(unsent, all, { channel, nowMs: clock.now() })
        : unsent.map((notice) => [notice]);
      if (messages.length > 0) due.set(channel, messages.slice(0, EVENTS_MAX));
    }
    return due;
  }

  #claimedMessages(): Map<string, Notice[][]> {
    const { ledger, clock } = this.#options;
    const all = [...ledger.notices.values()];
    const own = all.filter(({ claim }) => claim?.by === this.#id && claim.untilMs > clock.now());
    return this.#dueMessages(own, all);
  }

  async #send(channel: string, signal: AbortSignal): Promise<void> {
    const { sender, what, wording } = this.#options;
    let messages: Notice[][] = [];
    const compose = (): NotifiedEvent[] => {
      const present = new Map(this.#sightings.present().map((sighting) => [sighting.key, sighting]));
      messages = this.#claimedMessages().get(channel) ?? [];
      return messages.map((notices) =>
        isOpen(notices[0])
          ? eventOfBegin(notices, present.get(notices[0]!.key)!, what, wording)
          : eventOfEnd(notices, what, wording),
      );
    };
    if (await sender.offer(channel, compose, signal)) await this.#inTurn(() => this.#record(channel, messages.flat()));
  }

  async #record(channel: string, sent: readonly Notice[]): Promise<void> {
    const { ledger, sender } = this.#options;
    const changes: Changes = new Map();
    for (const { key, beganAt, endedAt } of sent) {
      const notice = ledger.notices.get(key);
      // The problem may have ended or grown during the call.
      if (notice?.beganAt !== beganAt || notice.endedAt !== endedAt) continue;
      const sentTo = union(notice.sentTo, [channel]);
      const { claim: _, ...unclaimed } = notice;
      if (sender.channels.some((one) => !sentTo.includes(one))) changes.set(key, { ...notice, sentTo });
      else changes.set(key, endedAt === undefined ? { ...unclaimed, sentTo } : undefined);
    }
    if (changes.size > 0) await ledger.record(changes);
  }
}

/** Backups fail for the same reason, which is one alert whichever task meets it first. A denied right may concern only one task. */
function isOfWholeStore(finding: Finding): boolean {
  const { problem } = finding;
  return (
    problem.id === 'task-fails' &&
    problem.facts.failure.code === 'STORE_CREDENTIALS' &&
    explanationsOf(finding).length > 0
  );
}

function union(left: readonly string[], right: readonly string[]): string[] {
  return [...new Set([...left, ...right])];
}

function isOpen(notice: Notice | undefined): boolean {
  return notice !== undefined && notice.endedAt === undefined;
}

function isNews(scope: Scope, notice: Notice | undefined): boolean {
  return notice === undefined || notice.endedAt !== undefined || exceeds(scope, noticeScope(notice));
}

/** A chat shows only the first messages of a call. */
function urgency({ endedAt, severity }: Notice): number {
  return endedAt === undefined ? 1 + Number(severity === 'critical') : 0;
}
