import type { StorageAnswer } from './storage-answer.ts';

/** The faults that can be injected into a request to any of the mock servers. */
export type ServerFaultEffect =
  /** The server rejects the request with an HTTP status and one of the service's error codes. */
  | { kind: 'refuse'; status: number; code: string; message?: string; retryAfterSeconds?: number }
  /** The connection is reset after this number of bytes of the request body; the operation is not done. */
  | { kind: 'cut-request'; afterBytes: number }
  /** The operation is done, but the connection is reset before the response. */
  | { kind: 'lose-answer' }
  /** The connection is reset in the middle of the response body. */
  | { kind: 'half-answer' }
  /** The response is delayed until the promise settles. */
  | { kind: 'hold'; until: Promise<unknown> }
  /** Another server responds, such as a sign-in page; the operation is not done. */
  | { kind: 'foreign-answer'; answer: StorageAnswer }
  /** The operation is done, but a header is missing from the response. */
  | { kind: 'without-header'; name: string }
  /** The response body is sent in small chunks with a pause before each. */
  | { kind: 'trickle'; chunkBytes: number; pauseMs: number };

export interface ServerFault<Request extends { operation: string }, Effect = ServerFaultEffect> {
  /** Limits the fault to one operation (`PutObject`); default: any. */
  operation?: string;
  /** Limits the fault further. The body is not available yet. */
  matches?: (request: Request) => boolean;
  /** Number of affected requests; default 1. */
  times?: number;
  /** Affects every n-th matching request; default 1. */
  every?: number;
  effect: Effect;
}

/** Faults in the order in which they were added; each request gets the first one that matches. */
export class ServerFaults<Request extends { operation: string }, Effect = ServerFaultEffect> {
  #waiting: (ServerFault<Request, Effect> & { left: number; met: number })[] = [];

  add(fault: ServerFault<Request, Effect>): void {
    this.#waiting.push({ ...fault, left: fault.times ?? 1, met: 0 });
  }

  clear(): void {
    this.#waiting = [];
  }

  /** Number of remaining faults. */
  get left(): number {
    return this.#waiting.reduce((sum, fault) => sum + fault.left, 0);
  }

  take(request: Request): Effect | undefined {
    const fitting = this.#waiting.filter(
      ({ operation, matches }) =>
        (operation === undefined || operation === request.operation) && (matches === undefined || matches(request)),
    );
    for (const candidate of fitting) candidate.met++;
    const fault = fitting.find(({ met, every = 1 }) => met % every === 0);
    if (fault === undefined) return undefined;
    fault.left--;
    if (fault.left <= 0) this.#waiting = this.#waiting.filter((other) => other !== fault);
    return fault.effect;
  }
}
