/** Shortens each field path to the fewest trailing parts that keep it unique, such as `replicas` or `env.DB_POOL`. */
export function shortPaths(paths: readonly string[]): string[] {
  const parts = paths.map((path) => path.split('.'));
  return parts.map((own, index) => {
    for (let length = 1; length < own.length; length++) {
      const name = own.slice(-length).join('.');
      const isAlone = parts.every((other, at) => at === index || other.slice(-length).join('.') !== name);
      // Keep the preceding part too if the name would begin with an index or an upper-case name, because `0` or `DB_POOL` alone is unclear.
      if (isAlone && !/^(?:\d+|[A-Z0-9_]+)$/.test(own.at(-length)!)) return name;
    }
    return own.join('.');
  });
}
