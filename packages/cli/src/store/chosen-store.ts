import type { DestinationSpec } from '@etcd-ops/bus';
import {
  displacedStore,
  EtcdOpsError,
  isEtcdOpsError,
  type LocalizedText,
  type OpenedStore,
  type StoreSpec,
} from '@etcd-ops/core';
import type { AsOfOptions } from '../options/as-of-option.ts';
import type { DestinationOptions } from '../options/destination-option.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { storeSpec } from './store-spec.ts';
import { openGivenStore } from './open-given-store.ts';
import { OFFSITE } from '../options/offsite-options.ts';

const NAME_DIRECTLY_REMEDY = {
  en: "Instead of --destination, specify the destination's own --storage-provider and --bucket.",
  zh: '请去掉 --destination，直接给出该复制目标的 --storage-provider 与 --bucket。',
};

/** The options that select a store. No flag sets `offsite`, which comes from this machine's settings or from its daemon. */
export type ChosenStoreOptions = RepositoryOptions & DestinationOptions & AsOfOptions & { offsite?: DestinationSpec };

export async function openChosenStore(options: ChosenStoreOptions): Promise<OpenedStore> {
  return await openGivenStore(await chosenStoreSpec(options), options);
}

/**
 * Returns the backup store that a command works on. That is the primary store of --bucket, unless --destination names a secondary store to
 * which the backups are copied. The address of the off-site copy comes only from this machine's settings. Other destinations are read from
 * the primary store.
 */
export async function chosenStoreSpec(options: ChosenStoreOptions): Promise<StoreSpec> {
  const { clusterName: cluster, destination: name, offsite } = options;
  const primary = storeSpec(options);
  if (name === undefined) return primary;
  if (name === offsite?.name) return offsite.store;
  // `displaced-2` names the separate repository of a host that was displaced on timeline 2.
  const displacedTimeline = /^displaced-(\d+)$/.exec(name)?.[1];
  if (offsite !== undefined && displacedTimeline !== undefined) {
    return displacedStore(primary, cluster, Number(displacedTimeline));
  }
  // A machine with an off-site copy in its settings never uses an address from the store.
  if (offsite !== undefined) {
    throw notInSettings(name, { en: `Use --destination ${OFFSITE}.`, zh: `请给出 --destination ${OFFSITE}。` });
  }
  // These modules are loaded only for --destination, because the NATS message schemas are half of the code that a command would load.
  const [{ isInStore, readStoredSpec }, { storeOf }] = await Promise.all([
    import('@etcd-ops/daemon/stored-specs'),
    import('@etcd-ops/bus'),
  ]);
  // --store-as-of also applies to the recorded configuration, which may have been deleted or forged since that time. If the primary store
  // keeps no object versions, its current state is read.
  await using store = await openGivenStore(primary, options).catch(async (error: unknown) => {
    if (!isEtcdOpsError(error, 'CONFIG_INVALID')) throw error;
    return await openGivenStore(primary);
  });
  const stored = await readStoredSpec(store, cluster).catch((error: unknown) => {
    throw withDestinationRemedy(error, name);
  });
  // A configured destination that happens to have such a name takes precedence.
  if (displacedTimeline !== undefined && stored?.spec?.destinations?.some((one) => one.name === name) !== true) {
    return displacedStore(primary, cluster, Number(displacedTimeline));
  }
  if (stored?.spec === undefined) {
    const { problem = `it contains no repository of ${cluster}` } = stored ?? {};
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `${store.description} has no record of the destination ${name}: ${problem}`,
        zh: `${store.description} 中没有复制目标 ${name} 的记录：${stored === undefined ? `其中没有 ${cluster} 的仓库` : '无法读取其中记录的配置'}`,
      },
      remedy: NAME_DIRECTLY_REMEDY,
    });
  }
  // `OFFSITE` is the name that `init` gives to the off-site copy. Accept it here only if a fleet has an ordinary destination of that name.
  if (name === OFFSITE && !stored.spec.destinations?.some((one) => one.name === name && one.replica !== true)) {
    throw notInSettings(name, NAME_DIRECTLY_REMEDY);
  }
  const remedy = {
    en: 'Use one of these destinations. A newly configured destination is listed only after the next full snapshot, delta or garbage collection.',
    zh: '请指定其中之一。最近一次全量备份、增量或垃圾回收之后的更改尚未记录在那里。',
  };
  const chosen = storeOf(stored.spec, name, remedy);
  const { file, directory } = (chosen.provider === 'Local' ? undefined : chosen.credentials) ?? {};
  // Refuse credential files that are inside the store. Credentials can refer to other files and servers. An attacker who can forge the
  // cluster's record in the store must therefore not be able to supply the credentials too.
  const pathInStore = [file, directory].find((path) => path !== undefined && isInStore(path, primary));
  if (pathInStore === undefined) return chosen;
  const message = {
    en: `The record of the destination ${name} names credentials inside the store, which cannot be trusted: ${pathInStore}`,
    zh: `复制目标 ${name} 的记录指向存储内部的凭证：${pathInStore}`,
  };
  throw new EtcdOpsError('CONFIG_INVALID', { message, remedy: NAME_DIRECTLY_REMEDY });
}

function notInSettings(name: string, remedy: LocalizedText): EtcdOpsError {
  const message = {
    en: `This machine's settings have no destination ${name}, and an address recorded in the store cannot be trusted`,
    zh: `本机的设置中没有复制目标 ${name}，而存储中记录的地址不可信`,
  };
  return new EtcdOpsError('CONFIG_INVALID', { message, remedy });
}

/**
 * Replaces the remedy of an error from the primary store. Users pass --destination when the primary store is unavailable, so advice to
 * repair that store would not help.
 */
function withDestinationRemedy(error: unknown, name: string): unknown {
  if (!isEtcdOpsError(error) || error.code === 'CANCELLED') return error;
  const { code, message, facts } = error;
  const explained = `${message}; the location of the destination ${name} is recorded in the primary store`;
  return EtcdOpsError.relayed(code, { message: explained, remedy: NAME_DIRECTLY_REMEDY, facts, cause: error });
}
