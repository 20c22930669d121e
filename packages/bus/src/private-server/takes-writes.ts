import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { stretched } from '@etcd-ops/core';
import { DISK_ERRORS } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { PROBE_KEY, stateSubject } from '../names.ts';

const TIMEOUT_MS = 5_000;

/**
 * Checks whether JetStream can store a message. JetStream disables itself when the disk is full (`handleOutOfSpace` in
 * server/jetstream.go).
 */
export async function takesWrites(bus: Bus): Promise<boolean> {
  try {
    await bus.js.publish(stateSubject(PROBE_KEY), '{}', { timeout: stretched(TIMEOUT_MS) });
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns a function that checks whether the server has logged a disk error since the previous call. After one failed write, nats-server
 * 2.15 drops every message to that stream until it is restarted, and reports this only in its log (`setWriteErr` in server/filestore.go,
 * `processJetStreamMsg` in server/stream.go). A test write would not detect this, because the other streams may still work.
 */
export function followDiskErrors(logFile: string): () => Promise<boolean> {
  let readTo = Infinity;
  return async () => {
    try {
      const start = readTo;
      readTo = (await stat(logFile)).size;
      // The first call skips the log lines that earlier runs of the server wrote. After a log rotation, reading resumes with the next new
      // line.
      return start < readTo && DISK_ERRORS.test(await text(createReadStream(logFile, { start, end: readTo - 1 })));
    } catch {
      return false;
    }
  };
}
