import { isDeepStrictEqual } from 'node:util';
import { EtcdOpsError } from '../base/errors.ts';
import { RunSummer, type RunChecksums } from '../base/run-checksums.ts';
import { packChunks, recycledChunks, type PackedFile, type PackOptions } from './packing.ts';
import { asSpoolDamage } from './read-back.ts';

/**
 * Compresses and encrypts a file while it is still being written. It reads from the file, so a slow codec never holds the writer back,
 * and with it the read transaction of etcd.
 */
export class PackBehind implements AsyncDisposable {
  readonly #path: string;
  readonly #options: PackOptions;
  readonly #disposed = new AbortController();
  readonly #sums = new RunSummer();
  #writtenBytes = 0;
  #isWhole = false;
  #awaited: { bytes: number; resolve: () => void } | undefined;
  #packing: Promise<PackedFile> | undefined;

  constructor(path: string, options: PackOptions) {
    this.#path = path;
    this.#options = { ...options, signal: AbortSignal.any([options.signal, this.#disposed.signal]) };
  }

  /** Reports that the file exists and has grown to this many bytes. */
  reached(bytes: number): void {
    this.#writtenBytes = bytes;
    void this.#start();
    if (bytes >= (this.#awaited?.bytes ?? Infinity)) this.#wake();
  }

  /**
   * Waits for the packed file. Call it when the source file is complete.
   * @param runs The checksums of the bytes that were written.
   * @throws EtcdOpsError SPOOL_DAMAGED when other bytes were read, and the failures of `packFile`.
   */
  async finish(runs: RunChecksums): Promise<PackedFile> {
    this.#isWhole = true;
    this.#wake();
    const packed = await this.#start();
    if (isDeepStrictEqual(this.#sums.finish(), runs)) return packed;
    throw asSpoolDamage(this.#path, new EtcdOpsError('OBJECT_DAMAGED', { message: 'its checksums differ' }));
  }

  /** Stops the work, and waits until it no longer touches either file. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    this.#isWhole = true;
    this.#wake();
    await this.#packing?.catch(() => undefined);
  }

  #start(): Promise<PackedFile> {
    if (this.#packing === undefined) {
      this.#packing = packChunks(this.#chunks(), { ...this.#options, hasRuns: true });
      // `finish` reports the failure.
      this.#packing.catch(() => undefined);
    }
    return this.#packing;
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of recycledChunks(this.#path, (bytes) => this.#untilWritten(bytes))) {
      this.#sums.update(chunk);
      yield chunk;
    }
  }

  async #untilWritten(bytes: number): Promise<void> {
    if (this.#isWhole || this.#writtenBytes >= bytes) return;
    await new Promise<void>((resolve) => {
      this.#awaited = { bytes, resolve };
    });
  }

  #wake(): void {
    this.#awaited?.resolve();
    this.#awaited = undefined;
  }
}
