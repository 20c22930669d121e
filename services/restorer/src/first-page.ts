/** The maximum size of a page, which must fit into one NATS message. The default limit of NATS is 1 MiB. */
const PAGE_BYTES_MAX = 400 * 1024;

/** Returns as many of the first items as fit into one reply, but always at least one item. */
export function firstPage<Item>(items: Item[]): Item[] {
  let bytes = 0;
  const end = items.findIndex((item) => (bytes += Buffer.byteLength(JSON.stringify(item))) > PAGE_BYTES_MAX);
  return end < 0 ? items : items.slice(0, Math.max(1, end));
}
