import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { allocatedBytes } from '@etcd-ops/core';
import type { PodRunner } from '../deploy/run-pods.ts';

const SAMPLE_MS = 100;
const MIB = 2 ** 20;

export interface Peak {
  name: string;
  usedMib: number;
  limitMib: number;
}

/** Measures pods that run as processes against the limits at which a node would kill or evict them. */
export class LimitGauge implements Disposable {
  readonly #pods: PodRunner;
  readonly #peaks = new Map<string, Peak>();
  readonly #timer = setInterval(() => this.#sample(), SAMPLE_MS);

  constructor(pods: PodRunner) {
    this.#pods = pods;
  }

  /** Returns the highest use so far of each container's memory, and of each `emptyDir` with a limit. */
  peaks(): Peak[] {
    this.#sample();
    return [...this.#peaks.values()];
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #sample(): void {
    for (const { pod, container, process } of this.#pods.started.filter((one) => one.process.running)) {
      this.#note(`memory of ${container.name}`, container.resources?.limits?.memory, () => peakMemory(process.pid));
      for (const volume of pod.spec.volumes ?? []) {
        const read = (): number => allocatedBytes(this.#pods.folderOf(pod, volume));
        this.#note(`${volume.name} of ${container.name}`, volume.emptyDir?.sizeLimit, read);
      }
    }
  }

  #note(name: string, limit: string | undefined, readBytes: () => number): void {
    if (limit === undefined) return;
    const usedMib = Math.max(Math.ceil(readBytes() / MIB), this.#peaks.get(name)?.usedMib ?? 0);
    this.#peaks.set(name, { name, usedMib, limitMib: mibOf(limit) });
  }
}

function mibOf(quantity: string): number {
  const [, count, unit] = /^(\d+)(Mi|Gi)$/.exec(quantity) ?? assert.fail(`${quantity} is in neither Mi nor Gi`);
  return Number(count) * (unit === 'Gi' ? 1024 : 1);
}

/** Reads the peak memory of a process. The value is missing if the process has just exited. */
function peakMemory(pid: number): number {
  return 1024 * Number(/^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
}
