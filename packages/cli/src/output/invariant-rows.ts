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

/** Turns the statement of an invariant into a question: "not checked: whether the backups ...". */
const WHETHER = { en: 'whether ', zh: '' };

type Row = [state: string, description: string];

interface RowOptions {
  /** Selects the invariants in this state. */
  only?: Truth;
  /** The invariants whose feature is not configured. If such an invariant holds, it is shown as off instead of OK. */
  off?: readonly InvariantId[];
}

/** Returns a table row for each invariant, as `status` and `check` print them. */
export function invariantRows(invariants: Invariants, language: Language, { only, off = [] }: RowOptions): Row[] {
  const shown = INVARIANT_IDS.filter((id) => only === undefined || invariants[id] === only);
  return shown.map((id) => {
    const truth = invariants[id];
    if (truth === 'yes' && off.includes(id)) return [TRUTH_TEXTS.off[language], OFF_TEXTS[id]![language]];
    const state = TRUTH_TEXTS[truth][language];
    const statement = INVARIANT_TEXTS[id][language];
    if (truth === 'unknown') return [state, WHETHER[language] + statement];
    return [state, statement];
  });
}
