import { EtcdOpsError, isEtcdOpsError, type Surface } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';

/** Appends a note to the remedy of an error. */
export function withNote<Thrown>(error: Thrown, note: LocalizedText | undefined): Thrown | EtcdOpsError {
  if (note === undefined || !isEtcdOpsError(error)) return error;
  const { code, message, facts, cause, retriable } = error;
  const remedy = (say: Surface): LocalizedText => {
    const given = failureTexts(error, say).remedy;
    return { en: `${given.en} ${note.en}`, zh: `${given.zh}${note.zh}` };
  };
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: !retriable });
}
