import { Suspense, useState, type ReactNode } from 'react';
import { forgetUnsaved, useUnsaved } from '../base/unsaved.ts';
import { Waiting } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Editor } from './edit-pane.tsx';
import { Field } from './field.tsx';
import { LeaseFields, useNewLease } from './lease-fields.tsx';
import { inBothLanguages, useLiveTexts } from './live-texts.ts';
import type { Writes } from './use-writes.ts';

export interface NewKey {
  key: string;
  text: string;
}

/** The form that creates a key in the running cluster. It never overwrites an existing key. */
export function CreatePane(props: {
  cluster: string;
  /** The initial key, such as the chosen folder's prefix, and the initial value. */
  begin: NewKey;
  writes: Writes;
  onOpen: (key: string) => void;
  onEnd: () => void;
}): ReactNode {
  const texts = useLiveTexts();
  const { cluster, begin, writes } = props;
  const [key, setKey] = useState(begin.key);
  const lease = useNewLease(cluster);
  const [text, setText] = useState(begin.text);
  const [existingKey, setExistingKey] = useState<string>();
  useUnsaved(key !== begin.key || text !== begin.text, texts.leaveUnsaved);
  const canSave = key !== '' && lease.isRight && !writes.isBusy && !lease.isBusy;
  const save = async (): Promise<void> => {
    if (!canSave) return;
    // Grants a new lease if the user entered a TTL. An empty id means no lease, and undefined means that the grant failed.
    const leaseId = await lease.settle();
    if (leaseId === undefined) return;
    // An expected mod revision of 0 makes the write fail if the key exists.
    const change = { key, expect: 0, put: { text }, ...(leaseId === '' ? {} : { lease: leaseId }) };
    const answer = await writes.write(
      [change],
      inBothLanguages(({ created }) => created(key)),
    );
    if (answer?.outcome === 'done') {
      forgetUnsaved();
      props.onOpen(key);
    }
    // `changed` means that the expectation failed, so the key already exists.
    if (answer?.outcome === 'changed') setExistingKey(key);
  };
  return (
    <section className="value-pane edit" aria-labelledby="create-title">
      <h1 id="create-title">{texts.creating}</h1>
      <Form onSubmit={() => void save()}>
        <Field label={texts.keyName} value={key} focuses onChange={setKey} />
        <LeaseFields lease={lease} />
        <p className="field">{texts.value}</p>
        <Suspense fallback={<Waiting>{texts.loading}</Waiting>}>
          <Editor
            label={texts.value}
            text={begin.text}
            onChange={setText}
            onSave={() => void save()}
            focuses={false}
            isLocked={writes.isBusy || lease.isBusy}
          />
        </Suspense>
        {existingKey === key && (
          <div className="foreign" role="alert">
            <strong>{texts.existsAlready}</strong>
            <button type="button" className="button" onClick={() => props.onOpen(key)}>
              {texts.openIt}
            </button>
          </div>
        )}
        <div className="edit-actions">
          <button type="submit" className="button main" disabled={!canSave}>
            {texts.create}
          </button>
          <button type="button" className="button" onClick={props.onEnd}>
            {texts.cancel}
          </button>
        </div>
      </Form>
    </section>
  );
}
