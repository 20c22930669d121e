import type { UndeleteSummary, Selection } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { readable } from '../keys/readable.ts';
import { useUndeleteTexts } from './undelete-texts.ts';

/** The kind that is always restored, whichever kinds the user chooses: the Namespace object itself. */
const ALWAYS_RESTORED = 'namespaces';

interface KindChoice {
  /** All Kubernetes kinds that an undelete of the whole namespace would include. */
  all: readonly string[];
  kept: readonly string[];
}

interface Kinds {
  /** The selection, narrowed to the chosen kinds. */
  select: Selection;
  choice: KindChoice | undefined;
  setChoice: (choice: KindChoice) => void;
}

/** Keeps the Kubernetes kinds that the user has chosen, and narrows the undelete of a namespace to them. */
export function useKinds(unfiltered: Selection): Kinds {
  const [choice, setChoice] = useState<KindChoice>();
  const select =
    choice !== undefined && 'namespace' in unfiltered ? { ...unfiltered, kinds: [...choice.kept] } : unfiltered;
  return { select, choice, setChoice };
}

/** Lets the user exclude kinds from the undelete plan of a namespace. */
export function KindChoices({ plan, kinds }: { plan: UndeleteSummary; kinds: Kinds }): ReactNode {
  const texts = useUndeleteTexts();
  const { select, choice, setChoice } = kinds;
  // Once the user has chosen, the plan lists only the kept kinds, so the full list is taken from the choice.
  const all = choice?.all ?? plan.groups.map(({ name }) => name).filter((name) => name !== ALWAYS_RESTORED);
  if (!('namespace' in select) || all.length < 2) return null;
  const kept = choice?.kept ?? all;
  // Flip `kind`, and keep the state of the others.
  const toggle = (kind: string): void =>
    setChoice({ all, kept: all.filter((one) => kept.includes(one) !== (one === kind)) });
  return (
    <details className="kinds">
      <summary>{texts.fewerKinds}</summary>
      {all.map((kind) => (
        <label key={kind} className="check">
          <input
            type="checkbox"
            checked={kept.includes(kind)}
            // At least one kind must stay selected.
            disabled={kept.length === 1 && kept[0] === kind}
            onChange={() => toggle(kind)}
          />
          {readable(kind)}
        </label>
      ))}
    </details>
  );
}
