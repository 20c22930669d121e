const ASSIGNMENT = /^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:\\.|[^"\\])*)"|'([^']*)')?[ \t]*((?:\\.|[^\n\\])*)/gms;

/**
 * Returns the names and values of an `EnvironmentFile` in their order, by the rules of systemd.exec(5). Unlike in a shell or for Node's
 * `parseEnv`, blanks and `#` inside a value belong to it, and nothing is expanded.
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
