/**
 * Serves one file over FUSE, in the order of the requests and at a set rate. It runs as a thread of `SlowDisk`, and may block.
 * Source of the layouts: Linux, include/uapi/linux/fuse.h.
 */
import { fstatSync, openSync, readSync, writeSync, writevSync } from 'node:fs';
import { constants } from 'node:os';
import { workerData } from 'node:worker_threads';

export interface DiskJob {
  /** The mounted descriptor of /dev/fuse. */
  channel: number;
  /** The file that holds the data. */
  backing: string;
  /** Its only element is the rate in MB/s, or 0 for no limit. */
  rate: Int32Array;
}

const OPCODES = { forget: 2, getattr: 3, open: 14, read: 15, write: 16, init: 26, interrupt: 36, batchForget: 42 };
const UNANSWERED = new Set([OPCODES.forget, OPCODES.interrupt, OPCODES.batchForget]);
const [BIG_WRITES, MAX_PAGES, DIRECT_IO] = [0x20, 0x40_0000, 1];
const [IN_HEADER_BYTES, OUT_HEADER_BYTES, WRITE_IN_BYTES] = [40, 16, 40];
const TRANSFER_BYTES_MAX = 1024 * 1024;
/** The disk makes up for this much of its own lateness, so that a busy processor does not lower its rate. */
const CREDIT_MS = 5;

const { channel, backing, rate } = workerData as DiskJob;
const file = openSync(backing, 'r+');
const [request, data] = [Buffer.alloc(2 * TRANSFER_BYTES_MAX), Buffer.alloc(TRANSFER_BYTES_MAX)];
let busyUntilMs = 0;

while (receive()) {
  const opcode = request.readUInt32LE(4);
  if (UNANSWERED.has(opcode)) continue;
  const body = answer(opcode, request.subarray(IN_HEADER_BYTES));
  const header = Buffer.from(request.subarray(0, OUT_HEADER_BYTES));
  header.writeUInt32LE(OUT_HEADER_BYTES + (body?.length ?? 0), 0);
  // The kernel takes ENOSYS for a success of FSYNC and FLUSH.
  header.writeInt32LE(body === undefined ? -constants.errno.ENOSYS : 0, 4);
  writevSync(channel, body === undefined ? [header] : [header, body]);
}

/** Returns false once the file is unmounted. */
function receive(): boolean {
  try {
    return readSync(channel, request) > 0;
  } catch {
    return false;
  }
}

function answer(opcode: number, input: Buffer): Buffer | undefined {
  switch (opcode) {
    case OPCODES.init: {
      const [major, minor] = [7, 28];
      return record(64, {
        0: major,
        4: minor,
        12: BIG_WRITES | MAX_PAGES,
        20: TRANSFER_BYTES_MAX,
        28: TRANSFER_BYTES_MAX / 4096,
      });
    }
    case OPCODES.getattr: {
      const [{ size, mode }, validSeconds, inode, links] = [fstatSync(file), 86_400, 1, 1];
      return record(104, {
        0: validSeconds,
        16: inode,
        24: size % 2 ** 32,
        28: Math.floor(size / 2 ** 32),
        76: mode,
        80: links,
      });
    }
    case OPCODES.open:
      return record(16, { 8: DIRECT_IO });
    case OPCODES.read:
    case OPCODES.write: {
      const [position, bytes] = [Number(input.readBigUInt64LE(8)), input.readUInt32LE(16)];
      occupy(bytes);
      if (opcode === OPCODES.read) return data.subarray(0, readSync(file, data, 0, bytes, position));
      return record(8, { 0: writeSync(file, input, WRITE_IN_BYTES, bytes, position) });
    }
    default:
      return undefined;
  }
}

/** Builds a structure from its 32-bit fields, by their offsets. */
function record(bytes: number, fields: Record<number, number>): Buffer {
  const buffer = Buffer.alloc(bytes);
  for (const [offset, value] of Object.entries(fields)) buffer.writeUInt32LE(value, Number(offset));
  return buffer;
}

function occupy(bytes: number): void {
  const [megabytes, nowMs] = [Atomics.load(rate, 0), performance.now()];
  if (megabytes === 0) return;
  busyUntilMs = Math.max(busyUntilMs, nowMs - CREDIT_MS) + bytes / (megabytes * 1_000);
  if (busyUntilMs > nowMs + 1) Atomics.wait(rate, 0, megabytes, busyUntilMs - nowMs);
}
