import type { Clock } from '../../base/clock.ts';

/** A single request to an object storage service. */
export type RequestName =
  | 'put'
  | 'read'
  | 'stat'
  | 'list'
  | 'delete'
  | 'startUpload'
  | 'uploadPart'
  | 'completeUpload'
  | 'abortUpload'
  | 'listUploads'
  | 'listParts'
  | 'listVersions'
  | 'extendLock'
  | 'bucketFacts';

export const STORE_OPERATIONS = [
  'put',
  'putFile',
  'putStream',
  'get',
  'stream',
  'stat',
  'list',
  'delete',
  'sweep',
] as const;
export type StoreOperation = (typeof STORE_OPERATIONS)[number];

/** A missing object is no failure of the store, because many records are optional. */
export type StoreOutcome = 'ok' | 'not-found' | 'failed';

export interface StoreMeter {
  /** An operation has begun. */
  began?(): void;
  /** A part of a stream, or a name of a listing, has arrived. */
  received?(bytes: number): void;
  /** An operation has finished. `bytes`: size of the transferred object content. */
  operated(operation: StoreOperation, outcome: StoreOutcome, facts: { seconds: number; bytes: number }): void;
  /** A single request failed and will be retried. */
  retried(request: RequestName): void;
}

export interface OpenStoreOptions {
  /** Receives the metrics of each operation. */
  meter?: StoreMeter | undefined;
  /** Called when a single request is sent to a store. What it returns is called at the end, with the error if there was one. */
  onRequest?: (() => ((error?: unknown) => void) | undefined) | undefined;
  /** For commands that a person waits for: a store that never answered is given up after this time, counted from the first failure. */
  firstAnswerMs?: number;
  /** A process that stops aborts it. All requests to a remote store then end with CANCELLED, also those that already wait. */
  signal?: AbortSignal | undefined;
  clock?: Clock;
  random?: () => number;
}
