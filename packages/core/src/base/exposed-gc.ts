let exposed = globalThis.gc;

/** Returns V8's garbage collection function, even in a process that was started without --expose-gc. */
export function exposedGc(): NodeJS.GCFunction {
  if (exposed !== undefined) return exposed;
  // The modules are loaded only here, so that they do not slow the start of every command. The flag takes effect in contexts that are
  // created later.
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  return (exposed = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction);
}
