import { readMomentShape, rollbackOptionsShape, undoSelectionShape } from '@etcd-ops/bus';
import { shellLine } from '@etcd-ops/texts';
import { IRREGULAR_FLAGS, wordsOfFields, type IrregularFlags } from '../undelete/undelete-command.ts';
import { selectionFieldsOf, type RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';

/** The request fields whose flag cannot be derived from the field's name and value. */
const IRREGULAR: IrregularFlags<RollbackRequest> = {
  ...IRREGULAR_FLAGS,
  withoutPin: (isOn) => (isOn ? ['--no-pin'] : []),
  pinSeconds: (seconds) => ['--pin-for', `${seconds}s`],
  waitSeconds: (seconds) => ['--wait', `${seconds}s`],
};

/** Returns the `rollback` command that is equivalent to this request. `flags` connect it to the backups and the cluster. */
export function rollbackCommand(request: RollbackRequest, flags: readonly string[]): string[] {
  const words = (...fields: string[]): string[] => wordsOfFields(request, fields, IRREGULAR);
  return [
    'etcd-ops',
    'rollback',
    ...words(...Object.keys(undoSelectionShape), 'release'),
    ...flags,
    ...words(...Object.keys(readMomentShape), 'lastChange', ...Object.keys(rollbackOptionsShape)),
  ];
}

/**
 * Returns the request that undoes a rollback, or undefined if the state before the rollback was not pinned. The request does not confirm
 * the deletion of any PersistentVolumeClaim or namespace in advance. It may be sent much later, and may then delete different claims and
 * namespaces than it would delete now.
 */
export function undoRequestOf(
  request: RollbackRequest,
  { undo, registryPrefixes }: Pick<RollbackResult, 'undo' | 'registryPrefixes'>,
): RollbackRequest | undefined {
  if (undo === undefined) return undefined;
  const { generated, leasedKeys, destination } = request;
  return {
    ...selectionFieldsOf(request),
    ...(registryPrefixes === undefined ? {} : { registryPrefix: registryPrefixes }),
    revision: undo.revision,
    timeline: undo.timeline,
    ...(generated === true ? { generated } : {}),
    ...(leasedKeys === undefined ? {} : { leasedKeys }),
    ...(destination === undefined ? {} : { destination }),
  };
}

/** Adds to a rollback's result the command that undoes the rollback. */
export function withUndoCommand<Result extends Pick<RollbackResult, 'undo' | 'registryPrefixes'>>(
  result: Result,
  request: RollbackRequest,
  flags: readonly string[],
): Result {
  const undoing = undoRequestOf(request, result);
  return undoing === undefined
    ? result
    : { ...result, undo: { ...result.undo, command: shellLine(rollbackCommand(undoing, flags)) } };
}
