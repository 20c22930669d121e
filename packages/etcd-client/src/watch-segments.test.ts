import { useRealTimeouts } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { EtcdConnection } from './grpc/connection.ts';
import type { CallStatus } from './grpc/etcd-failure.ts';
import type { MessageCallOptions } from './grpc/message-call.ts';
import { SegmentedWatch } from './watch-segments.ts';
import { ByteWriter } from './wire/byte-writer.ts';

const TIMEOUT_MS = 10_000;
const HEAD = 5;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

const header = new ByteWriter().integer(1, 7n).integer(2, 8n).integer(3, HEAD).finish();
const head = (id: number) => new ByteWriter().message(1, header).integer(2, id).finish();
const created = (id: number) => new ByteWriter().message(1, header).integer(2, id).integer(3, true).finish();

/** Returns the rows of one segment: a key `a` written at each revision. */
function rows(id: number, first: number, last: number): Buffer {
  return Buffer.concat([head(id), events(first, last)]);
}

function events(first: number, last: number): Buffer {
  const response = new ByteWriter();
  for (let main = first; main <= last; main++) {
    const kv = new ByteWriter().bytes(1, 'a').integer(2, 2).integer(3, main).integer(4, main).finish();
    response.message(11, new ByteWriter().message(2, kv).finish());
  }
  return response.finish();
}

/** Opens a watch whose server's answers are controlled by the test. */
async function open() {
  let say!: MessageCallOptions;
  const call = {
    receivedBytes: 0,
    send: () => undefined,
    readNext: vi.fn<() => void>(),
    cancel: () => undefined,
    fail: (outcome: CallStatus) => say.onEnd(outcome),
  };
  const connection = {
    requestTimeoutMs: TIMEOUT_MS,
    token: async () => await Promise.resolve({ value: undefined, login: undefined, isReused: false }),
    needsLogin: () => false,
    failure: (_method: unknown, { details }: CallStatus) => new Error(details),
    stream: (_method: unknown, _token: unknown, options: MessageCallOptions) => {
      say = options;
      return call;
    },
  } as unknown as EtcdConnection;
  const mains: number[] = [];
  const sink = {
    created: () => undefined,
    progress: vi.fn<() => void>(),
    batch: vi.fn<(complete: boolean) => void>(),
    row: (main: number) => void mains.push(main),
  };
  const segments = { segmentRevisions: 2, segmentsMax: 2, bytesMax: 2 ** 20, tailRevisions: 1 };
  const watch = new SegmentedWatch(
    connection,
    { startRevision: 2, headRevision: HEAD, segments, sink },
    () => undefined,
  );
  await vi.waitFor(() => expect(call.readNext).toHaveBeenCalled(), 60_000);
  const hear = (message: Buffer, isPart = false): void => {
    call.receivedBytes += message.length;
    say.onMessage(message, isPart);
  };
  return { watch, call, hear, sink, mains };
}

test('the watch ends when etcd does not accept a segment in time', async () => {
  useRealTimeouts();
  const { watch, hear } = await open();
  hear(created(1));
  vi.advanceTimersByTime(TIMEOUT_MS);
  expect(await watch.closed).toEqual({ kind: 'error', error: new Error(`no answer for ${TIMEOUT_MS} ms`) });
});

test('the timeout does not apply while rows, or a large response, are arriving', async () => {
  const { watch, call, hear, mains } = await open();
  hear(created(1));
  vi.advanceTimersByTime(TIMEOUT_MS / 2);
  hear(rows(1, 2, 3));
  await vi.waitFor(() => expect(mains).toEqual([2, 3]), 60_000);
  await vi.waitFor(() => expect(call.readNext).toHaveBeenCalledTimes(3), 60_000);
  for (let part = 0; part < 6; part++) {
    vi.advanceTimersByTime(TIMEOUT_MS / 2);
    call.receivedBytes++;
  }
  hear(created(2));
  watch.cancel();
  expect(await watch.closed).toEqual({ kind: 'aborted' });
});

test('a pause does not count as silence of etcd', async () => {
  const { watch, hear, sink, mains } = await open();
  hear(created(1));
  sink.batch.mockImplementationOnce(() => watch.pause());
  hear(rows(1, 2, 3));
  await vi.waitFor(() => expect(sink.batch).toHaveBeenCalled(), 60_000);
  vi.advanceTimersByTime(TIMEOUT_MS * 10);
  watch.resume();
  hear(created(2));
  hear(rows(2, 4, 5));
  await vi.waitFor(() => expect(mains).toEqual([2, 3, 4, 5]), 60_000);
  watch.cancel();
  expect(await watch.closed).toEqual({ kind: 'aborted' });
});

test('the parts of a response belong to the segment that its first part names', async () => {
  const { watch, hear, sink, mains } = await open();
  hear(created(1));
  hear(created(2));
  // The first event is larger than a part, so the fields before it arrive alone.
  hear(head(2), true);
  hear(events(4, 4), true);
  hear(events(5, 5));
  hear(rows(1, 2, 3), true);
  // Only this part, which lies beyond its segment, shows that revision 3 is complete.
  hear(events(4, 5));
  await vi.waitFor(() => expect(mains).toEqual([2, 3, 4, 5]), 60_000);
  expect(sink.batch.mock.calls.map(([complete]) => complete)).toEqual([false, true, false, true]);
  expect(sink.progress).not.toHaveBeenCalled();
  watch.cancel();
});
