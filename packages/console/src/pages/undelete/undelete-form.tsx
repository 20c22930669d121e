import type { UndeleteDone, UndeleteSummary, UndeleteLine, UndeleteBody } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ApiProblem, askLines, momentPath } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { readableKey } from '../keys/readable.ts';
import { Field } from '../live/field.tsx';
import { refreshLive } from '../live/use-live.ts';
import { Form } from '../parts/form.tsx';
import { Icon } from '../parts/icon.tsx';
import { TitledList } from '../parts/show-all.tsx';
import { mustWait, PlanNeeds } from './plan-needs.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';
import { WriteProgress } from './write-progress.tsx';

interface UndeleteFormProps {
  route: ClusterRoute;
  plan: UndeleteSummary;
  request: Omit<UndeleteBody, 'plan'>;
  /** Whether the previewed changes are outdated, because the user has changed an option. */
  isOld: boolean;
  /** Plans the undelete again with the current options. */
  onCompare: () => void;
}

type WriteState = UndeleteLine | undefined;

interface Writing<Body> {
  writeState: WriteState;
  error: Error | undefined;
  isBusy: boolean;
  write: (request: Body) => Promise<void>;
  /** Clears the outcome of the last write. */
  forget: () => void;
}

/**
 * Asks the server to apply an undelete (`/return`) or a rollback, and tracks the progress that it streams back.
 * @param options The options of the form. If they change after a write, its outcome is cleared, so that the form offers the next write.
 */
export function useWriting<Body extends object>(
  { cluster, at }: ClusterRoute,
  apiPath: '/return' | '/rollback',
  options?: object,
): Writing<Body> {
  const queries = useQueryClient();
  const [writeState, setWriteState] = useState<WriteState>();
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const optionsText = JSON.stringify(options);
  const [shownOptions, setShownOptions] = useState(optionsText);
  if (shownOptions !== optionsText) {
    setShownOptions(optionsText);
    if (writeState?.state === 'done') setWriteState(undefined);
  }
  const write = async (request: Body): Promise<void> => {
    setBusy(true);
    setError(undefined);
    let lastLine: WriteState;
    try {
      const lines = askLines<UndeleteLine>(momentPath(cluster, at!, apiPath), request);
      for await (const line of lines) setWriteState((lastLine = line));
      if (lastLine?.state === 'failed') throw new ApiProblem(lastLine.problem);
      if (lastLine?.state !== 'done') {
        throw new TypeError('The response of the server ended before the keys were written');
      }
      // The write has made all previews of this cluster outdated.
      void queries.invalidateQueries({ queryKey: ['plan', cluster] });
    } catch (failure) {
      setWriteState(undefined);
      setError(failure as Error);
    } finally {
      setBusy(false);
      refreshLive(queries);
    }
  };
  const forget = (): void => {
    setWriteState(undefined);
    setError(undefined);
  };
  return { writeState, error, isBusy, write, forget };
}

/**
 * The form that confirms and starts an undelete, and shows its progress. `plan.returns` counts the deleted keys to restore. `plan.plan`
 * identifies the plan that the user saw.
 */
export function UndeleteForm({ route, plan, request, isOld, onCompare }: UndeleteFormProps): ReactNode {
  const texts = useUndeleteTexts();
  const common = useTexts();
  const { cluster } = route;
  const { returns, overwritten, terminating = [], otherCluster } = plan;
  const [typed, setTyped] = useState('');
  const [allowOtherCluster, setAllowOtherCluster] = useState(false);
  const { writeState, error, isBusy, write, forget } = useWriting<UndeleteBody>(route, '/return', request);
  const compare = (): void => {
    forget();
    setTyped('');
    onCompare();
  };
  if (writeState?.state === 'done') return <Done route={route} writeState={writeState} onCompare={compare} />;
  // Overwriting requires typing the cluster's name, and writing into another cluster requires the checkbox.
  const isConfirmed = (overwritten === 0 || typed === cluster) && (otherCluster === undefined || allowOtherCluster);
  const hasWork = returns + overwritten > 0 || plan.volumes !== undefined;
  const submit = (): void => {
    if (isConfirmed && !isBusy && !isOld) {
      void write({ ...request, plan: plan.plan!, ...(allowOtherCluster && { allowOtherCluster }) });
    }
  };
  return (
    <Form className="undelete-form" onSubmit={submit}>
      {plan.guessedTtl !== undefined && (
        <p className="plan-warning">{texts.guessedTtl(plan.guessedTtl.keys, plan.guessedTtl.seconds)}</p>
      )}
      {otherCluster !== undefined && (
        <label className="overwrite">
          <input
            type="checkbox"
            checked={allowOtherCluster}
            onChange={() => setAllowOtherCluster(!allowOtherCluster)}
          />
          <strong>{texts.otherCluster(otherCluster.backups, otherCluster.live)}</strong>
        </label>
      )}
      {overwritten > 0 && (
        <Field label={texts.typeName(cluster, overwritten)} value={typed} onChange={(text) => setTyped(text.trim())} />
      )}
      <PlanNeeds plan={plan} />
      {terminating.length > 0 && (
        <button type="button" className="button" disabled={isOld} onClick={compare}>
          {texts.compareAgain}
        </button>
      )}
      <button
        type="submit"
        className="button main past"
        disabled={!isConfirmed || isBusy || isOld || mustWait(plan) || !hasWork}
      >
        {texts.button(returns + overwritten)}
      </button>
      <WriteProgress
        writeState={writeState}
        isBusy={isBusy}
        error={error}
        label={texts.title}
        openingText={common.opening}
      />
      {error !== undefined && (
        <button type="button" className="button" onClick={compare}>
          {texts.compareAgain}
        </button>
      )}
      {!isBusy && (
        <p className="soft small">{request.kubeTarget === undefined ? `${texts.how} ${texts.undo}` : texts.how}</p>
      )}
    </Form>
  );
}

function Done(props: { route: ClusterRoute; writeState: UndeleteDone; onCompare: () => void }): ReactNode {
  const { route, writeState, onCompare } = props;
  const { written, verified = written, changedMeanwhile, vanished = [], refused = [], missing = 0 } = writeState;
  const texts = useUndeleteTexts();
  return (
    <div className="undelete-form" role="status">
      <p className={missing === 0 ? 'restored' : undefined}>
        {missing === 0 && <Icon sign="check" />}
        <strong>{texts.done(verified)}</strong>
      </p>
      {missing > 0 && <p className="plan-warning">{texts.missing(missing)}</p>}
      <TitledList
        title={texts.meanwhile(changedMeanwhile.length)}
        lines={changedMeanwhile.map((key) => readableKey(key))}
      />
      <TitledList
        title={texts.refused(refused.length)}
        lines={refused.map(({ key, message }) => `${readableKey(key)}: ${message}`)}
      />
      <TitledList
        title={texts.vanished(vanished.length)}
        lines={vanished.map(({ key, reason }) => `${readableKey(key)} (${texts.vanishedWith[reason] ?? reason})`)}
      />
      <a
        className="button main past"
        href={hrefOf({ ...route, page: 'keys', at: undefined, since: undefined, select: undefined })}
      >
        {texts.see}
      </a>
      <button type="button" className="button" onClick={onCompare}>
        {texts.compareAgain}
      </button>
    </div>
  );
}
