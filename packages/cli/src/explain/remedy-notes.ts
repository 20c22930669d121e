import type { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { describeCopy } from '../failure/offsite-failure.ts';
import { withNote } from '../failure/with-note.ts';
import { usesOfCall } from '../options/call.ts';
import type { FailedCall } from './failed-call.ts';

/** The error codes that mean that the primary store is unreachable, or is missing the requested backups. */
const LOST_BACKUPS_CODES =
  /^(?:STORE_(?!EXISTS)|NO_BACKUP|REPOSITORY_GONE|(?:OBJECT|MANIFEST)_DAMAGED|\w+_NOT_RESTORABLE)/;

/** The codes of the errors that the saved settings might have prevented. */
const MISSING_SETTINGS_CODES = /^(?:STORE_|NO_BACKUP|IDENTITY_MISSING|CONFIG_INVALID|ETCD_(?:TLS|UNREACHABLE))/;

/** Appends notes to an error's remedy where they may help: that an off-site copy or --ssh exists, and that the default file was not used. */
export function addRemedyNotes(error: EtcdOpsError, call: FailedCall): EtcdOpsError {
  const unusedFileNote = MISSING_SETTINGS_CODES.test(error.code) ? call.failureNote : undefined;
  return withNote(withNote(error, suggestOffsiteCopy(error, call) ?? suggestSsh(error, call)), unusedFileNote);
}

function suggestSsh({ code }: EtcdOpsError, call: FailedCall): LocalizedText | undefined {
  const { areEndpointsBorrowed, isOfWorkstation, sshUse } = call.target;
  const mayHelp = (areEndpointsBorrowed === true || isOfWorkstation === true) && sshUse === undefined;
  const isNotReached = /^ETCD_(?:TLS|UNREACHABLE|TIMEOUT)/.test(code);
  if (!mayHelp || !isNotReached || usesOfCall(call).tunnelsToEtcd !== true) return undefined;
  return {
    en: 'To connect from this machine through an etcd host, pass --ssh user@host and no --endpoints.',
    zh: '若要从本机经由 etcd 主机连接，请给出 --ssh user@host，且不要给出 --endpoints。',
  };
}

function suggestOffsiteCopy({ code, facts }: EtcdOpsError, call: FailedCall): LocalizedText | undefined {
  const { offsite, destination } = call.target;
  // The hint is useless if the command already reads a secondary store, or may itself write to the off-site copy.
  if (offsite === undefined || destination !== undefined || usesOfCall(call).mayWriteOffsite === true) return undefined;
  if (!LOST_BACKUPS_CODES.test(code) || facts['failedStore'] === 'offsite') return undefined;
  const copy = describeCopy(offsite);
  if (!code.endsWith('_DAMAGED')) return copy;
  return {
    en: `${copy.en} To repair the damage from that copy, see \`etcd-ops help copies\`.`,
    zh: `${copy.zh}要用副本修复损坏，见 \`etcd-ops help copies\`。`,
  };
}
