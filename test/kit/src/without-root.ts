const NOBODY = 65_534;

/** Runs as the user `nobody` until the result is disposed. Tests of missing permissions need this, because root can access everything. */
export function withoutRoot(): Disposable {
  if (process.geteuid?.() !== 0) return { [Symbol.dispose]: () => undefined };
  process.seteuid?.(NOBODY);
  return { [Symbol.dispose]: () => process.seteuid?.(0) };
}
