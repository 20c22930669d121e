import type { BringBackPlan, BringBackProgress, BringBackRequest } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import { useState, type FormEvent, type ReactNode } from 'react';
import { ApiProblem, askLines, momentPath } from '../base/api.ts';
import { hrefOf, type ClusterPlace } from '../base/place.ts';
import { useTexts } from '../base/preferences.ts';
import { readable } from '../keys/readable.ts';
import { Field } from '../live/field.tsx';
import { refreshLive } from '../live/use-live.ts';
import { Failure } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { useReturnTexts } from './return-texts.ts';

const EXAMPLES_MAX = 20;

interface BringBackProps {
  place: ClusterPlace;
  plan: BringBackPlan;
  request: Omit<BringBackRequest, 'plan'>;
  /** The plan is that of an older choice. */
  isOld: boolean;
  /** Makes a new plan. */
  onCompare: () => void;
}

type Course = BringBackProgress | undefined;

interface Writing {
  course: Course;
  error: Error | undefined;
  isBusy: boolean;
  write: (request: BringBackRequest) => Promise<void>;
  /** Forgets how the last one ended. */
  forget: () => void;
}

/** Has the server write the keys, and follows it. */
function useWriting({ cluster, at }: ClusterPlace): Writing {
  const queries = useQueryClient();
  const [course, setCourse] = useState<Course>();
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const write = async (request: BringBackRequest): Promise<void> => {
    setBusy(true);
    setError(undefined);
    let last: Course;
    try {
      const lines = askLines<BringBackProgress>(momentPath(cluster, at!, '/return'), request);
      for await (const line of lines) setCourse((last = line));
      if (last?.state === 'failed') throw new ApiProblem(last.problem);
      if (last?.state !== 'done') throw new TypeError('The answer ended before the work did');
      void queries.invalidateQueries({ queryKey: ['plan', cluster] });
    } catch (failure) {
      setCourse(undefined);
      setError(failure as Error);
    } finally {
      setBusy(false);
      refreshLive(queries);
    }
  };
  const forget = (): void => {
    setCourse(undefined);
    setError(undefined);
  };
  return { course, error, isBusy, write, forget };
}

/** The button that writes the keys, its confirmation, and how far it is. */
export function BringBack({ place, plan, request, isOld, onCompare }: BringBackProps): ReactNode {
  const texts = useReturnTexts();
  const common = useTexts();
  const { cluster } = place;
  const { returns, overwritten, terminating = [] } = plan;
  const [typed, setTyped] = useState('');
  const { course, error, isBusy, write, forget } = useWriting(place);
  const compare = (): void => {
    forget();
    setTyped('');
    onCompare();
  };
  if (course?.state === 'done') return <Done place={place} course={course} onCompare={compare} />;
  const isConfirmed = overwritten === 0 || typed === cluster;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (isConfirmed && !isBusy && !isOld) void write({ ...request, plan: plan.plan! });
  };
  return (
    <form className="bring-back" onSubmit={submit}>
      {overwritten > 0 && (
        <Field label={texts.typeName(cluster, overwritten)} value={typed} onChange={(text) => setTyped(text.trim())} />
      )}
      {terminating.length > 0 && (
        <>
          <p className="plan-warning">{texts.terminating(terminating)}</p>
          <button type="button" className="button" disabled={isOld} onClick={compare}>
            {texts.compareAgain}
          </button>
        </>
      )}
      <button
        type="submit"
        className="button main past"
        disabled={!isConfirmed || isBusy || isOld || terminating.length > 0 || returns + overwritten === 0}
      >
        {texts.button(returns + overwritten)}
      </button>
      <div role="status">
        {course?.state === 'opening' && <p>{common.opening}</p>}
        {course?.state === 'writing' && (
          <>
            <p>{texts.writing(course.written, course.keys)}</p>
            <progress value={course.written} max={course.keys} aria-label={texts.title} />
          </>
        )}
        {isBusy && <p className="soft small">{texts.goesOn}</p>}
      </div>
      {error !== undefined && (
        <>
          <Failure error={error} />
          {!(error instanceof ApiProblem) && <p>{texts.lost}</p>}
          <button type="button" className="button" onClick={compare}>
            {texts.compareAgain}
          </button>
        </>
      )}
      {!isBusy && <p className="soft small">{`${texts.how} ${texts.undo}`}</p>}
    </form>
  );
}

function Done(props: {
  place: ClusterPlace;
  course: Extract<BringBackProgress, { state: 'done' }>;
  onCompare: () => void;
}): ReactNode {
  const { place, course, onCompare } = props;
  const { written, changedMeanwhile } = course;
  const texts = useReturnTexts();
  return (
    <div className="bring-back" role="status">
      <p className="restored">
        <Icon sign="check" />
        <strong>{texts.done(written)}</strong>
      </p>
      {changedMeanwhile.length > 0 && (
        <>
          <p>{texts.meanwhile(changedMeanwhile.length)}</p>
          <ul className="examples">
            {changedMeanwhile.slice(0, EXAMPLES_MAX).map((key) => (
              <li key={key}>{readable(key)}</li>
            ))}
            {changedMeanwhile.length > EXAMPLES_MAX && <li>+ {changedMeanwhile.length - EXAMPLES_MAX}</li>}
          </ul>
        </>
      )}
      <a
        className="button main past"
        href={hrefOf({ ...place, page: 'keys', at: undefined, since: undefined, select: undefined })}
      >
        {texts.see}
      </a>
      <button type="button" className="button" onClick={onCompare}>
        {texts.compareAgain}
      </button>
    </div>
  );
}
