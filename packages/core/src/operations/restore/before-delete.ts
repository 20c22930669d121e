import { EtcdOpsError } from '../../base/errors.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { Inventory } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { findDeletion, type FoundDeletion } from './find-deletion.ts';

/** The deletion that a restore is to undo. */
export interface BeforeDelete extends FoundDeletion {
  /** The requested key or prefix: exactly one of the two. */
  key?: string;
  prefix?: string;
}

export interface WantedDeletion {
  key?: string | undefined;
  prefix?: string | undefined;
  timeline?: number | undefined;
}

/** Parses a key given as text, or as `\x2f` for each byte, which is how `etcdctl get --hex` prints binary keys. */
function keyBytes(text: string): Buffer {
  return /^(\\x[0-9a-f]{2})+$/i.test(text) ? Buffer.from(text.replaceAll(/\\x/gi, ''), 'hex') : Buffer.from(text);
}

/**
 * Finds the restore point before a deletion; undefined when neither key nor prefix is given.
 * @throws EtcdOpsError REVISION_NOT_RESTORABLE when no such deletion was captured.
 */
export async function findBeforeDelete(
  store: ObjectStore,
  inventory: Inventory,
  { key, prefix, timeline }: WantedDeletion,
  { identities, signal }: { identities?: Identities | undefined; signal?: AbortSignal | undefined } = {},
): Promise<BeforeDelete | undefined> {
  if (key === undefined && prefix === undefined) return undefined;
  const found = await findDeletion(store, inventory, {
    key: key === undefined ? undefined : keyBytes(key),
    prefix: prefix === undefined ? undefined : keyBytes(prefix),
    timeline,
    identities,
    signal,
  });
  if (found !== undefined) return { ...(key === undefined ? { prefix: prefix! } : { key }), ...found };
  throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message:
      key === undefined
        ? `The restorable revisions of this timeline contain no loss of more than half of the keys below ${prefix}`
        : `The restorable revisions of this timeline contain no deletion of ${key}`,
    remedy:
      'Check the spelling: keys are compared byte by byte (one that is no text is given as `etcdctl get --hex` prints it). If the backups reach not far enough back, or it was deleted before a restore, `etcd-ops list` shows the timelines: name one with --timeline.',
  });
}
