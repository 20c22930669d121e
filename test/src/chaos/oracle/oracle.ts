/**
 * The test oracle that the drills share. Whenever `status` says that all is well, or a heartbeat is sent, the oracle checks that claim. A
 * new machine with only the bucket and the recovery key must be able to restore the data that etcd had a given time earlier.
 *
 * The oracle uses no etcd-ops code. The expected data comes from etcd (etcd-states.ts). The restore uses the commands in the manual, on a
 * copy of the bucket from the time of the claim (new-machine.ts). Keys are compared with their values, revisions, versions and leases.
 */
import type { Keys, S3Bucket, Webhook } from '../../fixture/index.ts';
import { EtcdStates } from './etcd-states.ts';
import { copyObjects, restoreOnNewMachine, type Remains } from './new-machine.ts';

/** The manual promises a state that is no older than this and three periods of deltas. */
export const STATED_LAG_MS = 240_000;
/** A heartbeat may be based on a listing of the store that is this old. */
const LISTING_AGE_MS_MAX = 20_000;
/** The tolerance for the times in `status`. It reports when a revision was seen, which can be late on a busy machine. */
const OBSERVATION_LAG_MS = 10_000;

export interface OracleOptions {
  /** The etcd that must be backed up. */
  keys: Keys;
  s3: Pick<S3Bucket, 'bucket'>;
  /** Each call of its path `/heartbeat` is a claim. */
  webhook: Webhook;
  deltaPeriodMs: number;
  /** Returns the key that is in the safe now. */
  recoveryKey?: () => string;
  /** The cluster name. It is needed if the bucket has several clusters. */
  cluster?: string;
  /** A program that runs the commands of the new machine. */
  through?: readonly string[] | undefined;
}

export interface Verdict {
  claims: number;
  /** One sentence for each claim that was false. */
  findings: string[];
  /** The age of the oldest restored state, at the time of its claim. */
  lagMsMax: number;
}

interface Claim extends Remains {
  source: 'status' | 'heartbeat';
  atMs: number;
  /** Every change before this time must be restored. */
  untilMs: number;
}

export class Oracle implements AsyncDisposable {
  readonly #options: OracleOptions;
  readonly #states: EtcdStates;
  readonly #verdict: Verdict = { claims: 0, findings: [], lagMsMax: 0 };
  #clockAheadMs = 0;
  #checks = Promise.resolve();
  #lastRestore: { remains: Remains; state: ReturnType<typeof restoreOnNewMachine> } | undefined;
  #deletedMs = -Infinity;

  private constructor(options: OracleOptions, states: EtcdStates) {
    this.#options = options;
    this.#states = states;
    options.webhook.listeners.add(this.#onCall);
  }

  static async start(options: OracleOptions): Promise<Oracle> {
    return new Oracle(options, await EtcdStates.follow(options.keys));
  }

  /** Records a deletion in the bucket, so that heartbeats that may be based on an earlier listing are not checked. */
  noteDeletion(): void {
    this.#deletedMs = Date.now();
  }

  /** Takes the English output of a `status` for this cluster that has just ended. Returns whether it calls the backups healthy. */
  noteStatus(output: string): boolean {
    if (!/^\S+: (?:all is well|the backups are healthy)/m.test(output)) return false;
    const until = /restorable +until (\S+ \S+Z)/.exec(output)?.[1];
    this.#noteClaim('status', until === undefined ? 0 : Date.parse(until) - this.#clockAheadMs - OBSERVATION_LAG_MS);
    return true;
  }

  /** Records that the times that `status` shows may from now on be ahead by this much. */
  noteClock(aheadMs: number): void {
    this.#clockAheadMs = Math.max(this.#clockAheadMs, aheadMs);
  }

  /** Waits for the restores of all claims so far. */
  async verdict(): Promise<Verdict> {
    await this.#checks;
    return structuredClone(this.#verdict);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#options.webhook.listeners.delete(this.#onCall);
    await this.#checks;
    this.#states[Symbol.dispose]();
  }

  readonly #onCall = (path: string): void => {
    // `init` and `notify test` try the address right after their test message, also before the first backup.
    if (this.#options.webhook.calls.at(-2)?.body.includes('"what":"test"') === true) return;
    if (path === '/heartbeat' && Date.now() - this.#deletedMs > LISTING_AGE_MS_MAX) this.#noteClaim('heartbeat');
  };

  #noteClaim(source: Claim['source'], printedMs = 0): void {
    const { s3, recoveryKey, cluster, deltaPeriodMs } = this.#options;
    const atMs = Date.now();
    const untilMs = Math.max(printedMs, atMs - STATED_LAG_MS - 3 * deltaPeriodMs);
    const claim = { source, atMs, untilMs, objects: copyObjects(s3), recoveryKey: recoveryKey?.(), cluster };
    this.#checks = this.#checks.then(async () => {
      const fault = await this.#refute(claim).catch(
        (error: unknown) => `the restore fails: ${String(error).replaceAll(/\s+/g, ' ')}`,
      );
      this.#verdict.claims++;
      if (fault === undefined) return;
      this.#verdict.findings.push(`the ${source} of ${new Date(atMs).toISOString()} was false: ${fault}`);
    });
  }

  async #refute(claim: Claim): Promise<string | undefined> {
    if (this.#lastRestore === undefined || !isSame(this.#lastRestore.remains, claim)) {
      this.#lastRestore = { remains: claim, state: restoreOnNewMachine(claim, this.#options.through) };
    }
    const state = await this.#lastRestore.state;
    if (this.#states.currentUntilMs(state) === undefined) {
      await this.#states.catchUp(claim.atMs);
    }
    const currentUntilMs = this.#states.currentUntilMs(state);
    const newest = state.toSorted((left, right) => left.modRevision - right.modRevision).at(-1);
    const restored = `${state.length} keys, the newest ${newest?.key} of revision ${newest?.modRevision}`;
    if (currentUntilMs === undefined) return `etcd never had the restored state (${restored})`;
    const lagMs = claim.atMs - currentUntilMs;
    this.#verdict.lagMsMax = Math.max(this.#verdict.lagMsMax, lagMs);
    return currentUntilMs >= claim.untilMs
      ? undefined
      : `the restored state is ${Math.round(lagMs / 1_000)} s old (${restored})`;
  }
}

/** Returns true if only the daemons' own records have changed, as in an idle cluster. Another restore is then unnecessary. */
function isSame(left: Remains, right: Remains): boolean {
  return (
    left.recoveryKey === right.recoveryKey &&
    left.objects.size === right.objects.size &&
    [...left.objects].every(([key, object]) =>
      key.includes('/writer/') ? right.objects.has(key) : right.objects.get(key) === object,
    )
  );
}

export function describeVerdict({ claims, findings, lagMsMax }: Verdict): string {
  return `${claims - findings.length} of ${claims} claims held, with states up to ${Math.round(lagMsMax / 1_000)} s old`;
}
