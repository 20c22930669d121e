import { createHash, randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { tryParseJson } from '@etcd-ops/core';
import { z } from 'zod';
import type { EndedSessions } from './ended-sessions.ts';
import { areGranted, highestRole, type Grant, type Labels } from './grants.ts';
import type { Session } from './session.ts';

const claimsSchema = z.object({
  id: z.string(),
  way: z.enum(['password', 'oidc']),
  user: z.string(),
  /** The user's OIDC groups, limited to those that the configuration names. */
  groups: z.array(z.string()),
  beganMs: z.number(),
  seenMs: z.number(),
});
export type Claims = z.infer<typeof claimsSchema>;
export type Identity = Pick<Claims, 'way' | 'user' | 'groups'>;

export interface SignedSessionsOptions {
  /** Returns the user's current grants, or undefined if the user was removed or has changed the password since signing in. */
  grantsOf: (claims: Claims) => Promise<readonly Grant[] | undefined>;
  labelsOf: (cluster: string) => Labels | undefined;
  ended: EndedSessions;
  idleMs: number;
  lifetimeMs: number;
  now?: () => number;
}

interface LiveSession {
  session: Session;
  claims: Claims;
  grants: readonly Grant[];
  stop: AbortController;
}

/** How often each open event stream checks whether its user has signed out on another replica, or has a different role now. */
const CHECK_MS = 3_000;
const RENEWALS_PER_IDLE_TIMEOUT = 20;

/**
 * Stores sessions in signed cookies, so that any replica accepts them. The server keeps state only for live views (server-sent events),
 * which it closes when their session ends.
 */
export class SignedSessions implements Disposable {
  readonly #options: SignedSessionsOptions;
  readonly #now: () => number;
  readonly #live = new Map<string, LiveSession>();
  readonly #timer: NodeJS.Timeout;

  constructor(options: SignedSessionsOptions) {
    this.#options = options;
    this.#now = options.now ?? Date.now;
    this.#timer = setInterval(() => void this.checkLive(), CHECK_MS).unref();
  }

  /** Starts a session, and returns the content of its cookie. The caller signs the cookie. */
  begin(identity: Identity): string {
    const nowMs = this.#now();
    return encode({ ...identity, id: randomBytes(16).toString('base64url'), beganMs: nowMs, seenMs: nowMs });
  }

  /** Returns the session of a cookie whose signature was verified. `renewed` is a replacement cookie that restarts the idle timeout. */
  async find(content: string): Promise<{ session: Session; claims: Claims; renewed?: string } | undefined> {
    const claims = decode(content);
    const nowMs = this.#now();
    const { idleMs } = this.#options;
    if (claims === undefined || nowMs > claims.seenMs + idleMs) return undefined;
    const grants = await this.#currentGrants(claims);
    if (grants === undefined) {
      this.#stop(claims.id);
      return undefined;
    }
    const { session } = this.#trackSession(claims, grants);
    const isRenewed = nowMs - claims.seenMs > idleMs / RENEWALS_PER_IDLE_TIMEOUT;
    return { session, claims, ...(isRenewed ? { renewed: encode({ ...claims, seenMs: nowMs }) } : {}) };
  }

  /** Signs out one session, or with `isEverywhere`, all sessions of its user. */
  async end(claims: Claims, isEverywhere: boolean): Promise<void> {
    await this.#options.ended.end({ key: isEverywhere ? userKey(claims) : claims.id, atMs: this.#now() });
    await this.checkLive();
  }

  /** Closes the live views of sessions that have ended, or whose permissions have changed. */
  async checkLive(): Promise<void> {
    for (const { claims, grants } of this.#live.values()) {
      // While the user store cannot be read, live views keep their last known grants.
      const current = await this.#currentGrants(claims).catch(() => grants);
      if (!isDeepStrictEqual(current, grants)) this.#stop(claims.id);
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const id of this.#live.keys()) this.#stop(id);
  }

  /** Returns the current grants of a session, or undefined if the session has ended. */
  async #currentGrants(claims: Claims): Promise<readonly Grant[] | undefined> {
    const { ended, lifetimeMs, grantsOf } = this.#options;
    const { id, beganMs } = claims;
    if (this.#now() > beganMs + lifetimeMs || ended.endedAtMs(id) !== undefined) return undefined;
    // The user has signed out everywhere since this session began.
    if (beganMs <= (ended.endedAtMs(userKey(claims)) ?? -1)) return undefined;
    return await grantsOf(claims);
  }

  /** Returns the tracked session. If its grants have changed, its live views are closed, and a new session object replaces it. */
  #trackSession(claims: Claims, grants: readonly Grant[]): LiveSession {
    const known = this.#live.get(claims.id);
    if (known !== undefined && isDeepStrictEqual(known.grants, grants)) return known;
    known?.stop.abort();
    const stop = new AbortController();
    const { labelsOf, lifetimeMs, idleMs } = this.#options;
    const labels = (cluster: string | undefined): Labels | undefined =>
      cluster === undefined ? undefined : (labelsOf(cluster) ?? {});
    const session: Session = {
      user: claims.user,
      can: (right, cluster) => areGranted(grants, right, labels(cluster)),
      roleFor: (cluster) => highestRole(grants, labels(cluster)),
      ended: stop.signal,
      endsAtMs: claims.beganMs + lifetimeMs,
      idleMs,
      rolesDigest: createHash('sha256').update(JSON.stringify(grants)).digest('base64url').slice(0, 16),
    };
    const live = { session, claims, grants, stop };
    this.#live.set(claims.id, live);
    return live;
  }

  #stop(id: string): void {
    this.#live.get(id)?.stop.abort();
    this.#live.delete(id);
  }
}

/**
 * Returns the key that identifies a user in a NATS KV bucket. The key includes the sign-in method, because an OIDC user and a local user
 * may have the same name.
 */
function userKey({ way, user }: Claims): string {
  return createHash('sha256').update(`${way} ${user}`).digest('hex');
}

function encode(claims: Claims): string {
  return Buffer.from(JSON.stringify(claims)).toString('base64url');
}

function decode(content: string): Claims | undefined {
  // Validate the content, because another version of etcd-ops may have written this cookie.
  return claimsSchema.safeParse(tryParseJson(Buffer.from(content, 'base64url').toString())).data;
}
