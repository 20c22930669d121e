export const FAULTS = [
  'store-refuses',
  'store-silent',
  'state-damaged',
  'disk-tight',
  'power-cut',
  'etcd-lost',
  'restart',
  'host-lost',
  'compaction',
] as const;
export type Fault = (typeof FAULTS)[number];

export interface Write {
  key: string;
  value: string;
  revision: number;
}

/** A stream of this size counts as long, so its capture may pause when the disk is nearly full. */
export const LONG_STREAM_BYTES = 8 * 2 ** 20;

/**
 * The client's record of its acknowledged writes, and of where a faultless product would have each of them. It knows
 * only the writes and the faults, and never what the product did. README.md has its rules in words.
 */
export class Ledger {
  readonly writes: Write[] = [];
  hasEtcd = true;
  hasStore = true;
  readonly #inEtcd = new Set<Write>();
  readonly #waiting = new Set<Write>();
  readonly #stored = new Set<Write>();
  #hosts: number;
  /** Whether the host that wrote last lives, and has its state directory. */
  #hasWriter = true;
  #isTight = false;

  constructor(hosts: number) {
    this.#hosts = hosts;
  }

  /** The writes that a host could have captured, but not yet stored. */
  get waiting(): Write[] {
    return [...this.#waiting];
  }

  /** The revisions that must be restorable. */
  get owed(): number[] {
    return this.writes.filter((write) => this.#stored.has(write)).map(({ revision }) => revision);
  }

  noteWrite(write: Write): void {
    this.writes.push(write);
    this.#inEtcd.add(write);
  }

  noteFault(fault: Fault): void {
    if (fault === 'store-refuses' || fault === 'store-silent') this.hasStore = false;
    if (fault === 'disk-tight') this.#isTight = true;
    if (fault === 'host-lost') this.#hosts--;
    if (fault === 'host-lost' || fault === 'state-damaged') {
      this.#waiting.clear();
      this.#hasWriter = false;
    }
    if (fault === 'etcd-lost' || this.#hosts === 0) this.hasEtcd = false;
    if (fault === 'compaction' || !this.hasEtcd) this.#inEtcd.clear();
  }

  /** Records that the hosts have had enough time to capture all writes in etcd. */
  allowCapture(): void {
    this.#hasWriter ||= this.hasStore;
    const bytes = this.waiting.reduce((sum, { value }) => sum + value.length, 0);
    if (!this.#hasWriter || (this.#isTight && !this.hasStore && bytes >= LONG_STREAM_BYTES)) return;
    for (const write of this.#inEtcd) {
      if (!this.#stored.has(write)) this.#waiting.add(write);
    }
  }

  /** Records that the hosts have also had enough time to upload the captured writes. */
  allowStoring(): void {
    this.allowCapture();
    if (!this.hasStore) return;
    for (const write of this.#waiting) this.#stored.add(write);
    this.#waiting.clear();
  }
}
