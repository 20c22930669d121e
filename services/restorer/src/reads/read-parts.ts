import { asBase64, EtcdOpsError } from '@etcd-ops/core';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';

/** A part of a reply. It holds either top-level fields of the reply, or one entry of a list in the reply. */
export type ReadPart = { facts: Record<string, unknown> } | ListedPart;

export interface ListedPart {
  list: string;
  entry: Record<string, unknown>;
  /** Fields with bytes, which are sent as base64 and may be larger than a message. */
  bytes?: Record<string, Uint8Array | undefined>;
}

/** The fields and lists that are specific to one page of a reply. The fields that every page has are not included. */
export type PageContent = Record<string, unknown>;

/** Base64 needs four characters for three bytes. */
const BASE64_GROUP_BYTES = 3;
/** A reply holds two pages while it waits for its client, and their objects take three times the size of their JSON. */
const HELD_PAGES_FACTOR = 6;

/**
 * Splits a list entry that is too large for one page of a reply. All parts have the same fields, and every part except the last has
 * `continues` set.
 * @throws EtcdOpsError LIMIT_EXCEEDED if the entry does not fit even without its binary fields (`bytes`).
 */
function* splitEntry({ entry, bytes = {} }: ListedPart, sizeMax: number): Generator<object, void, undefined> {
  const fields = Object.entries(bytes).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const entryBytes = Buffer.byteLength(JSON.stringify(entry));
  // The 64 bytes leave space for the names of the binary fields, and for `continues`.
  const capacity = sizeMax - entryBytes - 64;
  const base64Bytes = fields.reduce((sum, [, value]) => sum + Math.ceil(value.length / BASE64_GROUP_BYTES) * 4, 0);
  if (base64Bytes <= capacity) {
    yield { ...entry, ...Object.fromEntries(fields.map(([name, value]) => [name, asBase64(value)])) };
    return;
  }
  const chunkBytes = Math.floor(capacity / 4) * BASE64_GROUP_BYTES;
  if (chunkBytes <= 0) {
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `A key is too long for a NATS message of ${sizeMax} bytes`,
      remedy: {
        en: 'Omit --nats to read the backups directly from the backup store.',
        zh: '请去掉 --nats，直接读取仓库。',
      },
    });
  }
  // Each part carries one chunk of one field. An empty field still gets a part.
  const chunks = fields.flatMap(([name, value]) =>
    Array.from({ length: Math.max(1, Math.ceil(value.length / chunkBytes)) }, (_, index) => ({
      [name]: asBase64(value.subarray(index * chunkBytes, (index + 1) * chunkBytes)),
    })),
  );
  for (const [index, chunk] of chunks.entries()) {
    yield { ...entry, ...chunk, ...(index < chunks.length - 1 ? { continues: true } : {}) };
  }
}

/** Gathers parts into pages of at most `sizeMax` bytes of JSON. */
export async function* pagesOf(
  parts: AsyncIterable<ReadPart>,
  sizeMax: number,
): AsyncGenerator<PageContent, void, undefined> {
  let page: PageContent = {};
  let size = 0;
  using memory = PLAN_MEMORY.begin();
  let isHeld = false;
  const append = (list: string, entry: object): void => {
    const entries = (page[list] ??= []) as object[];
    entries.push(entry);
  };
  for await (const part of parts) {
    if ('facts' in part) {
      page = { ...page, ...part.facts };
      size += Buffer.byteLength(JSON.stringify(part.facts));
      continue;
    }
    for (const entry of splitEntry(part, sizeMax)) {
      // The extra byte is the comma between entries.
      const added = Buffer.byteLength(JSON.stringify(entry)) + 1;
      if (size > 0 && size + added > sizeMax) {
        if (!isHeld) memory.hold(HELD_PAGES_FACTOR * sizeMax);
        isHeld = true;
        yield page;
        page = {};
        size = 0;
      }
      append(part.list, entry);
      size += added;
    }
  }
  yield page;
}
