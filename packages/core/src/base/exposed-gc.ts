let exposed = globalThis.gc;

/** Returns V8's garbage collection function, even in a process that was started without --expose-gc. */
export function exposedGc(): NodeJS.GCFunction {
  if (exposed !== undefined) return exposed;
  // Load node:v8 and node:vm only here, so that they do not slow the start of every command. --expose-gc affects only V8 contexts that are
  // created after it is set.
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  return (exposed = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction);
}
