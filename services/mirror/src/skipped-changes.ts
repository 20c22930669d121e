import { hash } from 'node:crypto';
import { comparePages, type Difference } from '@etcd-ops/etcd-client/mirror-records';

type Comparison = Pick<Parameters<typeof comparePages>[0], 'moment' | 'keys' | 'mapping' | 'signal'>;

/**
 * Remembers the keys that differ between source and target on purpose, because the user skipped changes such as an accidental deletion.
 * `find` collects these keys by comparing the target with the source at the checkpoint's revision. `without` excludes them from a later
 * resync, unless the source has changed them again.
 */
export class SkippedChanges {
  /** Maps each key to a digest of its value at the source, or to '' if the source did not have the key. */
  readonly #values = new Map<string, string>();

  static async find(comparison: Comparison): Promise<SkippedChanges> {
    const skipped = new SkippedChanges();
    for await (const page of comparePages(comparison)) {
      for (const difference of page) skipped.#values.set(difference.key.toString('latin1'), digestOf(difference));
    }
    return skipped;
  }

  async *without(pages: AsyncIterable<Difference[]>): AsyncGenerator<Difference[], void, undefined> {
    for await (const page of pages) yield page.filter((difference) => !this.#has(difference));
  }

  #has(difference: Difference): boolean {
    const known = this.#values.get(difference.key.toString('latin1'));
    return known !== undefined && known === digestOf(difference);
  }
}

function digestOf({ value }: Difference): string {
  return value === undefined ? '' : hash('sha256', value, 'base64');
}
