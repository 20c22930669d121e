import {
  INVARIANT_IDS,
  INVARIANT_TEXTS,
  OFF_TEXTS,
  TRUTH_TEXTS,
  type InvariantId,
  type Invariants,
  type Language,
  type Truth,
} from '@etcd-ops/texts';

const WHETHER = { en: 'whether ', zh: '' };

/**
 * Returns a table row for each invariant, with its state and description. If `only` is given, only the invariants in that state are
 * included.
 */
export function invariantRows(
  invariants: Invariants,
  language: Language,
  { only, off = [] }: { only?: Truth; off?: readonly InvariantId[] },
): [string, string][] {
  return INVARIANT_IDS.filter((id) => only === undefined || invariants[id] === only).map((id) =>
    invariants[id] === 'yes' && off.includes(id)
      ? [TRUTH_TEXTS.off[language], OFF_TEXTS[id]![language]]
      : [
          TRUTH_TEXTS[invariants[id]][language],
          `${invariants[id] === 'unknown' ? WHETHER[language] : ''}${INVARIANT_TEXTS[id][language]}`,
        ],
  );
}
