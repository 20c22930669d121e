/** A map that evicts the least recently used values once their total size exceeds a limit. */
export class RecentlyUsed<Value> {
  readonly #sizeMax: number;
  readonly #entries = new Map<string, { value: Value; size: number }>();
  #size = 0;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  get(name: string): Value | undefined {
    const entry = this.#entries.get(name);
    if (entry !== undefined) this.set(name, entry.value, entry.size);
    return entry?.value;
  }

  set(name: string, value: Value, size: number): void {
    this.#forget(name);
    this.#entries.set(name, { value, size });
    this.#size += size;
    while (this.#size > this.#sizeMax) this.#forget(this.#entries.keys().next().value!);
  }

  #forget(name: string): void {
    this.#size -= this.#entries.get(name)?.size ?? 0;
    this.#entries.delete(name);
  }
}
