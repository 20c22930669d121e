import type { Timeline } from '@etcd-ops/http-api';
import { ValueError, type LocalizedText } from '@etcd-ops/texts';
import { parsePinName } from '@etcd-ops/texts/parse';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ApiProblem, ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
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
  const [mistake, setMistake] = useState<string>();
  const backup = useMutation({
    mutationFn: async (name: string) =>
      await (name === ''
        ? ask(clusterPath(cluster, 'tasks'), {}, { kind: 'full' })
        : ask(clusterPath(cluster, 'backups'), {}, { name })),
    onSuccess: () => {
      setTyped('');
      for (const query of ['state', 'timeline']) void queries.invalidateQueries({ queryKey: [query, cluster] });
    },
  });
  const submit = (): void => {
    const name = typed.trim();
    // Validate the name here, because the services would reject it only after taking the snapshot.
    const nameMistake = pins.some((pin) => pin.name === name) ? texts.nameTaken : findNameMistake(name)?.[language];
    setMistake(nameMistake);
    if (nameMistake === undefined) backup.mutate(name);
  };
  // Detect whether a proxy timed out the request for a named backup. The server still finishes the backup, and records its name in a pin.
  // The page therefore reports success once a pin with that name appears.
  const wasTimedOut = backup.isError && !(backup.error instanceof ApiProblem) && backup.variables !== '';
  const isDone = backup.isSuccess || (wasTimedOut && pins.some(({ name }) => name === backup.variables));
  // `backup.variables` is the submitted name. A backup without a name is only queued, and a named one is awaited.
  const successText = backup.variables ? texts.backedUp(backup.variables) : texts.started;
  const outcome = isDone ? successText : wasTimedOut && texts.mayGoOn;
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
        <button type="submit" className="button" disabled={isLimited || backup.isPending} aria-describedby={noteId}>
          {texts.backUp}
        </button>
      </Form>
      <p aria-live="polite" className="soft small">
        {mistake ?? (backup.isPending ? texts.backingUp : outcome)}
      </p>
      {note}
      {backup.error !== null && !isDone && <Failure error={backup.error} />}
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
