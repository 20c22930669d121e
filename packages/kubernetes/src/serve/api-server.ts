import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { describeError, type LocalizedText } from '@etcd-ops/core';
import { MomentApi, type ApiAnswer, type ServedMoment } from './moment-api.ts';
import { NO_RIGHTS, StatusError } from './refusals.ts';

/** Maximum size of a request body. Only access reviews have a body, of a few hundred bytes. */
const BODY_BYTES_MAX = 64 * 1024;
/** Maximum duration of a watch. A limit is needed because Node's timers overflow at about 25 days. */
const WATCH_SECONDS_MAX = 86_400;

export interface ApiServerOptions {
  /** The server's certificate and key in PEM format. The certificate must be valid for 127.0.0.1. */
  tls: { certificate: string; key: string };
  language: keyof LocalizedText;
  /** Receives the warnings for watch requests. They need a separate route to the user, because programs such as k9s do not show them. */
  onWatchWarning?: (warning: LocalizedText) => void;
}

export interface ApiServer extends AsyncDisposable {
  readonly url: string;
  /** The bearer token that every request must send. */
  readonly token: string;
}

/**
 * Serves a cluster's backed-up state at one point in time as a read-only Kubernetes API, on a free port of 127.0.0.1. It opens no outgoing
 * connections.
 * @param moment The state to serve, or a message that explains why there is none. Authenticated requests then get that message with status
 * 403.
 */
export async function serveMoment(moment: ServedMoment | LocalizedText, options: ApiServerOptions): Promise<ApiServer> {
  const { tls, language, onWatchWarning } = options;
  const token = randomBytes(32).toString('base64url');
  const authorization = Buffer.from(`Bearer ${token}`);
  const api = 'objects' in moment ? new MomentApi(moment, language) : moment;

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', headers } = request;
    const given = Buffer.from(headers.authorization ?? '');
    if (given.length !== authorization.length || !timingSafeEqual(given, authorization)) {
      throw new StatusError('Unauthorized', 'Unauthorized');
    }
    if (!(api instanceof MomentApi)) {
      return send(response, { status: 403, body: api[language], contentType: 'text/plain' }, language);
    }
    const url = new URL(`https://127.0.0.1${request.url}`);
    // This server has no permissions to check, so it refuses an impersonated access review, and warns about any other impersonation.
    const isImpersonated = headers['impersonate-user'] !== undefined;
    if (isImpersonated && url.pathname.endsWith('reviews')) throw new StatusError('BadRequest', NO_RIGHTS);
    const answer = await api.answer({ method, url, accept: headers.accept ?? '', readBody: () => readBody(request) });
    if (isImpersonated) answer.warnings = [NO_RIGHTS, ...(answer.warnings ?? [])];
    send(response, answer, language);
    // A watch stays open until the client closes it, or until the timeout that the client has requested.
    if (answer.isWatch !== true) return;
    for (const warning of answer.warnings ?? []) onWatchWarning?.(warning);
    const seconds = Math.min(Number(url.searchParams.get('timeoutSeconds')), WATCH_SECONDS_MAX);
    const timer = seconds > 0 ? setTimeout(() => response.end(), seconds * 1_000).unref() : undefined;
    response.once('close', () => clearTimeout(timer));
  };
  const server = createServer({ cert: tls.certificate, key: tls.key }, (request, response) => {
    respond(request, response).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else send(response, errorAnswer(error, language), language);
    });
  });
  // Sockets are tracked here, because `closeAllConnections` misses connections that have not finished their handshake.
  const sockets = new Set<{ destroy(): void }>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    token,
    [Symbol.asyncDispose]: async () => {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

function send(response: ServerResponse, answer: ApiAnswer, language: keyof LocalizedText): void {
  const { status = 200, contentType = 'application/json', warnings = [], isWatch = false } = answer;
  const body = Buffer.from(answer.body);
  for (const warning of warnings) response.appendHeader('warning', warningHeader(warning[language]));
  response.writeHead(status, {
    'content-type': contentType,
    'cache-control': 'no-store',
    ...(isWatch ? {} : { 'content-length': body.length }),
  });
  if (isWatch) response.write(body);
  else response.end(body);
}

/**
 * Formats an HTTP Warning header with code 299 (RFC 7234), which Kubernetes clients print. The text is converted to UTF-8 bytes first,
 * because clients read the header as UTF-8, but Node writes one byte for each character.
 */
function warningHeader(text: string): string {
  return Buffer.from(`299 - ${JSON.stringify(text.replaceAll(/\p{Cc}/gu, ' '))}`).toString('latin1');
}

function errorAnswer(error: unknown, language: keyof LocalizedText): ApiAnswer {
  const { code, reason, text, details } =
    error instanceof StatusError ? error : new StatusError('InternalError', describeError(error));
  const message = text[language];
  const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, details, code };
  return { status: code, body: JSON.stringify(status) };
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    // A body that is too large is still read to its end, but not kept.
    if ((bytes += chunk.length) <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  if (bytes > BODY_BYTES_MAX) throw new StatusError('BadRequest', `the body has more than ${BODY_BYTES_MAX} bytes`);
  return Buffer.concat(chunks);
}
