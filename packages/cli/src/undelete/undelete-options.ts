import type { MomentPoint, UndeleteRequest } from '@etcd-ops/actions';
import { ACCEPTABLE, isAcceptedRisk, type AcceptedRisk } from '@etcd-ops/kubernetes/undelete';
import { UsageError } from '@etcd-ops/texts';
import type { SourceOptions } from '../moments/open-source.ts';
import { given, momentFields } from '../moments/remote-reads.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';

export interface UndeleteCommandOptions
  extends SourceOptions, KubernetesOptions, EncryptionAtRestOptions, RemoteReadOptions, Partial<EtcdOptions> {
  prefix?: string;
  deletion?: string;
  plan: boolean;
  overwrite: boolean;
  toPrefix?: string;
  toNamespace?: string;
  kubeconfig?: string;
  context?: string;
  kubeTarget?: string;
  generated: boolean;
  orphans: boolean;
  accept?: string[];
  allowOtherCluster: boolean;
  showAll: boolean;
  leasedKeys: 'renew' | 'leave-out';
  leaseUnknownTtl?: number;
  wait: number;
  output: 'table' | 'json' | 'yaml';
  writeUsername?: string;
  writePasswordFile?: string;
  yes: boolean;
}

/**
 * Returns the request of a command line. Switches that are off are left out, because older restorers refuse fields that they do not know.
 * @throws UsageError
 */
export function requestOf(options: UndeleteCommandOptions, words: readonly string[]): UndeleteRequest {
  const { namespace, kind, objectName, selector, registryPrefix, destination, leasedKeys } = options;
  const { prefix, deletion, leaseUnknownTtl: ttlMs } = options;
  const keys = words.length === 0 ? undefined : [...words];
  const ways = [keys, prefix, namespace ?? kind ?? objectName ?? selector].filter((way) => way !== undefined).length;
  if (ways > 1 || (ways === 0 && deletion === undefined)) throw ambiguous();
  const request = {
    deletion,
    keys,
    prefix,
    namespace,
    kind,
    objectName,
    selector,
    registryPrefix,
    destination,
    toPrefix: options.toPrefix,
    toNamespace: options.toNamespace,
    kubeTarget: options.kubeTarget,
    overwrite: options.overwrite || undefined,
    generated: options.generated || undefined,
    orphans: options.orphans || undefined,
    allowOtherCluster: options.allowOtherCluster || undefined,
    accept: options.accept?.map(riskOf),
    leasedKeys,
    leaseUnknownTtlSeconds: ttlMs === undefined ? undefined : Math.max(1, Math.ceil(ttlMs / 1_000)),
  } satisfies Record<Exclude<keyof UndeleteRequest, keyof MomentPoint>, unknown>;
  return { ...given(request), ...momentFields(options) };
}

export function riskOf(word: string): AcceptedRisk {
  if (isAcceptedRisk(word)) return word;
  const known = ACCEPTABLE.join(', ');
  throw new UsageError([
    {
      message: { en: `--accept has no value "${word}"`, zh: `--accept 不支持 "${word}"` },
      remedy: { en: `It takes ${known}.`, zh: `可用的值：${known}。` },
    },
  ]);
}

function ambiguous(): UsageError {
  return new UsageError([
    {
      message: { en: 'Nothing is selected to undelete', zh: '未明确要恢复的内容' },
      remedy: {
        en: 'Name keys, or --prefix P, or objects by --namespace, --kind and --object-name. `etcd-ops deleted` lists ids for --deletion.',
        zh: '请给出 key，或 --prefix P，或用 --namespace、--kind、--object-name 指定对象。`etcd-ops deleted` 可列出 --deletion 所用的 ID。',
      },
    },
  ]);
}
