const ASSIGNMENT = /^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:\\.|[^"\\])*)"|'([^']*)')?[ \t]*((?:\\.|[^\n\\])*)/gms;

/**
 * Returns the names and values in an `EnvironmentFile`, in order, following the rules of systemd.exec(5). Unlike in a shell or in Node's
 * `parseEnv`, spaces and `#` inside a value are part of the value, and nothing is expanded.
 */
export function parseEnvironmentFile(text: string): [string, string][] {
  const unescape = (value: string, escaped: RegExp): string =>
    value.replaceAll(escaped, (_, character: string) => (character === '\n' ? '' : character));
  return [...text.replaceAll(/\r\n?/g, '\n').matchAll(ASSIGNMENT)].map(
    ([, name, double = '', single = '', plain = '']) => [
      name!,
      `${unescape(double, /\\(["\\`$\n])/g)}${single}${unescape(plain.trimEnd(), /\\(.)/gs)}`,
    ],
  );
}
