/** Maximum number of messages that are tracked individually. Beyond this limit, adjacent entries are merged. */
const MESSAGES_MAX = 256;

/**
 * Counts the lease TTLs that are not in the object store yet, for `status`. A TTL is counted in `asking` while the watcher fetches it from
 * etcd. Once it is published to the NATS event stream, it is counted in `waiting` until the uploader has uploaded that message.
 */
export class TtlBacklog {
  #published: { records: number; sequence: number }[] = [];
  /** Number of lease TTLs that are not published yet. */
  asking = 0;

  published(records: number, sequence: number): void {
    const last = this.#published.at(-1);
    if (last !== undefined && this.#published.length >= MESSAGES_MAX) {
      last.records += records;
      last.sequence = sequence;
    } else this.#published.push({ records, sequence });
  }

  /** Records that all messages up to this stream sequence have been uploaded. */
  durable(throughSequence: number): void {
    this.#published = this.#published.filter(({ sequence }) => sequence > throughSequence);
  }

  /** Returns the number of TTLs that have been published to NATS, but are not known to be uploaded. */
  get waiting(): number {
    return this.#published.reduce((sum, { records }) => sum + records, 0);
  }
}
