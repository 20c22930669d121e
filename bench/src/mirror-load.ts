import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Frame types and flags of RFC 9113. */
const [DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE] = [0, 1, 3, 4, 6, 8];
const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4];
const FRAME_HEADER_BYTES = 9;
const INITIAL_WINDOW_BYTES = 65_535;
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const VALUE_BYTES = 200;
const END_MS_MAX = 30_000;

/** Literal header fields without indexing (RFC 7541, 6.2.2). */
const PUT_HEADERS = Buffer.concat(
  Object.entries({
    ':method': 'POST',
    ':scheme': 'http',
    ':path': '/etcdserverpb.KV/Put',
    ':authority': 'etcd',
    'content-type': 'application/grpc',
    te: 'trailers',
  }).map(([name, value]) => Buffer.from([0, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value)])),
);

export interface MirrorLoadOptions {
  endpoint: string;
  putsPerSecond: number;
  /** The number of keys that are written in rotation. The default is 1,000. */
  keys?: number;
}

/**
 * A client that makes single puts at a steady rate until `end`, and measures each from its scheduled time. Each value begins with the time at
 * which it was sent. It writes the frames of HTTP/2 itself: at 5,000 puts/s a gRPC library needs more CPU than etcd, and its queue would count
 * as lag.
 */
export class MirrorLoad {
  readonly #options: MirrorLoadOptions;
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;
  readonly #begunMs = performance.now();
  /** Scheduled times of the puts in flight, by stream. */
  readonly #dueMs = new Map<number, number>();
  readonly #latencies: number[] = [];
  #sent = 0;
  #windowBytes = INITIAL_WINDOW_BYTES;
  #unread: Buffer = Buffer.alloc(0);

  constructor(options: MirrorLoadOptions) {
    this.#options = options;
    const { hostname, port } = new URL(options.endpoint);
    this.#socket = connect(Number(port), hostname).setNoDelay(true);
    this.#socket.on('data', (chunk: Buffer) => this.#read(chunk));
    // Set the HTTP/2 flow-control window to its maximum, so that it never has to be updated.
    const widest = Buffer.alloc(4);
    widest.writeUInt32BE(2 ** 30);
    this.#socket.write(
      Buffer.concat([Buffer.from(PREFACE), frame(SETTINGS, 0, 0), frame(WINDOW_UPDATE, 0, 0, widest)]),
    );
    this.#timer = setInterval(() => this.#sendDue(), 1);
  }

  /** Returns the latencies since the last report, in milliseconds; a failed put counts as infinite. */
  report(): number[] {
    return this.#latencies.splice(0);
  }

  /** Waits for the puts in flight, and reports. */
  async end(): Promise<number[]> {
    clearInterval(this.#timer);
    const deadline = performance.now() + END_MS_MAX;
    while (this.#dueMs.size > 0 && performance.now() < deadline) await sleep(5);
    this.#socket.destroy();
    return [...this.report(), ...Array.from(this.#dueMs.keys(), () => Infinity)];
  }

  #sendDue(): void {
    const { putsPerSecond, keys = 1_000 } = this.#options;
    const value = `${Date.now()} `.padEnd(VALUE_BYTES, 'v');
    const frames: Buffer[] = [];
    for (const nowMs = performance.now(); ; this.#sent++) {
      const dueMs = this.#begunMs + (this.#sent * 1_000) / putsPerSecond;
      if (dueMs > nowMs) break;
      const message = putMessage(`load/${String(this.#sent % keys).padStart(String(keys - 1).length, '0')}`, value);
      if (message.length > this.#windowBytes) break;
      this.#windowBytes -= message.length;
      const stream = this.#sent * 2 + 1;
      this.#dueMs.set(stream, dueMs);
      frames.push(frame(HEADERS, END_HEADERS, stream, PUT_HEADERS), frame(DATA, END_STREAM, stream, message));
    }
    if (frames.length > 0) this.#socket.write(Buffer.concat(frames));
  }

  #read(chunk: Buffer): void {
    let rest = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    while (rest.length >= FRAME_HEADER_BYTES && rest.length >= FRAME_HEADER_BYTES + rest.readUIntBE(0, 3)) {
      const end = FRAME_HEADER_BYTES + rest.readUIntBE(0, 3);
      const [type, isFlagged, stream] = [rest[3]!, (rest[4]! & ACK) !== 0, rest.readUInt32BE(5)];
      const payload = rest.subarray(FRAME_HEADER_BYTES, end);
      if (type === WINDOW_UPDATE && stream === 0) this.#windowBytes += payload.readUInt32BE(0);
      else if (type === SETTINGS && !isFlagged) this.#socket.write(frame(SETTINGS, ACK, 0));
      else if (type === PING && !isFlagged) this.#socket.write(frame(PING, ACK, 0, payload));
      // Only a put that succeeded has a message before its stream ends.
      else if (type === DATA || type === RST_STREAM || (type === HEADERS && isFlagged)) {
        this.#settle(stream, type === DATA);
      }
      rest = rest.subarray(end);
    }
    this.#unread = rest;
  }

  #settle(stream: number, hasSucceeded: boolean): void {
    const dueMs = this.#dueMs.get(stream);
    if (dueMs === undefined) return;
    this.#dueMs.delete(stream);
    this.#latencies.push(hasSucceeded ? performance.now() - dueMs : Infinity);
  }
}

function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const bytes = Buffer.allocUnsafe(FRAME_HEADER_BYTES + payload.length);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes[3] = type;
  bytes[4] = flags;
  bytes.writeUInt32BE(stream, 5);
  payload.copy(bytes, FRAME_HEADER_BYTES);
  return bytes;
}

/** A PutRequest behind gRPC's five bytes of length. The length of the key takes one byte, that of the value two. */
function putMessage(key: string, value: string): Buffer {
  const valueLength = String.fromCharCode(0x80 | (value.length & 0x7f), value.length >> 7);
  const message = Buffer.from(
    `\0\0\0\0\0\x0a${String.fromCharCode(key.length)}${key}\x12${valueLength}${value}`,
    'latin1',
  );
  message.writeUInt32BE(message.length - 5, 1);
  return message;
}
