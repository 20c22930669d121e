import { EtcdOpsError, isEtcdOpsError, type Surface } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';

/** Appends a note to the remedy of an error. */
export function withNote(error: unknown, note: LocalizedText | undefined): unknown {
  if (note === undefined || !isEtcdOpsError(error)) return error;
  const { code, message, facts, cause, retriable } = error;
  const remedy = (say: Surface): LocalizedText => {
    const given = failureTexts(error, say).remedy;
    return { en: `${given.en} ${note.en}`, zh: `${given.zh}${note.zh}` };
  };
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: !retriable });
}

/** Adds the note that the file of `init` was not used to an error that its settings might have prevented. */
export function withDroppedSettings(error: unknown, note: LocalizedText | undefined): unknown {
  const isOfSettings =
    isEtcdOpsError(error) &&
    /^(?:STORE_|NO_BACKUP|IDENTITY_MISSING|CONFIG_INVALID|ETCD_(?:TLS|UNREACHABLE))/.test(error.code);
  return isOfSettings ? withNote(error, note) : error;
}
