import type { Timeline } from '@etcd-ops/http-api';
import { ValueError, type LocalizedText } from '@etcd-ops/texts';
import { parsePinName } from '@etcd-ops/texts/parse';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ApiProblem, ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { TaskFailure } from '../cluster/task-failure.tsx';
import { useClusterState } from '../cluster/use-cluster-state.ts';
import { useStartedTask } from '../cluster/use-started-task.ts';
import { Failure } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { useBackupTexts } from './backup-texts.ts';

/** The form that takes a full snapshot. A named snapshot is also pinned, as with `etcd-ops backup --name`. */
export function BackUp({ cluster, pins }: { cluster: string; pins: Timeline['pins'] }): ReactNode {
  const texts = useBackupTexts();
  const { language } = usePreferences();
  const queries = useQueryClient();
  const { isLimited, note, noteId } = useRoleLimit('operate', cluster);
  const [typed, setTyped] = useState('');
  const [mistake, setMistake] = useState<LocalizedText>();
  // The server only queues a backup without a name, but it awaits a named one.
  const plain = useStartedTask(cluster, 'full');
  const named = useMutation({
    mutationFn: async (name: string) => await ask(clusterPath(cluster, 'backups'), {}, { name }),
    onSuccess: () => setTyped(''),
  });
  const submit = (): void => {
    const name = typed.trim();
    const nameMistake = findNameMistake(name);
    setMistake(nameMistake);
    plain.start.reset();
    named.reset();
    if (name === '') plain.start.mutate();
    else if (nameMistake === undefined) named.mutate(name);
  };
  // If a proxy has timed out the request, the server still finishes the backup. A pin with its name then shows that it is done.
  const wasTimedOut = named.isError && !(named.error instanceof ApiProblem);
  const isPinned = named.isSuccess || (wasTimedOut && pins.some(({ name }) => name === named.variables));
  const isDone = isPinned || plain.task?.state === 'done';
  useEffect(() => {
    if (isDone) void queries.invalidateQueries({ queryKey: ['timeline', cluster] });
  }, [isDone, queries, cluster]);
  const isSending = named.isPending || plain.start.isPending;
  const isUnderWay = isSending || plain.isUnderWay;
  // A failed attempt may also belong to an earlier snapshot, for which this backup has to wait.
  const { data: state } = useClusterState(cluster, isUnderWay || plain.isBusy);
  const retried = state?.tasks.find(({ kind, isRetried }) => kind === 'full' && isRetried === true)?.failure;
  const hasFailed = plain.task?.state === 'failed';
  const failure = isUnderWay || plain.isBusy ? retried : hasFailed ? plain.task?.failure : undefined;
  const error = isPinned ? null : (named.error ?? plain.error);
  const describe = (): string | undefined => {
    if (plain.isBusy) return texts.busy;
    if (isUnderWay) return failure === undefined ? texts.backingUp : texts.retrying;
    if (isDone) return isPinned ? texts.backedUp(named.variables) : texts.done;
    if (plain.task !== undefined) return hasFailed ? texts.failed : texts.outcomeUnknown;
    return wasTimedOut ? texts.mayGoOn : mistake?.[language];
  };
  return (
    <div className="back-up">
      <Form className="pin-form" onSubmit={submit}>
        <input
          aria-label={texts.backupName}
          aria-invalid={mistake !== undefined}
          placeholder={texts.backupName}
          value={typed}
          disabled={isLimited}
          onChange={({ target }) => setTyped(target.value)}
        />
        <button type="submit" className="button" disabled={isLimited || isSending} aria-describedby={noteId}>
          {texts.backUp}
        </button>
      </Form>
      <p aria-live="polite" className={failure === undefined ? 'soft small' : 'late'}>
        {describe()}
      </p>
      {failure !== undefined && <TaskFailure failure={failure} />}
      {note}
      {error !== null && <Failure error={error} />}
    </div>
  );
}

function findNameMistake(name: string): LocalizedText | undefined {
  try {
    if (name !== '') parsePinName(name);
    return undefined;
  } catch (error) {
    if (error instanceof ValueError) return error.said;
    throw error;
  }
}
