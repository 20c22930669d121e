import { randomUUID } from 'node:crypto';
import type { LoggedAlert, NotifiedEvent } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import { EVENTS_MAX } from '../notify/channel-queue.ts';
import type { PagedEvent } from '../notify/pagerduty-events.ts';
import type { ChannelKinds, Sender } from '../notify/sender.ts';
import type { Wording } from '../notify/wording.ts';
import { groupForChat } from './alert-groups.ts';
import { alertKey, inhibitingKeys, inhibits, isOutage } from './causes.ts';
import { compareScopes, exceeds, alertScope, problemScope, type Scope } from './impact.ts';
import { assignIncidents, groupForPager, incidentsOf, withIncidentOfEvent } from './incidents.ts';
import type { Changes, NotificationLog } from './notification-log.ts';
import type { Finding, Observation } from './observation.ts';
import { firingEvent, resolvedEvent, toLoggedAlert } from './problem-events.ts';
import { isDueToFire, AlertTracker } from './alert-tracker.ts';

/**
 * How long other processes leave an alert alone after one process has recorded that it is about to send the alert (a claim). The time
 * covers the default interval between deliveries plus the timeout of one delivery.
 */
const CLAIM_MS = 30_000;
/**
 * How often the log of sent alerts is reloaded, to see what other processes have sent. The interval is shorter while this process has
 * changes that are not yet written to the shared log.
 */
const RELOAD_MS = { shared: 300_000, unshared: 20_000 };
/**
 * A notification about a task can report a problem before the health checks find it. This is how long that notification is remembered. The
 * time is longer for the problems of a repository, because repositories are read less often.
 */
const EVENT_MEMORY_MS = { task: 60_000, repository: 600_000 };
/** A resolved alert that no receiver accepts is dropped after a day. */
const RESOLVED_AGE_MS_MAX = 86_400_000;

export interface AnnouncerOptions {
  notificationLog: NotificationLog;
  sender: Pick<Sender, 'channels' | 'findKinds' | 'isReady' | 'offer'>;
  /** The event type under which alerts are sent. It is `problem`, or `failure` for receivers that may not know the type `problem`. */
  what: NotifiedEvent['what'];
  wording: Wording;
  clock: Clock;
  /** Receives the errors of calls that run in the background. */
  onError?: (error: unknown) => void;
}

