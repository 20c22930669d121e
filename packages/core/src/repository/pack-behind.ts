import { rm } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import { RunSummer, type RunChecksums } from '../base/run-checksums.ts';
import { packChunks, recycledChunks, type PackedFile, type PackOptions } from './packing.ts';
import { asSpoolDamage } from './read-back.ts';

/**
 * The compressed file may exceed `shareMax` by this many bytes. The start of a file does not predict how well the rest compresses, and a
 * small excess needs little disk space.
 */
const SLACK_BYTES = 4 * 1024 * 1024;

interface PackBehindOptions extends PackOptions {
  /** The size limit as a fraction of the bytes read. The packed file is deleted if it exceeds this, or would use reserved disk space. */
  shareMax?: number | undefined;
}

/**
 * Compresses and encrypts ("packs") a snapshot file while it is still being downloaded from etcd. The data is read back from the file, so a
 * slow codec never delays the download. A delayed download would keep etcd's read transaction open for longer.
 */
export class PackBehind implements AsyncDisposable {
  readonly #path: string;
  readonly #options: PackBehindOptions;
  readonly #disposed = new AbortController();
  /** Checksums of the bytes that were read back. `finish` compares them with those of the bytes that were written. */
  readonly #readChecksums = new RunSummer();
  #writtenBytes = 0;
  #readBytes = 0;
  #isSourceComplete = false;
  #waitingReader: { bytes: number; resolve: () => void } | undefined;
  #packing: Promise<PackedFile | undefined> | undefined;

  constructor(path: string, options: PackBehindOptions) {
    this.#path = path;
    this.#options = { ...options, signal: AbortSignal.any([options.signal, this.#disposed.signal]) };
  }

  /** Reports that the file exists and has grown to this many bytes. */
  reached(bytes: number): void {
    this.#writtenBytes = bytes;
    void this.#start();
    if (bytes >= (this.#waitingReader?.bytes ?? Infinity)) this.#wake();
  }

  /**
   * Waits until the compressed and encrypted file is complete. Call this when the source file is complete. Returns undefined if the
   * compressed file was abandoned.
   * @param runs The checksums of the bytes that were written to the source file.
   * @throws EtcdOpsError SPOOL_DAMAGED if the bytes read differ from the bytes written, and the errors of `packFile`.
   */
  async finish(runs: RunChecksums): Promise<PackedFile | undefined> {
    this.#isSourceComplete = true;
    this.#wake();
    const packed = await this.#start();
    if (packed === undefined || isDeepStrictEqual(this.#readChecksums.finish(), runs)) return packed;
    throw asSpoolDamage(this.#path, new EtcdOpsError('OBJECT_DAMAGED', { message: 'its checksums differ' }));
  }

  /** Stops the work, and waits until it no longer touches either file. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    this.#isSourceComplete = true;
    this.#wake();
    await this.#packing?.catch(() => undefined);
  }

  /** Starts packing on the first call, and returns the same promise afterwards. */
  #start(): Promise<PackedFile | undefined> {
    if (this.#packing === undefined) {
      this.#packing = this.#pack();
      // Avoid an unhandled rejection. `finish` throws the error later.
      this.#packing.catch(() => undefined);
    }
    return this.#packing;
  }

  /** Returns undefined, and deletes the packed file, if it grows beyond `shareMax` or the disk has no space for it. */
  async #pack(): Promise<PackedFile | undefined> {
    const { target, shareMax } = this.#options;
    const tooLarge = new AbortController();
    const onPacked = (bytes: number): void => {
      if (shareMax !== undefined && bytes > this.#readBytes * shareMax + SLACK_BYTES) tooLarge.abort();
    };
    const signal = AbortSignal.any([this.#options.signal, tooLarge.signal]);
    try {
      return await packChunks(this.#chunks(), { ...this.#options, signal, hasRuns: true, onPacked });
    } catch (error) {
      const isOutOfSpace = shareMax !== undefined && isEtcdOpsError(error, 'SPOOL_FULL');
      if (!tooLarge.signal.aborted && !isOutOfSpace) throw error;
      await rm(target, { force: true });
      return undefined;
    }
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of recycledChunks(this.#path, (bytes) => this.#untilWritten(bytes))) {
      this.#readChecksums.update(chunk);
      this.#readBytes += chunk.length;
      yield chunk;
    }
  }

  /** Waits until the source file has this many bytes, or is complete. */
  async #untilWritten(bytes: number): Promise<void> {
    if (this.#isSourceComplete || this.#writtenBytes >= bytes) return;
    await new Promise<void>((resolve) => {
      this.#waitingReader = { bytes, resolve };
    });
  }

  #wake(): void {
    this.#waitingReader?.resolve();
    this.#waitingReader = undefined;
  }
}
