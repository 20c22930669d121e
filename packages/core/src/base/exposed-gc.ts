let exposed = globalThis.gc;

/** Returns V8's function that collects garbage, also in a process that was started without --expose-gc. */
export function exposedGc(): NodeJS.GCFunction {
  if (exposed !== undefined) return exposed;
  // Loaded only here, because every command would pay for them at its start. The flag takes effect in contexts that are created later.
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  return (exposed = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction);
}