/**
 * Reconciles the observed problems with the notification log. It fires new alerts, resolves old alerts, and sends notifications for both.
 *
 * The log records each alert and the channels that have received it, and is shared by all processes that send alerts. Before a process
 * sends an alert, it reserves (claims) the alert in the log. An alert's *scope* is its severity and what it affects. If the scope grows,
 * the alert is sent again.
 */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #id = randomUUID();
  readonly #tracker = new AlertTracker();
  /**
   * The problems that a notification about a task result has already reported, by alert key. An entry is kept until the notification log
   * records that delivery.
   */
  readonly #reported = new Map<string, { channels: readonly string[]; scope: Scope; untilMs: number }>();
  /** The term in which the log was last read, and the monotonic time of that read. */
  readonly #lastRead: { term: unknown; atMs: number } = { term: undefined, atMs: -Infinity };
  /** The delivery that each channel has queued or in progress. */
  readonly #deliveries = new Map<string, Promise<void>>();
  #lastLogChange: Promise<unknown> = Promise.resolve();
  #kinds: ChannelKinds = {};
  /** Set when the process is exiting. Alerts are then not delayed for grouping, because there is no later chance to send them. */
  #isExiting = false;

  constructor(options: AnnouncerOptions) {
    this.#options = options;
  }

  /** Passes an observation to the tracker, and forgets the one-time notifications that have expired. */
  note(observation: Observation): void {
    const { notificationLog, clock } = this.#options;
    const firing = [...notificationLog.alerts.values()].filter(isFiring);
    this.#tracker.followClock(clock.now() - monotonicMs(clock));
    this.#tracker.note(observation, firing, clock.now());
    for (const [key, { untilMs }] of this.#reported) if (monotonicMs(clock) > untilMs) this.#reported.delete(key);
  }

  /** Records that a one-time notification has reported this problem to these channels, so that its alert is not sent there too. */
  noteEvent(finding: Finding, channels: readonly string[]): void {
    const untilMs =
      monotonicMs(this.#options.clock) + EVENT_MEMORY_MS['failure' in finding.problem.facts ? 'task' : 'repository'];
    const [key, scope] = [alertKey(finding), problemScope(finding.problem)];
    this.#reported.set(key, { channels: union(this.#reportedTo(key, scope), channels), scope, untilMs });
  }

  /** Returns whether a task failure only repeats a problem whose alert was already sent, or will be sent if the problem persists. */
  covers(finding: Finding): boolean {
    const { alerts } = this.#options.notificationLog;
    const isExplained = inhibitingKeys(finding).some((key) => alerts.has(key) || this.#tracker.has(key));
    return (
      isOutage(finding.problem) ||
      affectsWholeStore(finding) ||
      isExplained ||
      alerts.has(alertKey(finding)) ||
      this.#reported.has(alertKey(finding))
    );
  }

  /**
   * Records the changed alerts, and starts the deliveries that are due, without waiting for them.
   * @param term Identifies the period during which this process is the one that sends notifications. If it is undefined, nothing is sent.
   * @param isLast True if the process is exiting, so that pending alerts fire at once.
   */
  async step(term: unknown, signal: AbortSignal, isLast = false): Promise<void> {
    const { notificationLog, clock, sender } = this.#options;
    const hasAlerts = this.#tracker.present().length + notificationLog.alerts.size > 0;
    if (term !== undefined && (hasAlerts || term !== this.#lastRead.term)) this.#kinds = await sender.findKinds();
    this.#isExiting = isLast;
    const isStale =
      monotonicMs(clock) - this.#lastRead.atMs >= RELOAD_MS[notificationLog.isShared ? 'shared' : 'unshared'];
    const decide = (alerts: ReadonlyMap<string, LoggedAlert>): Changes =>
      term === undefined ? new Map() : this.#decide(alerts, isLast);
    // A process that does not send reads the log only to share its own changes. A sender also reads it when its term begins.
    const mustRead =
      term === undefined ? isStale && !notificationLog.isShared : isStale || term !== this.#lastRead.term;
    this.#lastRead.term = term;
    // `decide` is first tried on the cached alerts, so that the shared log is not read when nothing would change.
    if (mustRead || decide(notificationLog.alerts).size > 0) {
      // `change` returns false if another process wrote first. The next step then decides again.
      if (!(await this.#serialize(() => notificationLog.change(decide)))) return;
      this.#lastRead.atMs = monotonicMs(clock);
    }
    if (term === undefined) return;
    // Forget a one-time notification once the log records its delivery.
    for (const [key, { scope, channels }] of this.#reported) {
      const alert = notificationLog.alerts.get(key);
      const isRecorded = !isNewOrWorse(scope, alert) && channels.every((channel) => alert!.sentTo.includes(channel));
      if (isRecorded) this.#reported.delete(key);
    }
    for (const channel of this.#claimedMessages().keys()) {
      if (this.#deliveries.has(channel)) continue;
      const delivery = this.#send(channel, signal).catch(this.#options.onError);
      this.#deliveries.set(
        channel,
        delivery.finally(() => this.#deliveries.delete(channel)),
      );
    }
  }

  /** Waits until all started deliveries have finished and are recorded. */
  async flush(): Promise<void> {
    await Promise.all(this.#deliveries.values());
  }

  /** Runs changes of the notification log one at a time, because each change reads the log and then writes it. */
  #serialize<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#lastLogChange.then(work);
    this.#lastLogChange = turn.catch(() => undefined);
    return turn;
  }

  /**
   * Returns the channels to which a one-time notification has already reported the problem. A notification that reported a less severe form
   * of the problem is ignored.
   */
  #reportedTo(key: string, scope: Scope): readonly string[] {
    const reported = this.#reported.get(key);
    return reported === undefined || compareScopes(scope, reported.scope) > 0 ? [] : reported.channels;
  }

  #sentTo(alert: LoggedAlert): string[] {
    return union(alert.sentTo, isFiring(alert) ? this.#reportedTo(alert.key, alertScope(alert)) : []);
  }

  /** Returns the changes that the log needs: newly fired alerts, updates of logged alerts, and claims. It writes nothing. */
  #decide(alerts: ReadonlyMap<string, LoggedAlert>, isLast: boolean): Changes {
    const { clock, wording } = this.#options;
    // 1. Fire the pending alerts that are due.
    const fired: LoggedAlert[] = [];
    const pending = this.#tracker.present().filter(({ key, scope }) => isNewOrWorse(scope, alerts.get(key)));
    const dueGroups = new Set(pending.filter(isDueToFire).flatMap(({ group }) => (group?.isOneCause ? group.key : [])));
    for (const active of pending) {
      const { key, group } = active;
      const reportedChannels = this.#reportedTo(key, active.scope);
      const causes = inhibitingKeys(active);
      // Several clusters may have a problem with the same cause. When the alert of one cluster fires, the other pending alerts fire too.
      const firesWithGroup = dueGroups.has(group?.key ?? '') && !causes.some((cause) => this.#tracker.has(cause));
      if (!(isLast || reportedChannels.length > 0 || firesWithGroup || isDueToFire(active))) continue;
      // Skip an alert if the alert for its cause is already firing. Another sending process may have logged that alert just now.
      const isInhibited = causes.some(
        (cause) => isFiring(alerts.get(cause)) && inhibits(alerts.get(cause)!, active.scope),
      );
      if (reportedChannels.length === 0 && isInhibited) continue;
      fired.push({ ...toLoggedAlert(active, wording), sentTo: [...reportedChannels] });
    }
    const hasPager = Object.values(this.#kinds).includes('pager');
    const changes: Changes = new Map(
      (hasPager ? assignIncidents(fired, alerts) : fired).map((alert) => [alert.key, alert]),
    );
    // 2. Update the logged alerts that have not just fired again.
    for (const [key, alert] of alerts) {
      const next = changes.has(key)
        ? alert
        : this.#updatedAlert(this.#reported.has(key) ? withIncidentOfEvent(alert) : alert);
      if (next !== alert) changes.set(key, next);
    }
    // 3. Claim the alerts that this process is going to send.
    const all = [...new Map([...alerts, ...changes]).values()].filter((alert) => alert !== undefined);
    const isClaimed = ({ claim }: LoggedAlert): boolean => (claim?.untilMs ?? 0) > clock.now();
    const available = all.filter((alert) => !isClaimed(alert) || alert.claim?.by === this.#id);
    for (const alert of [...this.#dueMessages(available, all).values()].flat(2)) {
      if (!isClaimed(alert)) {
        // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- This expiry date is stored for other senders.
        changes.set(alert.key, { ...alert, claim: { by: this.#id, untilMs: clock.now() + CLAIM_MS } });
      }
    }
    return changes;
  }

  /** Updates a logged alert. Returns the same object if nothing has changed, and undefined if the alert is dropped. */
  #updatedAlert(alert: LoggedAlert): LoggedAlert | undefined {
    if (alert.endedAt !== undefined) {
      return this.#options.clock.now() - Date.parse(alert.endedAt) > RESOLVED_AGE_MS_MAX ? undefined : alert;
    }
    const endedMs = this.#tracker.endedMs(alert.key);
    // `sentTo` is emptied, because every channel must now receive the resolution.
    if (endedMs !== undefined) return { ...alert, endedAt: new Date(endedMs).toISOString(), sentTo: [] };
    const [scope, sentTo] = [this.#tracker.reducedScope(alert), this.#sentTo(alert)];
    return scope === undefined && sentTo.length === alert.sentTo.length ? alert : { ...alert, ...scope, sentTo };
  }

  /** Returns what to send next to each channel that is ready: one list of alerts for each message, the most urgent message first. */
  #dueMessages(candidates: readonly LoggedAlert[], all: readonly LoggedAlert[]): Map<string, LoggedAlert[][]> {
    const { sender, clock } = this.#options;
    const present = new Set(this.#tracker.present().map(({ key }) => key));
    const sendable = candidates
      // A firing alert is sent only while its problem is present, and a resolved alert only while its problem is absent.
      .filter((alert) => present.has(alert.key) === isFiring(alert))
      .toSorted((left, right) => urgency(right) - urgency(left));
    const due = new Map<string, LoggedAlert[][]>();
    for (const channel of sender.channels.filter((name) => sender.isReady(name))) {
      const unsent = sendable.filter((alert) => !this.#sentTo(alert).includes(channel));
      let messages = unsent.map((alert) => [alert]);
      if (this.#kinds[channel] === 'pager') messages = groupForPager(unsent);
      if (this.#kinds[channel] === 'chat' && !this.#isExiting) {
        messages = groupForChat(unsent, all, { channel, nowMs: clock.now() });
      }
      if (messages.length > 0) due.set(channel, messages.slice(0, EVENTS_MAX));
    }
    return due;
  }

  /** Returns the messages that are due for the alerts that this process has claimed. */
  #claimedMessages(): Map<string, LoggedAlert[][]> {
    const { notificationLog, clock } = this.#options;
    const all = [...notificationLog.alerts.values()];
    const claimed = all.filter(({ claim }) => claim?.by === this.#id && claim.untilMs > clock.now());
    return this.#dueMessages(claimed, all);
  }

  /** Offers the claimed messages to a channel, and records the delivery. `compose` runs only when the channel's turn comes. */
  async #send(channel: string, signal: AbortSignal): Promise<void> {
    const { sender, what, wording, notificationLog } = this.#options;
    let messages: LoggedAlert[][] = [];
    const compose = (): NotifiedEvent[] => {
      const present = new Map(this.#tracker.present().map((active) => [active.key, active]));
      messages = this.#claimedMessages().get(channel) ?? [];
      return messages.map((alerts): PagedEvent => {
        const event = isFiring(alerts[0])
          ? firingEvent(alerts, present.get(alerts[0]!.key)!, what, wording)
          : resolvedEvent(alerts, what, wording);
        if (this.#kinds[channel] !== 'pager') return event;
        return { ...event, incidents: incidentsOf(alerts, notificationLog.alerts.values()) };
      });
    };
    if (await sender.offer(channel, compose, signal)) {
      await this.#serialize(() => this.#recordDelivery(channel, messages.flat()));
    }
  }

  async #recordDelivery(channel: string, sent: readonly LoggedAlert[]): Promise<void> {
    const { notificationLog, sender } = this.#options;
    const changes: Changes = new Map();
    for (const { key, beganAt, endedAt } of sent) {
      const alert = notificationLog.alerts.get(key);
      // Skip an alert that has changed, because its problem may have ended or grown during the delivery.
      if (alert?.beganAt !== beganAt || alert.endedAt !== endedAt) continue;
      const sentTo = union(alert.sentTo, [channel]);
      const { claim: _, ...unclaimed } = alert;
      // Once every channel has the alert, release the claim of a firing alert, and remove a resolved alert from the log.
      if (sender.channels.some((name) => !sentTo.includes(name))) changes.set(key, { ...alert, sentTo });
      else changes.set(key, endedAt === undefined ? { ...unclaimed, sentTo } : undefined);
    }
    if (changes.size > 0) await notificationLog.record(changes);
  }
}

/** Returns whether a task failed because of the store's credentials. Backups then fail too, so their alert also covers this task. */
function affectsWholeStore(finding: Finding): boolean {
  const { problem } = finding;
  return (
    problem.id === 'task-fails' &&
    problem.facts.failure.code === 'STORE_CREDENTIALS' &&
    inhibitingKeys(finding).length > 0
  );
}

function union(left: readonly string[], right: readonly string[]): string[] {
  return [...new Set([...left, ...right])];
}

function isFiring(alert: LoggedAlert | undefined): boolean {
  return alert !== undefined && alert.endedAt === undefined;
}

function isNewOrWorse(scope: Scope, alert: LoggedAlert | undefined): boolean {
  return alert === undefined || alert.endedAt !== undefined || exceeds(scope, alertScope(alert));
}

/**
 * Ranks critical alerts above warnings, and warnings above resolved alerts. The order matters because only the first few messages of a
 * notification are sent to a chat.
 */
function urgency({ endedAt, severity }: LoggedAlert): number {
  return endedAt === undefined ? 1 + Number(severity === 'critical') : 0;
}
