import { EtcdOpsError } from '@etcd-ops/core';
import { malformed, WIRE_BYTES, WIRE_FIXED32, WIRE_FIXED64, WIRE_VARINT } from './byte-reader.ts';

/**
 * Receives snapshot data (the `blob` fields of the responses) as it arrives from the network. The data is the bytes of `chunk` from `start`
 * to `end`. The function is called synchronously and in order.
 */
export type OnBlob = (chunk: Buffer, start: number, end: number) => void;

/** Field numbers of SnapshotResponse (etcd's api/etcdserverpb/rpc.proto); header (1) and version (4) are skipped. */
const REMAINING_BYTES = 2;
const BLOB = 3;
const VARINT_BYTES_MAX = 10;
const LENGTH_BYTES = 4;

/** Meaning of the next byte: part of gRPC's prefix (a flag, then a length of 4 bytes) or of a message's fields. */
type Step = 'flag' | 'messageLength' | 'tag' | 'varint' | 'fieldLength';

/**
 * Parses the Snapshot response stream as it arrives, in chunks that may be split at any position. It reads gRPC's length-prefixed messages
 * and their fields. A blob is passed on in the pieces in which it arrives, so no message is ever assembled in memory. Of the other fields,
 * only numbers are kept.
 */
export class SnapshotScanner {
  /** The field `remaining_bytes` of the newest SnapshotResponse, or -1 before the first one. */
  remainingBytes = -1;
  /** The size of the `blob` of that response. */
  lastBlobBytes = 0;
  /** The total bytes of snapshot data (`blob` fields) received so far. */
  blobBytes = 0;
  readonly #onBlob: OnBlob;
  readonly #messageBytesMax: number;
  #step: Step = 'flag';
  /** The number that is being read, the factor of its next byte in a varint, and the count of its bytes so far. */
  #number = 0;
  #scale = 1;
  #numberBytes = 0;
  #field = 0;
  /** The bytes of the current message that have not been read yet. */
  #messageLeft = 0;
  /** The remaining bytes of the current field, which are passed on (a blob) or skipped. */
  #fieldLeft = 0;
  #inBlob = false;
  #blobSeen = false;

  constructor(onBlob: OnBlob, messageBytesMax: number) {
    this.#onBlob = onBlob;
    this.#messageBytesMax = messageBytesMax;
  }

  /** True between two messages, and false while a message is partly parsed. */
  get betweenMessages(): boolean {
    return this.#step === 'flag';
  }

  /** @throws EtcdOpsError ETCD_FAILED when the bytes are malformed, LIMIT_EXCEEDED; blobs before the error have already been passed on. */
  push(chunk: Buffer): void {
    let position = 0;
    while (position < chunk.length) {
      if (this.#fieldLeft > 0) position = this.#consumeField(chunk, position);
      else this.#readByte(chunk[position++]!);
    }
  }

  /** Passes on or skips as much of the current field as the chunk has, and returns the position after that. */
  #consumeField(chunk: Buffer, start: number): number {
    const end = Math.min(start + this.#fieldLeft, chunk.length);
    const length = end - start;
    this.#fieldLeft -= length;
    this.#messageLeft -= length;
    if (this.#inBlob) {
      this.blobBytes += length;
      this.#onBlob(chunk, start, end);
    }
    if (this.#fieldLeft === 0) this.#expectNextField();
    return end;
  }

  #readByte(byte: number): void {
    switch (this.#step) {
      case 'flag':
        if (byte !== 0) {
          throw malformed(byte === 1 ? 'it is compressed' : `${byte} is not a valid gRPC compression flag`);
        }
        this.#expect('messageLength');
        return;
      case 'messageLength':
        this.#number = this.#number * 0x100 + byte;
        if (++this.#numberBytes === LENGTH_BYTES) this.#beginMessage(this.#number);
        return;
      default:
        this.#readVarintByte(byte);
    }
  }

  #expect(step: Step): void {
    this.#step = step;
    this.#number = 0;
    this.#scale = 1;
    this.#numberBytes = 0;
  }

  #beginMessage(length: number): void {
    if (length > this.#messageBytesMax) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', {
        message: `A message of ${length} bytes is larger than the limit of ${this.#messageBytesMax} bytes`,
      });
    }
    this.#messageLeft = length;
    this.remainingBytes = 0;
    this.lastBlobBytes = 0;
    this.#blobSeen = false;
    this.#expectNextField();
  }

  #readVarintByte(byte: number): void {
    this.#messageLeft--;
    if (++this.#numberBytes > VARINT_BYTES_MAX) throw malformed(`a number is longer than ${VARINT_BYTES_MAX} bytes`);
    // Beyond 2^53 the number loses precision, but it still exceeds every limit that it is compared with.
    this.#number += (byte & 0x7f) * this.#scale;
    this.#scale *= 0x80;
    if (byte < 0x80) this.#endVarint(this.#number);
    else if (this.#messageLeft === 0) throw malformed('it ends inside a number');
  }

  /** Uses a complete varint as what the current step expects: a tag, the length of a field, or a value. */
  #endVarint(value: number): void {
    switch (this.#step) {
      case 'tag':
        this.#readTag(value);
        return;
      case 'fieldLength':
        if (value > this.#messageLeft) {
          throw malformed(`a field declares ${value} bytes, but only ${this.#messageLeft} are left`);
        }
        this.#beginFieldBytes(value, this.#field === BLOB);
        return;
      default:
        if (this.#field === REMAINING_BYTES) {
          if (!Number.isSafeInteger(value)) throw malformed('a number is larger than 2^53 or negative');
          this.remainingBytes = value;
        }
        this.#expectNextField();
    }
  }

  #readTag(tag: number): void {
    if (tag < 8 || tag > 0xffff_ffff) throw malformed(`${tag} is not a field tag`);
    this.#field = tag >>> 3;
    switch (tag & 7) {
      case WIRE_VARINT:
        this.#expectMore('varint');
        return;
      case WIRE_BYTES:
        this.#expectMore('fieldLength');
        return;
      case WIRE_FIXED64:
        this.#skipFixed(8);
        return;
      case WIRE_FIXED32:
        this.#skipFixed(4);
        return;
      default:
        throw malformed(`${tag & 7} is not a wire type`);
    }
  }

  #expectMore(step: Step): void {
    if (this.#messageLeft === 0) throw malformed('it ends after a tag');
    this.#expect(step);
  }

  #skipFixed(length: number): void {
    if (length > this.#messageLeft) throw malformed('it ends inside a fixed-width number');
    const isBlob = false;
    this.#beginFieldBytes(length, isBlob);
  }

  #beginFieldBytes(length: number, isBlob: boolean): void {
    if (isBlob) {
      // Protobuf would use the last value of a field that occurs twice, but the first blob has already been passed on.
      if (this.#blobSeen) throw malformed('it has two blob fields');
      this.#blobSeen = true;
      this.lastBlobBytes = length;
    }
    this.#inBlob = isBlob;
    this.#fieldLeft = length;
    if (length === 0) this.#expectNextField();
  }

  /** Expects another tag, or the prefix of the next message if this message is finished. */
  #expectNextField(): void {
    this.#expect(this.#messageLeft > 0 ? 'tag' : 'flag');
  }
}
