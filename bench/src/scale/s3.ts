import { join } from 'node:path';
import { AskedProcess } from './asked-process.ts';

export interface S3Question {
  /** Begins or ends an outage, in which each request is answered with 503. */
  isDown?: boolean;
  /** Counts the keys with this suffix. */
  suffix?: string;
  /** Lists the keys with this prefix. */
  prefix?: string;
  /** Copies the full snapshots and records of the cluster `first` to another cluster. The reply does not include an object count. */
  copy?: { first: string; cluster: string; clusterId: string };
}

export interface S3Report {
  endpoint: string;
  /** Number of requests since the start, by operation. */
  requests: Record<string, number>;
  /** Number of refused requests, by operation and status. */
  refused: Record<string, number>;
  objects: number;
  found: number;
  keys: string[];
}

export const SCALE_BUCKET = 'scale';
export const S3_ACCOUNT = { accessKeyId: 'AKSCALE', secretAccessKey: 'a-secret-of-the-scale-run' } as const;

export type S3Process = AskedProcess<S3Question, S3Report>;

export async function startS3(): Promise<S3Process> {
  const { accessKeyId, secretAccessKey } = S3_ACCOUNT;
  const path = join(import.meta.dirname, 's3-process.ts');
  return await AskedProcess.start<S3Question, S3Report>(path, [SCALE_BUCKET, accessKeyId, secretAccessKey]);
}
