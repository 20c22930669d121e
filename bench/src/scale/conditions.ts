import { cpus, loadavg } from 'node:os';

export function describeMachine(): string {
  return `${cpus().length} cores of ${cpus()[0]?.model}, node ${process.version}, load ${loadavg()[0]!.toFixed(1)}`;
}

/** Lets an interrupted benchmark end its servers and remove its cgroups. */
export function interruption(): AbortSignal {
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => stop.abort(new Error(`ended by ${name}`)));
  return stop.signal;
}
