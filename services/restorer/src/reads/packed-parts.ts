import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import type { ReadPart } from './read-parts.ts';

const CHUNK_CHARACTERS = 256 * 1024;

/** The parts of a reply as compressed lines of JSON. A client may never ask for the later pages, so they should take little memory. */
export type PackedParts = readonly Buffer[];

/** Packs parts that have no `bytes`. */
export function packParts(...lists: Iterable<ReadPart>[]): PackedParts {
  const chunks: Buffer[] = [];
  let lines = '';
  const pack = (): void => {
    // The result is copied, because it is a view of a larger buffer.
    chunks.push(Buffer.from(deflateRawSync(lines, { level: 1 })));
    lines = '';
  };
  for (const list of lists) {
    for (const part of list) if ((lines += `${JSON.stringify(part)}\n`).length >= CHUNK_CHARACTERS) pack();
  }
  pack();
  return chunks;
}

/** Yields the parts again. Their memory counts towards the budget of plans until the reply is complete or has expired. */
export function* unpackParts(chunks: PackedParts): Generator<ReadPart, void, undefined> {
  using memory = PLAN_MEMORY.begin();
  memory.hold(chunks.reduce((sum, { length }) => sum + length, 0));
  for (const chunk of chunks) {
    for (const line of inflateRawSync(chunk).toString().split('\n').slice(0, -1)) yield JSON.parse(line) as ReadPart;
  }
}
