import { namesObjects, wrongKeys, type KeysRequest } from '@etcd-ops/actions/selection';
import { deletedObjectsOf } from '@etcd-ops/actions/restore';
import type { MomentOptions } from '../options/moment-options.ts';

export interface SelectionOptions {
  /** The value of --prefix. It is empty if the flag was given without a value. */
  prefix?: string;
  fromKey?: boolean;
}

/**
 * Fills in a --before-delete that has no value with the key, prefix or objects that the command selects. For example, `get /a
 * --before-delete` means `get /a --before-delete /a`. The parser gives the bare flag the value ''.
 */
export function withDeletion<Options extends Pick<MomentOptions, 'beforeDelete' | 'beforeDeletePrefix'>>(
  options: Options,
  request: KeysRequest & { labelled?: ReadonlySet<string> | undefined },
): Options {
  const { key, end, fromKey, prefix } = request;
  const { beforeDelete, ...rest } = options;
  if (beforeDelete !== '') return options;
  // The cast is safe, because the only property that `rest` is missing is optional.
  if (key !== undefined && end === undefined && fromKey !== true) return { ...rest, beforeDelete: key } as Options;
  if (prefix !== undefined && prefix !== '') return { ...rest, beforeDeletePrefix: prefix } as Options;
  if (namesObjects(request)) {
    const beforeDeleteObjects = deletedObjectsOf(request);
    return { ...rest, beforeDeleteObjects } as Omit<Options, 'beforeDelete'> as Options;
  }
  throw wrongKeys({
    en: '--before-delete needs the key or prefix that was deleted',
    zh: '--before-delete 未说明指哪个 key 的删除',
  });
}
