import type { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { describeCopy } from '../failure/offsite-failure.ts';
import { withNote } from '../failure/with-note.ts';
import { usesOfCall } from '../options/call.ts';
import type { FailedCall } from './failed-call.ts';

/** The error codes that mean that the primary store is unreachable, or is missing the requested backups. */
const OF_LOST_BACKUPS =
  /^(?:STORE_(?!EXISTS)|NO_BACKUP|REPOSITORY_GONE|(?:OBJECT|MANIFEST)_DAMAGED|\w+_NOT_RESTORABLE)/;

/** The codes of the errors that the saved settings might have prevented. */
const OF_MISSING_SETTINGS = /^(?:STORE_|NO_BACKUP|IDENTITY_MISSING|CONFIG_INVALID|ETCD_(?:TLS|UNREACHABLE))/;

/** Appends two notes to an error's remedy where they may help: that an off-site copy exists, and that the default file was not used. */
export function addRemedyNotes(error: EtcdOpsError, call: FailedCall): EtcdOpsError {
  const onUnusedFile = OF_MISSING_SETTINGS.test(error.code) ? call.failureNote : undefined;
  return withNote(withNote(error, suggestOffsiteCopy(error, call)), onUnusedFile);
}

function suggestOffsiteCopy({ code, facts }: EtcdOpsError, call: FailedCall): LocalizedText | undefined {
  const { offsite, destination } = call.target;
  if (offsite === undefined || destination !== undefined || usesOfCall(call).mayWriteOffsite === true) return undefined;
  if (!OF_LOST_BACKUPS.test(code) || facts['failedStore'] === 'offsite') return undefined;
  const copy = describeCopy(offsite);
  if (!code.endsWith('_DAMAGED')) return copy;
  return {
    en: `${copy.en} To repair the damage from that copy, see \`etcd-ops help copies\`.`,
    zh: `${copy.zh}要用副本修复损坏，见 \`etcd-ops help copies\`。`,
  };
}
