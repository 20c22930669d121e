import { closeSync, openSync, writeSync } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { SpaceGuard } from '../../disk/space-guard.ts';

const BUFFER_BYTES = 1024 * 1024;
/** Up to this length, copying bytes in a loop is faster than calling a copy function. */
const SHORT_BYTES = 64;

/** Appends small records to a file through one buffer. */
export class AppendFile implements Disposable {
  readonly path: string;
  /** Offset of the next record. */
  offset = 0;
  view: DataView;
  buffer: Buffer;
  readonly #spaceGuard: SpaceGuard | undefined;
  #used = 0;
  #descriptor: number | undefined;

  /** Creates the file, which must not exist yet. */
  constructor(path: string) {
    this.path = path;
    this.#spaceGuard = SpaceGuard.around(path);
    this.buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.view = new DataView(this.buffer.buffer);
    try {
      this.#descriptor = openSync(path, 'wx', 0o600);
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot create ${path}`, facts: { path }, cause });
    }
  }

  /** Reserves space for a record of at most 1 MiB; the caller must write it to `buffer` or `view` immediately. */
  reserve(bytes: number): number {
    if (this.#used + bytes > BUFFER_BYTES) this.flush();
    const at = this.#used;
    this.#used += bytes;
    this.offset += bytes;
    return at;
  }

  /** Appends [start, end) of `bytes`, of any length. */
  append(bytes: Buffer, start = 0, end = bytes.length): void {
    if (end - start <= SHORT_BYTES) {
      const { buffer } = this;
      for (let from = start, to = this.reserve(end - start); from < end;) buffer[to++] = bytes[from++]!;
      return;
    }
    for (let from = start; from < end;) {
      const length = Math.min(BUFFER_BYTES, end - from);
      const at = this.reserve(length);
      bytes.copy(this.buffer, at, from, from + length);
      from += length;
    }
  }

  flush(): void {
    this.#spaceGuard?.take(this.#used);
    this.#write(this.buffer.subarray(0, this.#used), null);
    this.#used = 0;
  }

  /** Overwrites existing bytes. */
  writeAt(bytes: Buffer, position: number): void {
    this.#write(bytes, position);
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  #write(bytes: Buffer, position: number | null): void {
    try {
      for (let done = 0; done < bytes.length;) {
        done += writeSync(
          this.#descriptor!,
          bytes,
          done,
          bytes.length - done,
          position === null ? null : position + done,
        );
      }
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', {
        message: `Cannot write ${this.path}`,
        facts: { path: this.path },
        cause,
      });
    }
  }
}
