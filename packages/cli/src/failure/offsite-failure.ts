import type { DestinationSpec } from '@etcd-ops/bus';
import { describeStoreSpec, isEtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import type { Options } from '../store/places.ts';
import { withNote } from './with-note.ts';

const OF_LOST_BACKUPS =
  /^(?:STORE_(?!EXISTS)|NO_BACKUP|REPOSITORY_GONE|(?:OBJECT|MANIFEST)_DAMAGED|\w+_NOT_RESTORABLE)/;

/** Names the off-site copy in an error that says that the first store is away, or lacks what was asked for. */
export function withCopy(error: unknown, command: Command, options: Options): unknown {
  const { offsite, destination } = options as ChosenStoreOptions;
  if (offsite === undefined || destination !== undefined || command.name === 'copy') return error;
  if (!isEtcdOpsError(error) || !OF_LOST_BACKUPS.test(error.code)) return error;
  if (error.facts['failedStore'] === 'offsite') return error;
  const copy = describeCopy(offsite);
  if (!error.code.endsWith('_DAMAGED')) return withNote(error, copy);
  return withNote(error, {
    en: `${copy.en} To repair the damage from there, see \`etcd-ops help copies\`.`,
    zh: `${copy.zh}要用副本修复损坏，见 \`etcd-ops help copies\`。`,
  });
}

/** Names the off-site flags in an error of the off-site store. The code for that is loaded only where there is such a store. */
export async function withFlagsOfCopy(error: unknown, options: Options): Promise<unknown> {
  const { offsite } = options as ChosenStoreOptions;
  return offsite === undefined ? error : (await import('@etcd-ops/service-kit')).withOffsiteFlags(error, offsite);
}

export function describeCopy({ name, store }: DestinationSpec): LocalizedText {
  const place = describeStoreSpec(store);
  return {
    en: `The backups are also copied to ${place}: add --destination ${name} to a command such as list or restore.`,
    zh: `备份还会复制到 ${place}：请为 list、restore 等命令加上 --destination ${name}。`,
  };
}
