import { asHex, keyBytes, keyText, type Kubernetes, type MomentFacts, type UndeletePlan } from '@etcd-ops/core';
import type { BringBackPlan, PlanRequest, Selection } from '@etcd-ops/http-api';

const EXAMPLES_MAX = 12;
const DIFFERENT_MAX = 100;

type Step = Pick<UndeletePlan['steps'][number], 'key' | 'object' | 'action'>;
type LeftOut = Pick<UndeletePlan['leftOut'][number], 'key' | 'object' | 'reason'>;
type Summed = Pick<BringBackPlan, 'returns' | 'overwritten' | 'changed' | 'groups' | 'leftOut' | 'different'>;

/** Sums up a plan for the pages, key by key, so that a large one need not be in memory. */
export class ReturnSummary {
  readonly #kubernetes: Kubernetes;
  readonly #groups = new Map<string, Summed['groups'][number]>();
  readonly #leftOut = new Map<string, Summed['leftOut'][number]>();
  readonly #different: NonNullable<Summed['different']> = [];

  constructor(kubernetes: Kubernetes) {
    this.#kubernetes = kubernetes;
  }

  addStep(step: Step): void {
    const { key, object, action } = step;
    // The kind as kubectl names it, which also selects it.
    const name = object === undefined ? folderOf(key) : this.#nameOf(step).split('/')[0]!;
    const group = this.#groups.get(name) ?? { name, returns: 0, overwritten: 0, examples: [] };
    this.#groups.set(name, group);
    group[action === 'create' ? 'returns' : 'overwritten']++;
    if (group.examples.length < EXAMPLES_MAX) group.examples.push(this.#nameOf(step));
    if (action !== 'create') this.#addDifferent(step);
  }

  addLeftOut(one: LeftOut): void {
    const { reason } = one;
    const group = this.#leftOut.get(reason) ?? { reason, keys: 0, examples: [] };
    this.#leftOut.set(reason, group);
    group.keys++;
    if (group.examples.length < EXAMPLES_MAX) group.examples.push(this.#nameOf(one));
    if (reason === 'changed') this.#addDifferent(one);
  }

  describe(): Summed {
    const groups = [...this.#groups.values()];
    return {
      returns: groups.reduce((sum, { returns }) => sum + returns, 0),
      overwritten: groups.reduce((sum, { overwritten }) => sum + overwritten, 0),
      changed: this.#leftOut.get('changed')?.keys ?? 0,
      groups,
      leftOut: [...this.#leftOut.values()],
      different: this.#different,
    };
  }

  #addDifferent(one: Pick<Step, 'key' | 'object'>): void {
    if (this.#different.length < DIFFERENT_MAX) {
      this.#different.push({ key: keyText(one.key), name: this.#nameOf(one) });
    }
  }

  #nameOf({ key, object }: Pick<Step, 'key' | 'object'>): string {
    return object === undefined ? keyText(key) : this.#kubernetes.describeLocation(object);
  }
}

function folderOf(key: Buffer): string {
  return keyText(key.subarray(0, key.lastIndexOf(0x2f) + 1));
}

/** Returns the words of the `etcd-ops undelete` that does the same. */
export function returnCommand(
  { select, overwrite }: Pick<PlanRequest, 'select' | 'overwrite'>,
  { revision, timeline = 0 }: Pick<MomentFacts, 'revision' | 'timeline'>,
  flags: readonly string[],
): string[] {
  // A file has no timelines.
  const place = ['--revision', String(revision), ...(timeline === 0 ? [] : ['--timeline', String(timeline)])];
  return ['etcd-ops', 'undelete', ...wordsOf(select), ...flags, ...place, ...(overwrite ? ['--overwrite'] : [])];
}

function wordsOf(select: Selection): string[] {
  if ('namespace' in select) {
    const { namespace, kinds } = select;
    return ['--namespace', namespace, ...(kinds === undefined ? [] : ['--kind', kinds.join(',')])];
  }
  if ('keys' in select) return select.keys.map(asWord);
  return 'key' in select ? [asWord(select.key)] : ['--prefix', asWord(select.prefix)];
}

/** Writes a key that begins like a flag as bytes (`\x2d...`). */
function asWord(key: string): string {
  return key.startsWith('-') ? asHex(keyBytes(key)) : key;
}
