import { checkRollbackRequest, type MomentPoint, type RollbackRequest } from '@etcd-ops/actions';
import { GUARDED, type Guarded } from '@etcd-ops/kubernetes/rollback';
import { UsageError } from '@etcd-ops/texts';
import { given, momentFields } from '../moments/remote-reads.ts';
import { riskOf, type UndeleteCommandOptions } from '../undelete/undelete-options.ts';

type Shared = Omit<
  UndeleteCommandOptions,
  'overwrite' | 'output' | 'toPrefix' | 'toNamespace' | 'kubeconfig' | 'context'
>;

export interface RollbackCommandOptions extends Shared {
  lastChange: boolean;
  timeText?: string;
  release?: string;
  allowDelete?: string[];
  keep?: string[];
  pin: boolean;
  pinFor: number;
  output: 'table' | 'json';
}

/** Reverts that get a diff without --show-all. */
const DIFFS = 40;
const ALL_DIFFS = 1_000_000;
const WAIT_SECONDS_MAX = 86_400;
/** What people call them for kubectl. */
const SPELLINGS: Readonly<Record<Guarded, RegExp>> = {
  claims: /^(claim|pvc|persistentvolumeclaim)s?$/i,
  volumes: /^(volume|pv|persistentvolume)s?$/i,
  namespaces: /^(namespaces?|ns)$/i,
  definitions: /^(definition|crd|customresourcedefinition)s?$/i,
  encrypted: /^encrypted$/i,
};

/** @throws UsageError, SelectionError */
export function rollbackRequestOf(options: RollbackCommandOptions, words: readonly string[]): RollbackRequest {
  const { prefix, namespace, kind, objectName, selector, release, registryPrefix, destination, leasedKeys, timeText } =
    options;
  const secondsOf = (ms: number): number => Math.max(1, Math.ceil(ms / 1_000));
  const fields = {
    keys: words.length === 0 ? undefined : [...words],
    prefix,
    namespace,
    kind,
    objectName,
    selector,
    release,
    registryPrefix,
    destination,
    lastChange: options.lastChange || undefined,
    timeText,
    generated: options.generated || undefined,
    orphans: options.orphans || undefined,
    allowOtherCluster: options.allowOtherCluster || undefined,
    accept: options.accept?.map(riskOf),
    allowDelete: options.allowDelete?.map((word) => guardedOf(word, '--allow-delete')),
    keep: options.keep?.map((word) => guardedOf(word, '--keep')),
    withoutPin: !options.pin || undefined,
    pinSeconds: secondsOf(options.pinFor),
    waitSeconds: Math.min(WAIT_SECONDS_MAX, Math.ceil(options.wait / 1_000)),
    diffs: options.showAll ? ALL_DIFFS : DIFFS,
    leasedKeys,
    leaseUnknownTtlSeconds: options.leaseUnknownTtl === undefined ? undefined : secondsOf(options.leaseUnknownTtl),
  } satisfies Record<Exclude<keyof RollbackRequest, keyof MomentPoint>, unknown>;
  const request = { ...given(fields), ...momentFields(options), ...ownDeletion(options, words) };
  checkRollbackRequest(request);
  return request;
}

/** `--before-delete` without a value means the selected key, prefix or namespace. */
export function ownDeletion(
  { beforeDelete, prefix, namespace = [] }: RollbackCommandOptions,
  words: readonly string[],
): Pick<MomentPoint, 'beforeDelete' | 'beforeDeletePrefix' | 'beforeDeleteNamespace'> {
  if (beforeDelete !== '') return {};
  if (prefix !== undefined) return { beforeDeletePrefix: prefix };
  if (words.length === 1) return { beforeDelete: words[0]! };
  return namespace.length === 1 ? { beforeDeleteNamespace: namespace[0]! } : {};
}

function guardedOf(word: string, flag: string): Guarded {
  const found = GUARDED.find((one) => SPELLINGS[one].test(word));
  if (found !== undefined) return found;
  const known = GUARDED.join(', ');
  throw new UsageError([
    {
      message: { en: `${flag} has no value "${word}"`, zh: `${flag} 不支持 "${word}"` },
      remedy: { en: `It takes ${known}.`, zh: `可用的值：${known}。` },
    },
  ]);
}
