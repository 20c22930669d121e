import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { timedRun } from './timed-run.ts';

export interface CpuKind {
  name: string;
  hasShaInstructions: boolean;
  /** Environment that hides the instructions from the measured program. */
  env: NodeJS.ProcessEnv;
}

/**
 * The kinds of CPU that can be measured here: SHA-256 runs four to ten times as fast with SHA instructions. Where the CPU has them, OpenSSL
 * and Go can be configured not to use them. Sources: OPENSSL_ia32cap(3), bit 29 of EBX of CPUID leaf 7; Go's internal/cpu,
 * `GODEBUG=cpu.sha=off`. The first kind is the CPU as it is; the second doubles the time of a benchmark, so it has to be asked for.
 */
export function cpuKinds({ alsoWithoutSha = false } = {}): CpuKind[] {
  const model = cpus()[0]?.model.trim() ?? 'unknown CPU';
  const flags = flagsOfCpu();
  if (!flags.has('sha_ni') && !flags.has('sha2')) {
    return [{ name: `${model}, without SHA instructions`, hasShaInstructions: false, env: {} }];
  }
  const asItIs = { name: `${model}, with SHA instructions`, hasShaInstructions: true, env: {} };
  if (!alsoWithoutSha || process.arch !== 'x64') return [asItIs];
  const env = { OPENSSL_ia32cap: ':~0x20000000', GODEBUG: 'cpu.sha=off' };
  return [asItIs, { name: `${model}, SHA instructions hidden`, hasShaInstructions: false, env }];
}

function flagsOfCpu(): ReadonlySet<string> {
  try {
    const line = /^(?:flags|Features)\s*:(.*)$/m.exec(readFileSync('/proc/cpuinfo', 'utf8'))?.[1];
    return new Set(line?.trim().split(/\s+/));
  } catch {
    return new Set();
  }
}

/** Enough for a tenth of a second on the fastest CPU. */
const CLOCK_BYTES = 128 * 1024 * 1024;

/** Returns how many MB `sha256sum` hashes per second of CPU time, as a measure of the machine's current speed. */
export async function sha256Clock(path: string, bytes: number, { env }: CpuKind): Promise<number> {
  const { cpuMs } = await timedRun(['sh', '-c', `head -c ${CLOCK_BYTES} "$0" | sha256sum`, path], env);
  return Math.round(Math.min(bytes, CLOCK_BYTES) / 1000 / cpuMs);
}
