import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { isContainer } from '@etcd-ops/undo/deletions';

/** Matches keys against the patterns of --alarm-ignore, which name the namespaces, CRDs and keys whose deletion raises no alarm. */
export class IgnoredNames {
  /** Each pattern as latin1 text, like the keys, and split at each `*`. */
  readonly #patterns: readonly string[][];

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns.map((pattern) => Buffer.from(pattern).toString('latin1').split('*'));
  }

  /** A pattern can match the key, the name of a namespace or CRD, or the namespace of any other object. */
  has(key: string, location: ObjectLocation | undefined): boolean {
    const names = [key, isContainer(location) ? location?.name : location?.namespace];
    return this.#patterns.some((parts) => names.some((name) => name !== undefined && matchesGlob(name, parts)));
  }
}

/**
 * Matches a name against a glob pattern that is split at each `*`. The first and last parts are anchored, and the others follow in order.
 */
function matchesGlob(name: string, parts: readonly string[]): boolean {
  if (parts.length === 1) return name === parts[0];
  if (!name.startsWith(parts[0]!)) return false;
  let position = parts[0]!.length;
  for (const part of parts.slice(1, -1)) {
    const found = name.indexOf(part, position);
    if (found === -1) return false;
    position = found + part.length;
  }
  return name.length - parts.at(-1)!.length >= position && name.endsWith(parts.at(-1)!);
}

/**
 * Returns a glob pattern for similar names that a CI pipeline would generate, such as `ci-*` for `ci-417-api`. A part of the name counts as
 * generated if it has a digit or has no vowel, like the suffixes of `generateName`. If no part looks generated, the last word is assumed to
 * vary.
 */
export function patternOfName(name: string): { pattern: string; isGenerated: boolean } {
  const words = name.split('-');
  const firstGeneratedIndex = words.findIndex((word, index) => index > 0 && /\d|^[^aeiouy]{5,}$/.test(word));
  if (firstGeneratedIndex !== -1) {
    return { pattern: `${words.slice(0, firstGeneratedIndex).join('-')}-*`, isGenerated: true };
  }
  // A number directly after the first word, as in `pr417-api`, gives `pr*-api`.
  const numbered = /^([a-z]+)\d+(-.*)?$/.exec(name);
  if (numbered !== null) return { pattern: `${numbered[1]}*${numbered[2] ?? ''}`, isGenerated: true };
  return { pattern: words.length === 1 ? name : `${words.slice(0, -1).join('-')}-*`, isGenerated: false };
}
