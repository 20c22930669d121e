import type { UndeleteSummary, LiveValue, ShownValue, Value } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask, momentPath } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { NowHead, ThenHead } from '../keys/diff-view.tsx';
import { HiddenSecret } from '../keys/hidden-secret.tsx';
import { readableKey } from '../keys/readable.ts';
import { ValueDiff } from '../keys/shown-value.tsx';
import { formsOf } from '../keys/value-forms.ts';
import { livePath } from '../live/use-live.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { ShowAll } from '../parts/show-all.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';

/** The two states that are compared. `at` is the revision to restore from, as `revision@timeline`. */
interface Sides {
  cluster: string;
  at: string;
  /** Name of the chosen point in time. */
  thenName: string;
  /** The id of the newest backup, or undefined to compare with the running cluster. */
  now: string | undefined;
}

/**
 * Lists the keys that were selected for an undelete and have changed since the chosen point in time. A key's values are fetched only when
 * the user expands the key, so that each read is authorised and audited.
 */
export function Differences({
  plan,
  onShowAll,
  ...sides
}: Sides & { plan: UndeleteSummary; onShowAll: () => void }): ReactNode {
  const texts = useUndeleteTexts();
  const { different = [], overwritten, changed, comparedWith } = plan;
  if (different.length === 0) return null;
  const unlistedCount = overwritten + changed - different.length;
  return (
    <>
      <h2>{overwritten > 0 ? texts.lostByOverwriting : texts.changedSince}</h2>
      {different.map(({ key, name }) => (
        <Difference key={key} {...sides} name={name} keyName={key} revision={comparedWith.revision} />
      ))}
      <ShowAll more={unlistedCount} onShow={onShowAll} />
    </>
  );
}

type KeyProps = Sides & { keyName: string; revision: number };

function Difference({ name, ...props }: KeyProps & { name: string }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="difference" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{readableKey(name)}</summary>
      {isOpen && <BothValues {...props} label={readableKey(name)} />}
    </details>
  );
}

function BothValues({ label, thenName, ...props }: KeyProps & { label: string }): ReactNode {
  const texts = useTexts();
  const [revealsSecrets, setRevealsSecrets] = useState(false);
  const { data, error, refetch } = useQuery({
    queryKey: ['plan-values', props, revealsSecrets],
    queryFn: async () => await readBoth(props, revealsSecrets),
    gcTime: 0,
    staleTime: Infinity,
  });
  if (error !== null) return <Failure error={error} onRetry={() => void refetch()} />;
  if (data === undefined) return <Waiting>{texts.loading}</Waiting>;
  const { past: then, now, isHidden } = data;
  if (isHidden) {
    return <HiddenSecret cluster={props.cluster} value={(then ?? now)!} onReveal={() => setRevealsSecrets(true)} />;
  }
  // Use the first display format that both values support.
  const form = formsOf(then).find((candidate) => now === undefined || formsOf(now).includes(candidate)) ?? 'hex';
  const heads = [<ThenHead name={thenName} />, <NowHead />] as const;
  return <ValueDiff form={form} before={then} after={now} heads={heads} label={label} />;
}

/** Fetches a key's past value and its current one. The current value comes from the newest backup, or from the running cluster. */
async function readBoth(
  props: Omit<KeyProps, 'thenName'>,
  revealsSecrets: boolean,
): Promise<{ past: ShownValue | undefined; now: ShownValue | undefined; isHidden: boolean }> {
  const { cluster, at, now, keyName: key, revision } = props;
  const query = { key, since: now, secrets: revealsSecrets ? undefined : 'hide' };
  const { value, since, isHidden = false } = await ask<Value>(momentPath(cluster, at, '/value'), query);
  if (now !== undefined) return { past: value, now: since, isHidden };
  const live = await ask<LiveValue>(livePath(cluster, revealsSecrets ? '/secret-value' : '/value'), { key, revision });
  return { past: value, now: live.value, isHidden: isHidden || live.isHidden };
}
