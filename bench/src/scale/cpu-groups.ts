import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const MOUNT = '/sys/fs/cgroup';
/** The period of the CPU limits of Docker and Kubernetes. */
const PERIOD_US = 100_000;

/** The files are those of the kernel's `scheduler/sched-bwc.rst` and `admin-guide/cgroup-v2.rst`. Both weights are 50 times the default. */
const VERSIONS = {
  1: {
    root: join(MOUNT, 'cpu'),
    ownGroup: /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m,
    parent: { 'cpu.shares': '51200' },
    limit: (quotaUs?: number) => ({ 'cpu.cfs_period_us': `${PERIOD_US}`, 'cpu.cfs_quota_us': `${quotaUs ?? -1}` }),
  },
  2: {
    root: MOUNT,
    ownGroup: /^0::(.*)$/m,
    parent: { 'cpu.weight': '5000', 'cgroup.subtree_control': '+cpu' },
    limit: (quotaUs?: number) => ({ 'cpu.max': `${quotaUs ?? 'max'} ${PERIOD_US}` }),
  },
} as const;

/**
 * Gives single processes a CPU quota, by cgroups of either version. It needs root. This process and its later children go before other work
 * on the machine, because a quota is only an upper limit. Dispose it after the children have ended.
 */
export class CpuGroups implements Disposable {
  readonly version = existsSync(join(MOUNT, 'cgroup.controllers')) ? 2 : 1;
  readonly #layout = VERSIONS[this.version];
  readonly #parent = join(this.#layout.root, `etcd-ops-bench-${process.pid}`);
  readonly #origin: string;
  readonly #groups = new Set<string>();

  constructor() {
    const { root, ownGroup, parent } = this.#layout;
    const origin = join(root, ownGroup.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '');
    // A container may see its own group as the root.
    this.#origin = existsSync(origin) ? origin : root;
    try {
      mkdirSync(this.#parent);
      writeAll(this.#parent, parent);
    } catch (cause) {
      if (existsSync(this.#parent)) rmdirSync(this.#parent);
      throw new Error(`This benchmark needs root, and the CPU controller for the groups below ${root}`, { cause });
    }
    this.limit(process.pid, undefined);
  }

  /** Limits all threads of a process together; undefined lifts the limit. */
  limit(pid: number, cores: number | undefined): void {
    const group = join(this.#parent, String(pid));
    if (!this.#groups.has(group)) mkdirSync(group);
    this.#groups.add(group);
    const quotaUs = cores === undefined ? undefined : Math.round(cores * PERIOD_US);
    writeAll(group, { ...this.#layout.limit(quotaUs), 'cgroup.procs': String(pid) });
  }

  [Symbol.dispose](): void {
    for (const group of this.#groups) {
      for (const pid of readFileSync(join(group, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? []) {
        try {
          writeAll(this.#origin, { 'cgroup.procs': pid });
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
        }
      }
      rmdirSync(group);
    }
    rmdirSync(this.#parent);
  }
}

function writeAll(group: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(group, name), text);
}
