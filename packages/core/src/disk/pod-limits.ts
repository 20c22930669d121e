/**
 * The limits of a service's pod. Exceeding a limit does not make a write or an allocation fail. Instead, the kubelet evicts the pod or the
 * kernel kills the container, which stops the work for all clusters. So a job that would exceed a limit is rejected in advance.
 * The kubelet also evicts pods when the node's disk is nearly full. A pod cannot read that threshold, so it is not among these limits.
 */
import { resolve, sep } from 'node:path';
import { allocatedBytes } from './cache-folders.ts';
import type { LocalizedText } from '../base/localized-text.ts';

/**
 * The safety margin that is kept free on a pod's volume. It leaves space for small files, and for writes by worker threads. Such writes are
 * counted towards the limit only after they have happened.
 */
const MARGIN = { share: 0.05, bytesMax: 256 * 2 ** 20 };

export interface PodLimit {
  bytes: number;
  /** The remedy for the user, which names the Helm chart value that raises the limit. */
  advice: LocalizedText;
}

export interface PodLimits {
  /** The pod's size-limited volume. No other service writes to its folder. */
  volume: PodLimit & { folder: string };
  memory?: PodLimit | undefined;
}

let current: PodLimits | undefined;

/** Applies the limits to this process until the result is disposed of. */
export function usePodLimits(limits: PodLimits): Disposable {
  current = { ...limits, volume: { ...limits.volume, folder: resolve(limits.volume.folder) } };
  return { [Symbol.dispose]: () => void (current = undefined) };
}

export function podLimits(): PodLimits | undefined {
  return current;
}

/** Returns the pod's volume if it contains the path. */
export function limitedVolumeAt(path: string): PodLimits['volume'] | undefined {
  return current && (resolve(path) + sep).startsWith(current.volume.folder + sep) ? current.volume : undefined;
}

export function bytesWithoutMargin({ bytes }: PodLimit): number {
  return Math.floor(bytes - Math.min(bytes * MARGIN.share, MARGIN.bytesMax));
}

/**
 * Returns how many bytes may still be written at a path within the pod's limit, or Infinity. `statfs` cannot be used, because it reports
 * the node's disk.
 */
export function bytesBelowLimit(path: string): number {
  const volume = limitedVolumeAt(path);
  return volume === undefined ? Infinity : bytesWithoutMargin(volume) - allocatedBytes(volume.folder);
}
