import { containerMemoryLimit, type LocalizedText, type PodLimit, type PodLimits } from '@etcd-ops/core';
import type { BaseSettings } from './config/base-settings.ts';

/** The part of a pod's ephemeral storage limit that is left for logs. By default, the kubelet keeps five log files of 10 MiB. */
const LOG_BYTES = 50 * 2 ** 20;

type Settings = Pick<BaseSettings, 'spoolDir' | 'spoolSizeLimit' | 'ephemeralStorageLimit'>;

/** Returns the resource limits that the pod's manifest passes to a service. Each limit comes with the name of its Helm chart value. */
export function limitsOfPod(
  service: string,
  { spoolDir: folder, spoolSizeLimit, ephemeralStorageLimit }: Settings,
  memoryBytes = containerMemoryLimit(),
): PodLimits | undefined {
  const valueOf = (name: string): string => (service === 'operator' ? `operator.${name}` : `fleet.${name}.${service}`);
  const limits = `${valueOf('resources')}.limits`;
  const volumes: PodLimit[] = [];
  if (spoolSizeLimit) volumes.push({ bytes: spoolSizeLimit, advice: raise(valueOf('spoolSize')) });
  if (ephemeralStorageLimit) {
    // The limit might not come from the Helm chart. If a container has no limit, the downward API reports the node's allocatable amount.
    const { en, zh } = raise(`${limits}.ephemeral-storage`);
    volumes.push({
      bytes: Math.max(ephemeralStorageLimit - LOG_BYTES, ephemeralStorageLimit / 2),
      advice: {
        en: `${en} If that chart value is not set, the limit comes from a LimitRange or from the node.`,
        zh: `${zh}若未设置该值，则上限来自 LimitRange 或节点。`,
      },
    });
  }
  const [lowest] = volumes.toSorted((left, right) => left.bytes - right.bytes);
  const memory = memoryBytes === undefined ? undefined : { bytes: memoryBytes, advice: raise(`${limits}.memory`) };
  return lowest && { volume: { ...lowest, folder }, memory };
}

function raise(value: string): LocalizedText {
  return { en: `Increase the Helm chart's value ${value}.`, zh: `请调大 chart 的 ${value}。` };
}
