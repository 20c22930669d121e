import { request as requestHttp, type IncomingMessage } from 'node:http';
import { request as requestHttps } from 'node:https';
import { ResponseTimer } from '@etcd-ops/core';
import { parseEndpoint, type EtcdTlsAccess } from './access.ts';
import { serverNameOf } from './grpc/open-socket.ts';
import { readTlsFiles } from './grpc/tls-files.ts';

const TIMEOUT_MS = 5_000;
/** Maximum size of a response. etcd's metrics are about 100 kB. */
const BODY_BYTES_MAX = 8 * 1024 * 1024;

export interface EtcdGet {
  endpoint: string;
  tls: EtcdTlsAccess | undefined;
  path: string;
  body?: string;
  timeoutMs?: number;
  signal?: AbortSignal | undefined;
}

/** Sends a GET request to a member's HTTP API, which needs no password. The response is closed when `read` returns. */
export async function getFromEtcd<Answer>(
  { endpoint, tls, path, body, timeoutMs = TIMEOUT_MS, signal }: EtcdGet,
  read: (answer: IncomingMessage) => Promise<Answer> | Answer,
): Promise<Answer> {
  const { target, secure, socketPath } = parseEndpoint(endpoint, tls);
  const options = {
    method: 'GET',
    socketPath,
    signal,
    headers: body === undefined ? {} : { 'content-length': Buffer.byteLength(body) },
    agent: false as const,
    ...(secure
      ? {
          ...readTlsFiles(tls ?? {}),
          ...serverNameOf({ target }),
          rejectUnauthorized: tls?.insecureSkipVerify !== true,
        }
      : {}),
  };
  const request = secure ? requestHttps : requestHttp;
  return await new Promise((resolve, reject) => {
    const outgoing = request(`${secure ? 'https' : 'http'}://${target}${path}`, options, (answer) => {
      Promise.resolve(read(answer))
        .then(resolve, reject)
        .finally(() => outgoing.destroy());
    });
    const idleTimer = new ResponseTimer(() => outgoing.destroy(new Error('no answer')), timeoutMs);
    outgoing.once('socket', (socket) => socket.on('data', () => idleTimer.refresh()));
    outgoing.once('close', () => idleTimer.clear());
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}

export async function bodyOf(answer: IncomingMessage): Promise<string> {
  let text = '';
  for await (const part of answer.setEncoding('utf8')) {
    text += part as string;
    if (text.length > BODY_BYTES_MAX) throw new Error('the answer is too long');
  }
  return text;
}
