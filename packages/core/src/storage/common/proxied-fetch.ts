import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { unescape } from 'node:querystring';
import { Readable } from 'node:stream';
import { stretched } from '../../base/response-timer.ts';
import { setVariables } from './machine-env.ts';
import { namedProxy, proxyEnvironment } from './proxy-environment.ts';
import { TrustingAgent } from './trusting-agent.ts';

const STATUSES_WITHOUT_BODY = [204, 205, 304];
/**
 * The idle timeout. It is needed to close a connection that is still waiting for the proxy's tunnel, because an abort does not close such a
 * connection.
 */
const SILENCE_MS_MAX = 120_000;

/**
 * Works like `fetch`, but honours HTTP_PROXY, HTTPS_PROXY and NO_PROXY, which Node's own `fetch` ignores. It follows no redirect and keeps
 * no connection open. It trusts the system's certificate authorities, and sends `user:password@` as basic authentication.
 */
export async function proxiedFetch(input: string | URL, init: RequestInit = {}): Promise<Response> {
  const address = new URL(input);
  const login = unescape(`${address.username}:${address.password}`);
  const asked = new Request(Object.assign(address, { username: '', password: '' }), init);
  const { url, method } = asked;
  const signal = init.signal ?? asked.signal;
  const body = asked.body === null ? undefined : Buffer.from(await asked.arrayBuffer());
  signal.throwIfAborted();
  const headers = {
    accept: '*/*',
    'user-agent': 'etcd-ops',
    ...(login !== ':' && { authorization: `Basic ${Buffer.from(login).toString('base64')}` }),
    ...Object.fromEntries(asked.headers),
    'accept-encoding': 'identity',
  };
  const [send, Agent] = url.startsWith('https:') ? [httpsRequest, TrustingAgent] : [httpRequest, HttpAgent];
  const agent = new Agent({ proxyEnv: proxyEnvironment(url, setVariables()), timeout: stretched(SILENCE_MS_MAX) });
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', abort, { once: true });
    send(url, { method, headers, agent, signal }, resolve)
      .on('error', reject)
      .once('close', () => signal.removeEventListener('abort', abort))
      .end(body);
  });
  const { statusCode: status = 0, headersDistinct } = answer;
  const hasBody = !STATUSES_WITHOUT_BODY.includes(status);
  if (!hasBody) answer.resume();
  const pairs = Object.entries(headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  );
  return new Response(hasBody ? (Readable.toWeb(answer) as ReadableStream) : null, { status, headers: pairs });
}

/** Returns the proxy that this process's environment variables specify for a URL, or undefined for a direct connection. */
export function proxyOf(url: string): string | undefined {
  return Object.values(namedProxy(url, setVariables()))[0];
}
