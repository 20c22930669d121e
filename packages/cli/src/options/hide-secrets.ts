import type { Command } from './define-command.ts';
import { flagsOf, spellings } from './flag-index.ts';

const MASK = '********';

/**
 * Returns the command line to show in the process list. The values of secret flags are masked, and so is the password in `name:password`.
 * Returns undefined when there is nothing to hide.
 */
export function withoutSecrets(args: readonly string[], command: Pick<Command, 'flags'>): string[] | undefined {
  const secretPartBySpelling = new Map(
    flagsOf(command).flatMap((named) =>
      named.flag.secret === undefined
        ? []
        : spellings(named).map((spelling) => [spelling, named.flag.secret!] as const),
    ),
  );
  const shown = [...args];
  for (const [index, argument] of args.entries()) {
    const equals = argument.indexOf('=');
    const spelling = equals < 0 ? argument : argument.slice(0, equals);
    const secret = secretPartBySpelling.get(spelling);
    if (secret === undefined) continue;
    if (equals >= 0) shown[index] = `${spelling}=${masked(argument.slice(equals + 1), secret)}`;
    else if (args[index + 1] !== undefined) shown[index + 1] = masked(args[index + 1]!, secret);
  }
  return shown.some((argument, index) => argument !== args[index]) ? shown : undefined;
}

function masked(value: string, secret: 'whole' | 'behind-colon'): string {
  if (secret === 'whole') return MASK;
  const colon = value.indexOf(':');
  return colon < 0 ? value : `${value.slice(0, colon)}:${MASK}`;
}

/** Removes `user:password@` and `token@` from the addresses in a text. */
export function withoutUserinfo(text: string): string {
  return text.replaceAll(/(?<=\w:\/\/)[^\s/,]*@/g, '');
}

/** Masks the signature of a SAS or presigned URL, and the key in a connection string of Azure. */
function withoutSignatures(text: string): string {
  return text.replaceAll(/(?<=(?:[?&？＆](?:sig|signature|x-amz-signature)|\bAccountKey)[=＝])[^\s&;"'\\]+/gi, MASK);
}

/**
 * Returns a function that masks the passwords from this command's arguments and environment in a message. Error messages quote invalid
 * values, even the values of unknown flags. Secrets are therefore recognised by the names of flags and environment variables, and not by
 * the command's definition.
 */
export function secretMask(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): (text: string) => string {
  // Pair each argument with its possible value: the text after `=`, or else the next argument.
  const flagValues = args.map((argument, index): [string, string | undefined] => {
    const [, name = argument, value = args[index + 1]] = /^(-[^=]*)=(.*)$/s.exec(argument) ?? [];
    return [name, value];
  });
  const masks = [...flagValues, ...Object.entries(environment)].flatMap(([name, value = '']) => {
    // Only flags and the variables of etcd-ops and etcdctl can hold a secret. A user may be given as `name:password`.
    if (!/^(?:-|ETCD)/.test(name) || value === '') return [];
    if (/user(?:name)?$/i.test(name) && /:./s.test(value)) {
      return [{ secret: value, shown: masked(value, 'behind-colon') }];
    }
    // A password may be an ordinary word such as `root`, which also occurs elsewhere in a message. A password is therefore masked only
    // where it is quoted or follows its flag.
    if (!/password$/i.test(name)) return [];
    return [
      { secret: `"${value}"`, shown: `"${MASK}"` },
      { secret: `${name}=${value}`, shown: `${name}=${MASK}` },
    ];
  });
  const jsonEscaped = (text: string): string => JSON.stringify(text).slice(1, -1);
  // Each secret is replaced both as it appears in JSON and as plain text. Replacer functions keep a `$` from being interpreted.
  return (text) =>
    masks.reduce(
      (maskedText, { secret, shown }) =>
        maskedText.replaceAll(jsonEscaped(secret), () => jsonEscaped(shown)).replaceAll(secret, () => shown),
      withoutSignatures(withoutUserinfo(text)),
    );
}
