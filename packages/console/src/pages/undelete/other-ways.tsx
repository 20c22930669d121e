import type { PlanRequest, Selection } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { useSettled } from '../base/use-settled.ts';
import { Field } from '../live/field.tsx';
import { useRollbackTexts } from '../rollback/rollback-texts.ts';

/** The debounce delay for typing a destination, because each change plans the undelete again. */
const TYPING_MS = 700;
const TEXTS = {
  en: {
    namespace: 'Restore into another namespace',
    prefix: 'Restore under another prefix',
    hint: 'empty: original location',
    through: 'Write through',
    etcd: 'etcd of this cluster',
    apiServer: (name: string) => `API server ${name}`,
  },
  zh: {
    namespace: '恢复到另一个命名空间',
    prefix: '恢复到另一个前缀之下',
    hint: '留空则恢复到原位置',
    through: '写入途径',
    etcd: '本集群的 etcd',
    apiServer: (name: string) => `API server ${name}`,
  },
};

export interface Destination {
  /** The destination, as fields of the request that plans the undelete. */
  fields: Pick<PlanRequest, 'toPrefix' | 'toNamespace' | 'kubeTarget'>;
  /** Whether the user is still typing, so that `fields` lags behind the input. */
  isTyping: boolean;
  typed: string;
  setTyped: (text: string) => void;
  /** Selects the API server to write through. An empty name means etcd itself. */
  setKubeTarget: (name: string) => void;
}

/** Keeps the destination of an undelete: another namespace or prefix, and the API server to write through. */
export function useDestination(select: Selection): Destination {
  const [typed, setTyped] = useState('');
  const settled = useSettled(typed, TYPING_MS);
  const [kubeTarget, setKubeTarget] = useState('');
  const copyTarget = settled === '' ? {} : 'namespace' in select ? { toNamespace: settled } : { toPrefix: settled };
  const fields = { ...copyTarget, ...(kubeTarget !== '' && { kubeTarget }) };
  return { fields, isTyping: typed !== settled, typed, setTyped, setKubeTarget };
}

/** Offers the alternatives to an undelete in place: another namespace or prefix, writing through an API server, or a rollback. */
export function OtherWays({
  route,
  select,
  destination,
  isRunning,
  kubeTargets,
}: {
  route: ClusterRoute;
  select: Selection;
  destination: Destination;
  isRunning: boolean;
  /** The names of the available Kubernetes API servers. They come with the undelete plan, so they are undefined until it has loaded. */
  kubeTargets: readonly string[] | undefined;
}): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const rollback = useRollbackTexts();
  const { kubeTarget } = destination.fields;
  // If the selected API server fails, the undelete plan does not load, and neither does its list of servers. Keep the selector visible
  // anyway, so that the user can switch back.
  const targets = kubeTargets ?? (kubeTarget === undefined ? [] : [kubeTarget]);
  const apiServerField = targets.length > 0 && (
    <label className="field">
      {texts.through}
      <select value={kubeTarget ?? ''} onChange={({ target }) => destination.setKubeTarget(target.value)}>
        <option value="">{texts.etcd}</option>
        {targets.map((name) => (
          <option key={name} value={name}>
            {texts.apiServer(name)}
          </option>
        ))}
      </select>
    </label>
  );
  // For a selected deletion, only the choice of the API server is offered.
  if ('deletion' in select) return apiServerField && <div className="elsewhere">{apiServerField}</div>;
  return (
    <div className="elsewhere">
      {apiServerField}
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
            href={hrefOf({ ...route, page: 'rollback', select: JSON.stringify(select), release: undefined })}
          >
            {rollback.open}
          </a>
          <p className="soft small">{rollback.openWhy}</p>
        </>
      )}
    </div>
  );
}
