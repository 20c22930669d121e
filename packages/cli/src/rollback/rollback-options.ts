import { checkRollbackRequest, type RollbackRequest } from '@etcd-ops/actions/rollback';
import { requestFields } from '@etcd-ops/actions/undelete';
import { type MomentPoint } from '@etcd-ops/actions/reads';
import { rollbackOptionsShape } from '@etcd-ops/bus';
import { GUARDED, type Guarded } from '@etcd-ops/undo/rollback';
import { sharedRequestOf, unknownValue, wholeSeconds } from '../undelete/undelete-options.ts';
import type { RollbackCommandOptions, ConvertedRollbackOption } from './rollback-flags.ts';

/** The number of reverted keys for which a diff is computed without --show-all. */
const DEFAULT_DIFFS_MAX = 40;
const ALL_DIFFS = 1_000_000;
const WAIT_SECONDS_MAX = 86_400;
/**
 * The values that --allow-delete and --keep accept for each "guarded" kind, that is, a kind whose deletion needs explicit confirmation.
 * kubectl's names for these kinds are accepted too.
 */
const SPELLINGS: Readonly<Record<Guarded, RegExp>> = {
  claims: /^(claim|pvc|persistentvolumeclaim)s?$/i,
  volumes: /^(volume|pv|persistentvolume)s?$/i,
  namespaces: /^(namespaces?|ns)$/i,
  definitions: /^(definition|crd|customresourcedefinition)s?$/i,
  encrypted: /^encrypted$/i,
};

/**
 * Converts the flags and arguments of `etcd-ops rollback` into a validated request.
 * @throws UsageError, SelectionError
 */
export function rollbackRequestOf(options: RollbackCommandOptions, words: readonly string[]): RollbackRequest {
  const converted = {
    allowDelete: options.allowDelete?.map((word) => parseGuarded(word, '--allow-delete')),
    keep: options.keep?.map((word) => parseGuarded(word, '--keep')),
    withoutPin: !options.pin,
    pinSeconds: wholeSeconds(options.pinFor),
    waitSeconds: Math.min(WAIT_SECONDS_MAX, Math.ceil(options.wait / 1_000)),
  } satisfies Record<ConvertedRollbackOption, unknown>;
  const request = {
    ...sharedRequestOf(options, words, ['release', 'lastChange', 'timeText', ...Object.keys(rollbackOptionsShape)]),
    ...requestFields(converted),
    ...resolveBareBeforeDelete(options, words),
    diffs: options.showAll ? ALL_DIFFS : DEFAULT_DIFFS_MAX,
  };
  checkRollbackRequest(request);
  return request;
}

/** Fills in a --before-delete that has no value with the selected key, prefix or namespace. */
function resolveBareBeforeDelete(
  { beforeDelete, prefix, namespace = [] }: RollbackCommandOptions,
  words: readonly string[],
): Pick<MomentPoint, 'beforeDelete' | 'beforeDeletePrefix' | 'beforeDeleteNamespace'> {
  if (beforeDelete !== '') return {};
  if (prefix !== undefined) return { beforeDeletePrefix: prefix };
  if (words.length === 1) return { beforeDelete: words[0]! };
  return namespace.length === 1 ? { beforeDeleteNamespace: namespace[0]! } : {};
}

function parseGuarded(word: string, flag: string): Guarded {
  const found = GUARDED.find((one) => SPELLINGS[one].test(word));
  if (found === undefined) throw unknownValue(flag, word, GUARDED);
  return found;
}
