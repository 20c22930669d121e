import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { buffer } from 'node:stream/consumers';

/** A compression flag and a length precede each message of gRPC. */
const FRAME_HEADER_BYTES = 5;
const NOT_FOUND = '5';

/**
 * The plugin that an API server asks to wrap its data keys. It only tags them with the id of a key, and refuses those of a retired one.
 * Source of the messages: k8s.io/kms, apis/v2/api.proto.
 */
export class KmsPlugin implements AsyncDisposable {
  /** The key ids that the plugin accepts. The first is used to wrap new data keys. */
  keyIds: readonly string[] = [];
  readonly #server = createServer().on('stream', (stream, headers) => {
    // An API server that is killed resets its streams.
    stream.on('error', () => undefined);
    this.#answer(stream, headers[':path'] ?? '').catch(() => stream.destroy());
  });

  async listen(socket: string): Promise<void> {
    await once(this.#server.listen(socket), 'listening');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }

  async #answer(stream: ServerHttp2Stream, path: string): Promise<void> {
    const request = (await buffer(stream)).subarray(FRAME_HEADER_BYTES);
    // Both requests with content begin with the bytes to work on.
    const fields = this.#fieldsOf(path.split('/').at(-1), request.subarray(2, 2 + (request[1] ?? 0)));
    const message = Buffer.concat((fields ?? []).map((field, index) => encodeField(index + 1, field)));
    const header = Buffer.alloc(FRAME_HEADER_BYTES);
    header.writeUInt32BE(message.length, 1);
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': fields === undefined ? NOT_FOUND : '0' }));
    stream.end(Buffer.concat([header, message]));
  }

  #fieldsOf(method: string | undefined, given: Buffer): (string | Buffer)[] | undefined {
    const current = this.keyIds[0]!;
    if (method === 'Status') return ['v2', 'ok', current];
    if (method === 'Encrypt') return [Buffer.concat([Buffer.from(`${current}:`), given]), current];
    const colon = given.indexOf(':');
    return this.keyIds.includes(given.toString('latin1', 0, colon)) ? [given.subarray(colon + 1)] : undefined;
  }
}

/** All fields here are shorter than 128 bytes, so that one byte holds their length. */
function encodeField(number: number, content: string | Buffer): Buffer {
  const bytes = Buffer.from(content);
  return Buffer.concat([Buffer.from([(number << 3) | 2, bytes.length]), bytes]);
}
