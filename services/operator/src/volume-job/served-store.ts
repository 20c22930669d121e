import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { failureSchema } from '@etcd-ops/bus';
import {
  describeError,
  ERROR_CODES,
  EtcdOpsError,
  isEtcdOpsError,
  retry,
  stretched,
  type ErrorCode,
  type ObjectStore,
} from '@etcd-ops/core';

/**
 * The retry deadline and socket timeout for each kind of Job. A `fill` Job restores a volume while etcd is stopped, so it keeps retrying if
 * the operator is unreachable. A `probe` Job only tests access to the backups while etcd still runs, so it gives up sooner.
 */
const TIMEOUTS = {
  fill: { deadlineMs: 180_000, silenceMs: 120_000 },
  probe: { deadlineMs: 45_000, silenceMs: 30_000 },
};
const RETRY_DELAY_MS_MAX = 2_000;
const GET_BYTES_MAX = 64 * 1024 * 1024;

type Query = Record<string, string | number | undefined>;
type ObjectInfo = NonNullable<Awaited<ReturnType<ObjectStore['stat']>>>;
type ReadOptions = NonNullable<Parameters<ObjectStore['stream']>[1]>;

/** Opens the repository that the operator serves to this Job (`repository-server.ts`). The repository is read-only. */
export async function openServedStore(
  url: string,
  accessDir: string,
  step: keyof typeof TIMEOUTS,
): Promise<ObjectStore> {
  const { deadlineMs, silenceMs } = TIMEOUTS[step];
  const [token, ca] = await Promise.all(['token', 'ca.crt'].map((name) => readFile(join(accessDir, name), 'utf8')));
  // Skip the TLS host name check. It is not needed, because this client trusts only the operator's own certificate.
  const agent = new Agent({ keepAlive: true, ca, checkServerIdentity: () => undefined });

  const send = async (call: string, query: Query, signal: AbortSignal | undefined): Promise<IncomingMessage> => {
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const options = { agent, signal, timeout: stretched(silenceMs), headers: { authorization: `Bearer ${token}` } };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = get(
        `${url}/${call}?${new URLSearchParams(Object.fromEntries(parameters)).toString()}`,
        options,
        resolve,
      );
      request.on('error', reject).on('timeout', () => request.destroy(new Error('no answer')));
    });
    if (response.statusCode === 200) return response;
    const { code, message } = failureSchema.parse(JSON.parse(await text(response)));
    throw EtcdOpsError.relayed(code in ERROR_CODES ? (code as ErrorCode) : 'STORE_FAILED', { message });
  };

  const logFirstRetry = ({ attempt, error }: { attempt: number; error: unknown }): void => {
    if (attempt !== 1) return;
    process.stderr.write(`Waiting up to ${deadlineMs / 1_000} s for the backups: ${describeError(error)}\n`);
  };

  // An error that is not an EtcdOpsError comes from the connection. It becomes STORE_FAILED, which is retried.
  const withRetries = async <Result>(
    attempt: () => Promise<Result>,
    signal: AbortSignal | undefined,
  ): Promise<Result> =>
    await retry(
      () =>
        attempt().catch((cause: unknown) => {
          throw isEtcdOpsError(cause)
            ? cause
            : new EtcdOpsError('STORE_FAILED', {
                message: `The operator at ${url} does not answer. The network policies of this namespace must allow the Job to connect to the operator`,
                cause,
              });
        }),
      {
        deadlineMs,
        delayMsMax: RETRY_DELAY_MS_MAX,
        onRetry: logFirstRetry,
        ...(signal === undefined ? {} : { signal }),
      },
    );

  const fetchText = (call: string, query: Query, signal?: AbortSignal) =>
    withRetries(async () => await text(await send(call, query, signal)), signal);

  /** Streams an object. After a broken connection, it resumes at the last byte received. */
  async function* stream(key: string, { offset = 0, length, signal }: ReadOptions = {}): AsyncGenerator<Buffer> {
    // A negative offset counts from the end of the object.
    const start = offset >= 0 ? offset : Math.max(0, (await sizeOf(key)) + offset);
    let bytesDone = 0;
    let openResponse: AsyncIterator<Buffer> | undefined;
    const readChunk = async (): Promise<IteratorResult<Buffer>> => {
      const remainingRange = {
        key,
        offset: start + bytesDone,
        length: length === undefined ? undefined : length - bytesDone,
      };
      const iterator = (openResponse ??= (await send('object', remainingRange, signal))[Symbol.asyncIterator]());
      return await iterator.next().catch((error: unknown) => {
        // The next attempt opens a new request for the remaining bytes.
        openResponse = undefined;
        throw error;
      });
    };
    try {
      for (
        let part = await withRetries(readChunk, signal);
        part.done !== true;
        part = await withRetries(readChunk, signal)
      ) {
        bytesDone += part.value.length;
        yield part.value;
      }
    } finally {
      await openResponse?.return?.();
    }
  }

  const stat = async (key: string) => (JSON.parse(await fetchText('stat', { key })) as ObjectInfo | null) ?? undefined;
  const sizeOf = async (key: string): Promise<number> => (await stat(key))?.bytes ?? 0;
  const refuse = (): Promise<never> =>
    Promise.reject(
      new EtcdOpsError('STORE_CREDENTIALS', {
        message: 'A restore Job can read the backups, but cannot write to them',
      }),
    );

  return {
    description: `the store behind ${url}`,
    capabilities: { conditionalPut: false, multipart: false, objectLock: false },
    stream,
    stat,
    async get(key, { bytesMax = GET_BYTES_MAX, ...range } = {}) {
      const parts: Buffer[] = [];
      let bytes = 0;
      for await (const part of stream(key, range)) {
        bytes += part.length;
        if (bytes > bytesMax) {
          throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `${key} has more than ${bytesMax} bytes` });
        }
        parts.push(part);
      }
      return Buffer.concat(parts);
    },
    async *list(prefix, { after, signal } = {}) {
      const lines = await fetchText('list', { key: prefix, after }, signal);
      for (const line of lines.split('\n')) if (line !== '') yield JSON.parse(line) as ObjectInfo;
    },
    put: refuse,
    putFile: refuse,
    putStream: refuse,
    delete: refuse,
    close: async () => agent.destroy(),
  };
}
