import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A WAL frame, as the drill parses it before damaging the log. Source: etcd server/storage/wal/encoder.go and walpb/record.proto. */
export interface Frame {
  path: string;
  offset: number;
  bytes: Buffer;
  /** The raft index, if the frame holds an entry. */
  index: number | undefined;
}

const ENTRY = 2;

export function readFrames(walDir: string): Frame[] {
  const names = readdirSync(walDir).filter((name) => name.endsWith('.wal'));
  return names.toSorted().flatMap((name) => {
    const path = join(walDir, name);
    const file = readFileSync(path);
    const frames: Frame[] = [];
    for (let offset = 0; offset + 8 <= file.length;) {
      const length = file.readUInt32LE(offset);
      const end = offset + 8 + Math.ceil(length / 8) * 8;
      if (length === 0 || end > file.length) break;
      const record = readFields(file.subarray(offset + 8, offset + 8 + length));
      const index = record.get(1) === ENTRY ? readFields(record.get(3) as Buffer).get(3) : undefined;
      frames.push({ path, offset, bytes: Buffer.from(file.subarray(offset, end)), index: index as number | undefined });
      offset = end;
    }
    return frames;
  });
}

/**
 * Returns the entries whose checksums can still be verified, and whether the log appears to end at its last intact frame. Each frame's
 * checksum continues from the previous frame's, so both frames must be intact.
 */
export function compareFrames(frames: readonly Frame[]): { provable: Set<number>; looksComplete: boolean } {
  const paths = new Set(frames.map(({ path }) => path));
  const files = new Map([...paths].map((path) => [path, existsSync(path) ? readFileSync(path) : Buffer.alloc(0)]));
  const isIntact = frames.map(({ path, offset, bytes }) =>
    bytes.equals(files.get(path)!.subarray(offset, offset + bytes.length)),
  );
  const provable = new Set<number>();
  for (const [at, { index }] of frames.entries()) {
    if (index === undefined) continue;
    if (isIntact[at] && isIntact[at - 1]) provable.add(index);
    else provable.delete(index);
  }
  const last = frames[isIntact.lastIndexOf(true)];
  const rest = last && files.get(last.path)!.subarray(last.offset + last.bytes.length);
  return { provable, looksComplete: rest !== undefined && (rest.length < 8 || rest.equals(Buffer.alloc(rest.length))) };
}

function readFields(message: Buffer): Map<number, number | Buffer> {
  const fields = new Map<number, number | Buffer>();
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let scale = 1; at < message.length; scale *= 128) {
      value += (message[at]! % 128) * scale;
      if (message[at++]! < 128) break;
    }
    return value;
  };
  while (at < message.length) {
    const [tag, value] = [varint(), varint()];
    fields.set(tag >> 3, tag % 8 === 2 ? message.subarray(at, (at += value)) : value);
  }
  return fields;
}
