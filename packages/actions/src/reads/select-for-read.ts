import { historyOfFile, type KeySelection, type Moment } from '@etcd-ops/core';
import { deletedObjectsOf } from '../moment/settle-moment.ts';
import { historySource, momentSource, repositorySource, type KeySource } from '../selection/key-sources.ts';
import { NamedKeys } from '../selection/named-keys.ts';
import { selectKeys, type KeysRequest, type SelectContext, type SelectedKeys } from '../selection/select-keys.ts';
import type { LocalReadContext, ReadContext, ReadPoint } from './read-context.ts';
import type { KeysReadRequest } from './read-requests.ts';
import type { ReadResult } from './read-results.ts';

export interface ReadSelection extends ReadResult {
  selection: KeySelection;
  objects: SelectedKeys['objects'];
}

/** Returns a source for the whole history in the backups, in all timelines. Nothing is opened until the source is read. */
export function historyOfBackups({ backups, signal, scratchDir, progress }: LocalReadContext): KeySource {
  if ('file' in backups) {
    return historySource(async function* (keys) {
      yield* historyOfFile(await backups.file(), { ...keys, signal });
    });
  }
  const onBytes = (done: number, total: number): void => progress?.update('history', done, total);
  const source = repositorySource(backups.repository, { signal, scratchDir, onBytes });
  return async function* (selection) {
    try {
      yield* source(selection);
    } finally {
      progress?.clear?.();
    }
  };
}

/** Resolves a request's selectors to keys. Kubernetes kinds and labels are resolved against the stored data in `sources`. */
export async function selectForRead(
  request: KeysRequest,
  { sources, labels }: SelectContext,
  context: LocalReadContext,
): Promise<ReadSelection> {
  const selected = await selectKeys(request, { sources, labels: { ...labels, decrypt: decrypter(context) } });
  const named = await NamedKeys.of(request, selected);
  return {
    selection: named.selection,
    objects: selected.objects,
    explainMissing: async (read) => {
      for (const hint of await named.explainMissing(sources, read)) context.onHint?.(hint);
    },
  };
}

/** Opens the keyspace at the point in time that a request specifies, and resolves the request's selectors in it. */
export async function selectAtMoment<Opened extends Moment>(
  request: KeysReadRequest,
  open: (point: ReadPoint) => Promise<Opened>,
  context: LocalReadContext,
): Promise<ReadSelection & { moment: Opened }> {
  const history = request.live === true ? undefined : historyOfBackups(context);
  // The usual case: the point in time is known. It is opened once, on first use.
  if (request.beforeDeleteSelected !== true) {
    let opening: Promise<Opened> | undefined;
    const openNamed = (): Promise<Opened> => (opening ??= open(request));
    const selected = await selectForRead(
      request,
      { sources: { moments: [momentSource(openNamed)], history } },
      context,
    );
    return { ...selected, moment: await openNamed() };
  }
  // The request asks for the state just before the selected objects were deleted, so the objects must be identified before that state can
  // be opened. Their kinds and labels are looked up in the newest backup and in the history.
  const { timeline } = request;
  const newest = momentSource(() => open({ allowOlder: true, ...(timeline !== undefined && { timeline }) }));
  const lookup = { sources: { moments: [newest], history }, labels: history && { sources: [history] } };
  const selected = await selectForRead(request, lookup, context);
  const { kinds: kind, keys: labelled } = selected.objects ?? {};
  const beforeDeleteObjects = deletedObjectsOf({ ...request, kind, labelled });
  return { ...selected, moment: await open({ ...request, beforeDeleteObjects }) };
}

/** Returns a function that decrypts a value, or returns the value unchanged if no encryption key matches. */
export function decrypter({ encryption }: Pick<ReadContext, 'encryption'>) {
  return encryption && ((key: Buffer, value: Uint8Array): Uint8Array => encryption.open(key, value) ?? value);
}
