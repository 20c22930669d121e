const NOBODY = 65_534;

/** Root may read and write everything, so a test of a missing permission acts as `nobody` until the end of its scope. */
export function withoutRoot(): Disposable {
  if (process.geteuid?.() !== 0) return { [Symbol.dispose]: () => undefined };
  process.seteuid?.(NOBODY);
  return { [Symbol.dispose]: () => process.seteuid?.(0) };
}
