/**
 * The limits of a service's pod. No write or allocation fails at them: the kubelet evicts the pod, or the kernel kills
 * the container, with the work of all other clusters. So the job that would exceed one is refused before.
 */
import { resolve, sep } from 'node:path';
import { allocatedBytes } from './cache-folders.ts';
import type { LocalizedText } from '../base/localized-text.ts';

/** This much of a volume stays free for small files, and for threads, which report their writes afterwards. */
const MARGIN = { share: 0.05, bytesMax: 256 * 2 ** 20 };

export interface PodLimit {
  bytes: number;
  /** Names the value to raise. */
  advice: LocalizedText;
}

export interface PodLimits {
  /** No other service writes to this folder. */
  volume: PodLimit & { folder: string };
  memory?: PodLimit | undefined;
}

let current: PodLimits | undefined;

/** Holds this process to the limits until the result is disposed of. */
export function usePodLimits(limits: PodLimits): Disposable {
  current = { ...limits, volume: { ...limits.volume, folder: resolve(limits.volume.folder) } };
  return { [Symbol.dispose]: () => void (current = undefined) };
}

export function podLimits(): PodLimits | undefined {
  return current;
}

export function volumeAround(path: string): PodLimits['volume'] | undefined {
  return current && (resolve(path) + sep).startsWith(current.volume.folder + sep) ? current.volume : undefined;
}

export function usableBytesOf({ bytes }: PodLimit): number {
  return Math.floor(bytes - Math.min(bytes * MARGIN.share, MARGIN.bytesMax));
}

/** Returns what may still be written at a path, or Infinity. `statfs` would report the disk of the node. */
export function bytesBelowLimit(path: string): number {
  const volume = volumeAround(path);
  return volume === undefined ? Infinity : usableBytesOf(volume) - allocatedBytes(volume.folder);
}
