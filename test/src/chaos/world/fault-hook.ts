import { existsSync, readFileSync } from 'node:fs';
import fsp, { type FileHandle } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { basename } from 'node:path';
import type { ProcessFaults } from './process-faults.ts';

/**
 * Loaded into a service under test by `node --import`. Simulates wall clock jumps, a full disk and a slow disk, as set in the control file.
 * The service itself is unchanged.
 */
const path = process.env['ETCD_OPS_TEST_FAULTS'];
const REREAD_MS = 50;
let known: ProcessFaults = { clockOffsetMs: 0, diskFull: [], diskDelayMs: 0 };
let readMs = -Infinity;

/** The file is read on demand, because a timer would keep waking each idle process of a drill. */
function faults(): ProcessFaults {
  if (performance.now() - readMs < REREAD_MS) return known;
  readMs = performance.now();
  try {
    if (existsSync(path!)) known = JSON.parse(readFileSync(path!, 'utf8')) as ProcessFaults;
  } catch {
    // The file is being written.
  }
  return known;
}

function stepClock(): void {
  const RealDate = Date;
  const realNow = Date.now.bind(Date);
  const now = (): number => realNow() + faults().clockOffsetMs;
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args: unknown[], newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget) as Date,
    apply: () => new RealDate(now()).toString(),
  });
}

const handlePaths = new WeakMap<FileHandle, string>();

async function beforeWrite(target: string | undefined): Promise<void> {
  if (faults().diskDelayMs > 0) await new Promise((resolve) => setTimeout(resolve, faults().diskDelayMs));
  if (target === undefined || !faults().diskFull.some((directory) => target.startsWith(directory))) return;
  throw Object.assign(new Error('ENOSPC: no space left on device, write'), {
    code: 'ENOSPC',
    errno: -28,
    syscall: 'write',
  });
}

type Call = (...args: unknown[]) => Promise<unknown>;

function patchHandles(prototype: Record<string, Call>): void {
  for (const name of ['write', 'writev', 'writeFile', 'appendFile']) {
    const real = prototype[name]!;
    prototype[name] = async function (this: FileHandle, ...args: unknown[]) {
      await beforeWrite(handlePaths.get(this));
      return await real.apply(this, args);
    };
  }
}

async function patchDisk(): Promise<void> {
  const realOpen = fsp.open;
  const probe = await realOpen(import.meta.filename, 'r');
  patchHandles(Object.getPrototypeOf(probe) as Record<string, Call>);
  await probe.close();
  fsp.open = async (target, flags, mode) => {
    const handle = await realOpen(target, flags, mode);
    handlePaths.set(handle, String(target));
    return handle;
  };
  const calls = fsp as unknown as Record<string, Call>;
  for (const [name, index] of [
    ['writeFile', 0],
    ['copyFile', 1],
    ['mkdir', 0],
  ] as const) {
    const real = calls[name]!;
    calls[name] = async (...args: unknown[]) => {
      await beforeWrite(typeof args[index] === 'string' ? args[index] : undefined);
      return await real(...args);
    };
  }
  // The kernel dates a file by the real clock. The date of this one is compared with the shifted clock (`readChangeAgeMs`).
  const realRename = fsp.rename;
  fsp.rename = async (from, to) => {
    if (basename(String(to)) === 'nats.json') await fsp.utimes(from, new Date(), new Date());
    await realRename(from, to);
  };
  syncBuiltinESMExports();
}

if (path !== undefined) {
  stepClock();
  await patchDisk();
}
