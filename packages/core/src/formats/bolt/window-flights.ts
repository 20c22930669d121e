import { write, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { EtcdOpsError } from '../../base/errors.ts';

const writeLater = promisify(write);
/** The maximum number of buffers that are kept for reuse. Callers write this many before they wait for the writes with `settle(1)`. */
const SPARES_MAX = 4;

/** A buffer for pages that have not yet been written to the file. */
export interface Window {
  buffer: Buffer;
  view: DataView;
}

interface Flight {
  window: Window;
  bytes: number;
  offset: number;
}

/**
 * Writes page buffers ("windows") to a file in the background, and reuses the buffers afterwards. A buffer does not change while its write
 * (its "flight") is pending, so `landNow` can safely write the same buffer again.
 */
export class WindowFlights {
  readonly #path: string;
  readonly #descriptor: number;
  readonly #flights = new Map<Flight, Promise<void>>();
  readonly #landed = new Set<Flight>();
  readonly #spares: Window[] = [];
  #failure: EtcdOpsError | undefined;

  constructor(path: string, descriptor: number) {
    this.#path = path;
    this.#descriptor = descriptor;
  }

  /** Returns a buffer that is free for reuse, if there is one. */
  takeSpare(): Window | undefined {
    return this.#spares.pop();
  }

  /** Starts writing a buffer in the background. The caller must not use the buffer again until `takeSpare` returns it. */
  send(flight: Flight): void {
    const flying = this.#write(flight).then(
      () => this.#return(flight),
      (error: unknown) => {
        this.#failure ??= failed(this.#path, flight.offset, error);
        this.#return(flight);
      },
    );
    this.#flights.set(flight, flying);
  }

  async settle(flightsMax: number): Promise<void> {
    while (this.#flights.size > flightsMax) await this.#flights.values().next().value;
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Synchronously writes all buffers whose background writes are still pending. It is used by a read or commit that cannot wait. */
  landNow(): void {
    for (const flight of this.#flights.keys()) {
      if (this.#landed.has(flight)) continue;
      const { window, bytes, offset } = flight;
      try {
        for (let done = 0; done < bytes;) {
          done += writeSync(this.#descriptor, window.buffer, done, bytes - done, offset + done);
        }
      } catch (error) {
        throw failed(this.#path, offset, error);
      }
      this.#landed.add(flight);
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  get isEmpty(): boolean {
    return this.#flights.size === 0;
  }

  /** Resolves when all background writes have ended, even if some have failed. */
  async ended(): Promise<void> {
    await Promise.all(this.#flights.values());
  }

  #return(flight: Flight): void {
    this.#flights.delete(flight);
    this.#landed.delete(flight);
    if (this.#spares.length < SPARES_MAX) this.#spares.push(flight.window);
  }

  async #write({ window, bytes, offset }: Flight): Promise<void> {
    for (let done = 0; done < bytes;) {
      const { bytesWritten } = await writeLater(this.#descriptor, window.buffer, done, bytes - done, offset + done);
      done += bytesWritten;
    }
  }
}

function failed(path: string, offset: number, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('DISK_FAILED', { message: `Cannot write ${path} at ${offset}`, cause });
}
