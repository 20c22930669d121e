import { EtcdOpsError, orError, type Remedy, type Surface } from '@etcd-ops/core';
import { normalPrefix, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { findRegistries } from '@etcd-ops/undo/undelete';
import { shellWord } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { namesObjects } from '../selection/select-keys.ts';
import type { TargetCluster } from './target-cluster.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';

type Others = { otherRegistries?: UndeleteResult['otherRegistries'] | undefined };

/**
 * Returns the key prefixes of other API servers that share this etcd. A selection below the default prefix does not cover their objects. An
 * API server may have been added after the backup, so the running cluster is queried too.
 */
export async function registriesBeside(
  request: UndeleteRequest,
  { cluster }: { cluster?: TargetCluster | undefined },
  { otherRegistries: known = [] }: Others = {},
): Promise<Pick<UndeleteResult, 'otherRegistries'>> {
  const { registryPrefix = [REGISTRY_PREFIX], deletion } = request;
  const usesDefaultPrefix = registryPrefix.map(normalPrefix).join() === REGISTRY_PREFIX;
  if (!namesObjects(request) || deletion !== undefined || !usesDefaultPrefix) return {};
  // Tolerate a failed search in the running cluster, because the etcd user may be allowed to read only the keys of one API server.
  const liveOrError =
    cluster && (await orError(async () => findRegistries(await cluster.moment((await cluster.head()).revision, 0))));
  const livePrefixes = Array.isArray(liveOrError) && liveOrError.includes(REGISTRY_PREFIX) ? liveOrError : [];
  const others = new Set([...known.map(({ prefix }) => prefix), ...livePrefixes]);
  others.delete(REGISTRY_PREFIX);
  return others.size === 0 ? {} : { otherRegistries: [...others].map((prefix) => ({ prefix })) };
}

/** Adds the prefixes of other API servers to the error of a request that found nothing below the default prefix. */
export function namingOtherRegistries(error: EtcdOpsError, { otherRegistries = [] }: Others): EtcdOpsError {
  const prefixes = otherRegistries.map(({ prefix }) => prefix);
  if (prefixes.length === 0) return error;
  const { code, message, facts } = error;
  const flag = (say: Surface): string => say.option('registry-prefix', shellWord(prefixes[0]!));
  const remedy: Remedy = (say) => ({
    en: `Only ${REGISTRY_PREFIX} was searched, but this etcd also has the objects of other API servers below ${prefixes.join(', ')}. Select one, for example with ${flag(say)}. ${error.textsOn(say).remedy}`,
    zh: `只查找了 ${REGISTRY_PREFIX}，但此 etcd 在 ${prefixes.join('、')} 之下还有 API server。可用 ${flag(say)} 这样的参数选择。${failureTexts(error, say).remedy.zh}`,
  });
  return EtcdOpsError.relayed(code, { message, facts, remedy });
}
