import { readFile, rename, writeFile } from 'node:fs/promises';
import { DISK_PROBLEMS } from '@etcd-ops/health';
import { noticeSchema, type LoggedAlert } from '@etcd-ops/bus';
import { z } from 'zod';

/** Stores the log of sent alerts, which all senders of an installation share. Both methods throw if the storage is unreachable. */
export interface SharedLog {
  /** Returns undefined if there is no readable record, as after the loss of a disk. */
  read(): Promise<LoggedAlert[] | undefined>;
  /** Returns false when another sender has written since the last `read`. */
  write(alerts: readonly LoggedAlert[]): Promise<boolean>;
}

/** Changes to the notification log, by alert key. The value `undefined` removes the alert. */
export type Changes = Map<string, LoggedAlert | undefined>;

const fileSchema = z.object({ notices: z.array(noticeSchema), unshared: z.array(z.string()) });

/**
 * Records which alerts were sent to which channels. The log is kept in storage that all sending processes share. That storage may itself be
 * the subject of an alert, so a change takes effect locally first, and is written to the shared storage later. Until then, the change is
 * kept in a local file, so that it survives a restart.
 */
export class NotificationLog {
  readonly #shared: SharedLog | undefined;
  readonly #file: string | undefined;
  #alerts = new Map<string, LoggedAlert>();
  /** The keys of the alerts whose changes are not yet written to the shared storage. */
  #unshared = new Set<string>();

  constructor({ shared, file }: { shared?: SharedLog | undefined; file?: string | undefined }) {
    this.#shared = shared;
    this.#file = file;
  }

  get alerts(): ReadonlyMap<string, LoggedAlert> {
    return this.#alerts;
  }

  /** Whether all local changes have been written to the shared storage. */
  get isShared(): boolean {
    return this.#unshared.size === 0;
  }

  get hasAlertOfHost(): boolean {
    return [...this.#alerts.values()].some(isHostAlert);
  }

  async load(): Promise<void> {
    if (this.#file === undefined) return;
    try {
      const { notices: alerts, unshared } = fileSchema.parse(JSON.parse(await readFile(this.#file, 'utf8')));
      this.#alerts = byKey(alerts);
      this.#unshared = new Set(unshared);
    } catch {
      // Ignore a missing or unreadable file. At worst, the alert for an open problem is sent again.
    }
  }

  /** Records completed deliveries. Unlike `change`, this takes effect even if another process has written to the log meanwhile. */
  async record(changes: Changes): Promise<void> {
    this.#alerts = withChanges(this.#alerts, changes);
    for (const key of changes.keys()) this.#unshared.add(key);
    await this.#save();
    // An empty change writes the unshared alerts to the shared storage.
    await this.change(() => new Map());
  }

  /**
   * Calls `decide` with the newest alerts, and applies the changes that it returns. Returns false, and changes nothing, if another sender
   * has written in the meantime.
   */
  async change(decide: (alerts: ReadonlyMap<string, LoggedAlert>) => Changes): Promise<boolean> {
    const jsonBefore = this.#toJson();
    let isReachable = await this.#mergeShared();
    const changes = decide(this.#alerts);
    const next = withChanges(this.#alerts, changes);
    if (isReachable && changes.size + this.#unshared.size > 0) {
      try {
        const isWritten = await this.#shared?.write([...next.values()].filter((alert) => !isHostAlert(alert)));
        // `isWritten` is undefined if there is no shared storage, which counts as success.
        if (isWritten === false) return false;
      } catch {
        isReachable = false;
      }
    }
    this.#alerts = next;
    this.#unshared = new Set(isReachable ? [] : [...this.#unshared, ...changes.keys()]);
    if (this.#toJson() !== jsonBefore) await this.#save();
    return true;
  }

  /** Loads the shared log, and keeps the local changes on top of it. Returns false if the shared storage is unreachable. */
  async #mergeShared(): Promise<boolean> {
    try {
      const sharedAlerts = await this.#shared?.read();
      const localChanges: Changes = new Map([...this.#unshared].map((key) => [key, this.#alerts.get(key)]));
      // If the shared record is missing, all local alerts must be written to it again.
      if (sharedAlerts === undefined) for (const key of this.#alerts.keys()) this.#unshared.add(key);
      else {
        const hostAlerts = [...this.#alerts.values()].filter(isHostAlert);
        this.#alerts = withChanges(byKey([...sharedAlerts, ...hostAlerts]), localChanges);
      }
      return true;
    } catch {
      return false;
    }
  }

  #toJson(): string {
    return JSON.stringify({ notices: [...this.#alerts.values()], unshared: [...this.#unshared] });
  }

  async #save(): Promise<void> {
    if (this.#file === undefined) return;
    try {
      await writeFile(`${this.#file}.new`, this.#toJson(), { mode: 0o600 });
      await rename(`${this.#file}.new`, this.#file);
    } catch {
      // The error is ignored, because the alert about a full or lost disk must still be sent.
    }
  }
}

/**
 * Returns whether an alert concerns this host's disk. Such an alert is not shared, because another host cannot see the problem and would
 * resolve the alert.
 */
function isHostAlert({ id }: LoggedAlert): boolean {
  return id in DISK_PROBLEMS;
}

function byKey(alerts: readonly LoggedAlert[]): Map<string, LoggedAlert> {
  return new Map(alerts.map((alert) => [alert.key, alert]));
}

function withChanges(alerts: ReadonlyMap<string, LoggedAlert>, changes: Changes): Map<string, LoggedAlert> {
  const next = new Map(alerts);
  for (const [key, alert] of changes) {
    if (alert === undefined) next.delete(key);
    else next.set(key, alert);
  }
  return next;
}
