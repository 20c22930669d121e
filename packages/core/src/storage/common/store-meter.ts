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

/** The outcome of an operation. A missing object does not count as a failure, because many records are optional. */
export type StoreOutcome = 'ok' | 'not-found' | 'cancelled' | 'failed';

export interface StoreMeter {
  /** Called when an operation on the store begins. */
  began?(): void;
  /** Called when a chunk of a stream, or an entry of a listing, has arrived. */
  received?(bytes: number): void;
  /** Called when an operation has finished. `bytes` is the size of the object content that was transferred. */
  operated(operation: StoreOperation, outcome: StoreOutcome, facts: { seconds: number; bytes: number }): void;
  /** Called when a single request has failed and will be retried. */
  retried(request: RequestName): void;
}

export interface OpenStoreOptions {
  /** Receives the metrics of each operation. */
  meter?: StoreMeter | undefined;
  /** Called when a request is sent to a store. The returned function is called when the request ends, with the error if there was one. */
  onRequest?: (() => ((error?: unknown) => void) | undefined) | undefined;
  /** How long an interactive command keeps retrying a store that has never responded. The time counts from the first failure. */
  firstAnswerMs?: number;
  /** Aborted when the process stops. All requests to a remote store then end with CANCELLED, including those that are waiting. */
  signal?: AbortSignal | undefined;
  clock?: Clock;
  random?: () => number;
}
