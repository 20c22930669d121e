import type { PlanRequest, Selection } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { hrefOf, type ClusterPlace } from '../base/place.ts';
import { usePreferences } from '../base/preferences.ts';
import { useSettled } from '../base/use-settled.ts';
import { Field } from '../live/field.tsx';
import { useRollbackTexts } from '../rollback/rollback-texts.ts';

const TYPING_MS = 700;
const TEXTS = {
  en: {
    namespace: 'Restore into another namespace',
    prefix: 'Restore below another prefix',
    hint: 'empty: where they were',
  },
  zh: { namespace: '恢复到另一个命名空间', prefix: '恢复到另一个前缀之下', hint: '留空则恢复到原位置' },
};

export interface Destination {
  /** The fields of the plan's request. */
  fields: Pick<PlanRequest, 'toPrefix' | 'toNamespace'>;
  /** The plan is not yet for what is typed. */
  isTyping: boolean;
  typed: string;
  setTyped: (text: string) => void;
}

/** Where the keys are restored, if not in their old place. */
export function useDestination(select: Selection): Destination {
  const [typed, setTyped] = useState('');
  const settled = useSettled(typed, TYPING_MS);
  const fields = settled === '' ? {} : 'namespace' in select ? { toNamespace: settled } : { toPrefix: settled };
  return { fields, isTyping: typed !== settled, typed, setTyped };
}

/** Offers to restore beside the original, and to roll back instead. */
export function OtherWays({
  place,
  select,
  destination,
  isRunning,
}: {
  place: ClusterPlace;
  select: Selection;
  destination: Destination;
  isRunning: boolean;
}): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const rollback = useRollbackTexts();
  if ('deletion' in select) return null;
  return (
    <div className="elsewhere">
      <Field
        label={'namespace' in select ? texts.namespace : texts.prefix}
        hint={texts.hint}
        value={destination.typed}
        onChange={(text) => destination.setTyped(text.trim())}
      />
      {isRunning && (
        <>
          <a
            className="button"
            href={hrefOf({ ...place, page: 'rollback', select: JSON.stringify(select), release: undefined })}
          >
            {rollback.open}
          </a>
          <p className="soft small">{rollback.openWhy}</p>
        </>
      )}
    </div>
  );
}
