import { requestFields, type UndeleteRequest } from '@etcd-ops/actions/undelete';
import { undeleteOptionsShape } from '@etcd-ops/bus';
import { ACCEPTABLE, isAcceptedRisk, type AcceptedRisk } from '@etcd-ops/undo/undelete';
import { UsageError } from '@etcd-ops/texts';
import { isoTime, momentFields } from '../moments/remote-reads.ts';
import type { UndeleteCommandOptions, ConvertedOption } from './undelete-flags.ts';
import type { OptionsOf } from '../options/define-command.ts';
import type { liveWriteFlags } from '../options/live-write-options.ts';

/** The flags that `undelete` and `rollback` share. */
export type UndoCommandOptions = OptionsOf<typeof liveWriteFlags> &
  Pick<UndeleteCommandOptions, 'kubeconfig' | 'context' | 'plan' | 'wait' | 'registryPrefix'>;

/** Converts the flags and arguments of `etcd-ops undelete` into a request. */
export function undeleteRequestOf(options: UndeleteCommandOptions, words: readonly string[]): UndeleteRequest {
  const { prefix, namespace, kind, objectName, selector } = options;
  const deletions = requestFields({ deletion: options.deletion?.join(','), since: isoTime(options.since) });
  // Keys are selected in exactly one way: by name, by prefix, or as objects. With --deletion or --since, the selection is optional.
  const selectionMethods = [words[0], prefix, namespace ?? kind ?? objectName ?? selector].filter(
    (way) => way !== undefined,
  );
  if (selectionMethods.length > 1) throw mixedSelection();
  if (selectionMethods.length === 0 && Object.keys(deletions).length === 0) throw missingSelection();
  return { ...sharedRequestOf(options, words, Object.keys(undeleteOptionsShape)), ...deletions };
}

/**
 * Converts a command line into the request fields that `undelete` and `rollback` share: the selection, the point in time and the options.
 * @param fields Additional request fields to copy from the flags of the same names.
 */
export function sharedRequestOf(
  options: UndoCommandOptions,
  words: readonly string[],
  fields: readonly string[],
): UndeleteRequest {
  const { leaseUnknownTtl } = options;
  const converted = {
    keys: words.length === 0 ? undefined : [...words],
    accept: options.accept?.map(parseRisk),
    leaseUnknownTtlSeconds: leaseUnknownTtl === undefined ? undefined : wholeSeconds(leaseUnknownTtl),
  } satisfies Record<ConvertedOption | 'keys', unknown>;
  const selection = ['keys', 'prefix', 'namespace', 'kind', 'objectName', 'selector', 'registryPrefix', 'destination'];
  return { ...requestFields({ ...options, ...converted }, [...selection, ...fields]), ...momentFields(options) };
}

export function wholeSeconds(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1_000));
}

function parseRisk(word: string): AcceptedRisk {
  if (isAcceptedRisk(word)) return word;
  throw unknownValue('--accept', word, ACCEPTABLE);
}

export function unknownValue(flag: string, word: string, values: readonly string[]): UsageError {
  const known = values.join(', ');
  return new UsageError([
    {
      message: { en: `${flag} does not accept the value "${word}"`, zh: `${flag} 不支持 "${word}"` },
      remedy: { en: `The valid values are ${known}.`, zh: `可用的值：${known}。` },
    },
  ]);
}

function mixedSelection(): UsageError {
  return new UsageError([
    {
      message: {
        en: 'The keys to undelete are selected in more than one way',
        zh: '同时使用了多种方式来选择要恢复的 key',
      },
      remedy: {
        en: 'Use only one of these: keys, --prefix P, or the flags that select objects (--namespace, --kind, --object-name and --selector).',
        zh: '请只使用其中一种：key、--prefix P，或用于选择对象的参数（--namespace、--kind、--object-name、--selector）。',
      },
    },
  ]);
}

function missingSelection(): UsageError {
  return new UsageError([
    {
      message: { en: 'Nothing is selected to undelete', zh: '未明确要恢复的内容' },
      remedy: {
        en: 'Specify keys or --prefix P, or select objects with --namespace, --kind and --object-name. You can also pass an ID from `etcd-ops deleted` to --deletion, or undo all recent deletions with --since 10m.',
        zh: '请给出 key，或 --prefix P，或用 --namespace、--kind、--object-name 指定对象。`etcd-ops deleted` 可列出 --deletion 所用的 ID；--since 10m 可撤销最近的所有删除。',
      },
    },
  ]);
}
