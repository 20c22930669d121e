import { createHash, type Hash } from 'node:crypto';
import { crc32 } from '../../base/crc32.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import { SnapshotHasher, TRAILER_BYTES } from '../../file-io/copy-with-hash.ts';
import { crc32Hex, RunChecker } from '../../base/run-checksums.ts';
import type { FullEntry } from '../../repository/inventory.ts';

export interface FullCheckOptions {
  /** Check the bytes against the manifest. */
  verify: boolean;
  /** Verifies the SHA-256 even if the manifest has faster checksums. With the value `also`, both kinds of checksum are verified. */
  sha256?: boolean | 'also' | undefined;
  /** Accept a file whose own trailing SHA-256 is missing or wrong. */
  skipHashCheck: boolean;
}

/** Checks a full snapshot while it is copied. */
export interface FullCheck {
  /** False when the check does not need the bytes. */
  readonly needsBytes: boolean;
  /** Set if CRCs are sufficient for the check. The caller may then pass CRCs to this object instead of calling `addPlain`. */
  readonly runs?: RunChecker;
  /** Adds the next bytes as they are stored. It is not called for a full snapshot that is stored without compression and encryption. */
  addStored(chunk: Buffer): void;
  /** Adds the next bytes of the unpacked snapshot file. */
  addPlain(chunk: Buffer): void;
  /** @throws DamagedObjectError when any byte differs from what was written. */
  finish(): void;
}

/**
 * Chooses the cheapest check that detects every changed bit. It uses the CRCs in the manifest if there are any. For an encrypted snapshot
 * that was read back after its upload, the authentication tags of the age encryption are enough. Otherwise it uses SHA-256.
 */
export function createFullCheck(full: FullEntry, options: FullCheckOptions): FullCheck {
  const { plainCrc32, readBack } = full.manifest;
  if (options.sha256 === 'also' && plainCrc32 !== undefined) {
    return allOf([new Sha256Check(full, options), new CrcCheck(full, new RunChecker(plainCrc32))]);
  }
  if (options.verify && !options.sha256) {
    if (plainCrc32 !== undefined) return new CrcCheck(full, new RunChecker(plainCrc32));
    if (readBack === true) return TAGS_CHECK;
  }
  return new Sha256Check(full, options);
}

/** Combines several checks into one. */
function allOf(checks: readonly FullCheck[]): FullCheck {
  return {
    needsBytes: true,
    addStored: (chunk) => checks.forEach((check) => check.addStored(chunk)),
    addPlain: (chunk) => checks.forEach((check) => check.addPlain(chunk)),
    finish: () => checks.forEach((check) => check.finish()),
  };
}

/** A check that does nothing, because the decryption has already authenticated every chunk. */
const TAGS_CHECK: FullCheck = {
  needsBytes: false,
  addStored: () => undefined,
  addPlain: () => undefined,
  finish: () => undefined,
};

class CrcCheck implements FullCheck {
  readonly needsBytes = true;
  readonly runs: RunChecker;
  readonly #full: FullEntry;
  #storedSum = 0;

  constructor(full: FullEntry, runs: RunChecker) {
    this.#full = full;
    this.runs = runs;
  }

  addStored(chunk: Buffer): void {
    if (this.#full.manifest.storedCrc32 !== undefined) this.#storedSum = crc32(chunk, this.#storedSum);
  }

  addPlain(chunk: Buffer): void {
    this.runs.update(chunk);
  }

  finish(): void {
    this.runs.finish();
    const { storedCrc32 } = this.#full.manifest;
    const found = crc32Hex(this.#storedSum);
    if (storedCrc32 === undefined || storedCrc32 === found) return;
    throw damaged(this.#full, `its CRC-32 is ${found}, but its manifest says ${storedCrc32}`);
  }
}

class Sha256Check implements FullCheck {
  readonly needsBytes: boolean;
  readonly #full: FullEntry;
  readonly #options: FullCheckOptions;
  readonly #plain: SnapshotHasher;
  #stored: Hash | undefined;

  constructor(full: FullEntry, options: FullCheckOptions) {
    // Without `verify`, etcd's own hash is still checked, unless that is skipped too.
    this.needsBytes = options.verify || !options.skipHashCheck;
    this.#full = full;
    this.#options = options;
    this.#plain = new SnapshotHasher(full.manifest.plainBytes);
  }

  addStored(chunk: Buffer): void {
    if (!this.#options.verify) return;
    this.#stored ??= createHash('sha256');
    this.#stored.update(chunk);
  }

  addPlain(chunk: Buffer): void {
    this.#plain.update(chunk);
  }

  finish(): void {
    if (!this.needsBytes) return;
    const { verify, skipHashCheck } = this.#options;
    const { plainSha256, storedSha256 } = this.#full.manifest;
    const plain = this.#plain.finish();
    if (verify) {
      // `#stored` is undefined for a plain snapshot, whose stored bytes are the plain ones.
      const stored = this.#stored?.digest('hex');
      if (stored !== undefined && stored !== storedSha256) throw wrongSha256(this.#full, stored);
      if (plain.sha256 !== plainSha256) throw wrongSha256(this.#full, plain.sha256);
    }
    if (skipHashCheck || plain.bodySha256 === plain.trailer) return;
    const rule = `its SHA-256 is ${plain.bodySha256}, but etcd appended ${plain.trailer}`;
    throw new DamagedObjectError('SNAPSHOT_HASH_MISMATCH', this.#full.key, { rule });
  }
}

/**
 * Returns the size of the database in a snapshot file of `fileBytes` bytes. If the file size is 32 above a multiple of 512, the file ends
 * with etcd's SHA-256, which is not part of the database. Source: hasChecksum in etcdutl/snapshot/v3_snapshot.go.
 */
export function databaseBytesOf(full: FullEntry, fileBytes: number, skipHashCheck: boolean): number {
  if (fileBytes % 512 === TRAILER_BYTES) return fileBytes - TRAILER_BYTES;
  if (skipHashCheck) return fileBytes;
  const rule = 'the SHA-256 that etcd appends is missing (was the file copied from a data directory?)';
  throw new DamagedObjectError('SNAPSHOT_HASH_MISMATCH', full.key, { rule });
}

function wrongSha256(full: FullEntry, found: string): DamagedObjectError {
  return damaged(full, `its SHA-256 is ${found}, which is not what its manifest says`);
}

function damaged({ key }: FullEntry, rule: string): DamagedObjectError {
  return new DamagedObjectError('OBJECT_DAMAGED', key, { rule });
}
