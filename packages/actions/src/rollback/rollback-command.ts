import { shellLine } from '@etcd-ops/texts';
import {
  CHOICES,
  flag,
  list,
  renderFields,
  SELECTION,
  toggle,
  type WordsOfFields,
} from '../undelete/undelete-command.ts';
import { selectionFieldsOf, type RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';

const ROLLBACK_SELECTION = { ...SELECTION, release: flag('--release') };

/** A field of the request that is in neither table fails to compile. */
const ROLLBACK_CHOICES: WordsOfFields<
  RollbackRequest,
  Exclude<keyof RollbackRequest, keyof typeof ROLLBACK_SELECTION>
> = {
  ...CHOICES,
  lastChange: toggle('--last-change'),
  timeText: () => [],
  allowDelete: list('--allow-delete'),
  keep: list('--keep'),
  withoutPin: toggle('--no-pin'),
  pinSeconds: (seconds) => ['--pin-for', `${seconds}s`],
  waitSeconds: (seconds) => ['--wait', `${seconds}s`],
  diffs: () => [],
};

/**
 * Returns the words of the command that makes this request.
 * @param flags With which it reaches the backups and the cluster.
 */
export function rollbackCommand(request: RollbackRequest, flags: readonly string[]): string[] {
  return [
    'etcd-ops',
    'rollback',
    ...renderFields(request, ROLLBACK_SELECTION),
    ...flags,
    ...renderFields(request, ROLLBACK_CHOICES),
  ];
}

/**
 * Returns the request that undoes a rollback; undefined if nothing was pinned. It confirms no deletion: by the time that it is sent, other
 * claims and namespaces may be in its plan.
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
    ...(leasedKeys === 'leave-out' ? { leasedKeys } : {}),
    ...(destination === undefined ? {} : { destination }),
  };
}

/** Adds the command that undoes it to a result. */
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
