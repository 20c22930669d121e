/** Shortens each field path to the fewest trailing parts that keep it unique, such as `replicas` or `env.DB_POOL`. */
export function shortPaths(paths: readonly string[]): string[] {
  const parts = paths.map((path) => path.split('.'));
  return parts.map((own, index) => {
    for (let length = 1; length < own.length; length++) {
      const name = own.slice(-length).join('.');
      const isAlone = parts.every((other, at) => at === index || other.slice(-length).join('.') !== name);
      // If the shortened path would begin with an array index or an upper-case name, keep one more part of the path. `0` or `DB_POOL` alone
      // would be unclear.
      if (isAlone && !/^(?:\d+|[A-Z0-9_]+)$/.test(own.at(-length)!)) return name;
    }
    return own.join('.');
  });
}
