export interface Secret {
  /** A short description, used in the report of a finding. */
  readonly name: string;
  readonly value: string;
}

/** Searched content, with the place where it was seen. */
export type Seen = readonly [source: string, content: Buffer | string];

/** Lists each place that contains a secret, with its encoding: `log of the watcher: password of etcd's root, base64`. */
export function findSecrets(secrets: readonly Secret[], seen: readonly Seen[]): string[] {
  const wanted = secrets.flatMap(({ name, value }) => formsOf(value).map(([form, text]) => ({ name, form, text })));
  const found = seen.flatMap(([source, content]) => {
    const bytes = Buffer.from(content);
    return wanted.filter(({ text }) => bytes.includes(text)).map(({ name, form }) => `${source}: ${name}, ${form}`);
  });
  return [...new Set(found)];
}

/** Returns the encodings in which a secret may occur, without duplicates. */
function formsOf(value: string): [string, string][] {
  const bytes = Buffer.from(value);
  const hex = bytes.toString('hex');
  const forms: [string, string][] = [
    ['in clear', value],
    ['as in JSON', JSON.stringify(value).slice(1, -1)],
    ['as in a URL', encodeURIComponent(value)],
    ['as in a form', new URLSearchParams({ '': value }).toString().slice(1)],
    ['hex', hex],
    ['hex', hex.toUpperCase()],
    ...[0, 1, 2].flatMap((before): [string, string][] => {
      const text = base64Within(bytes, before);
      return [
        ['base64', text],
        ['base64', text.replaceAll('+', '-').replaceAll('/', '_')],
      ];
    }),
  ];
  return forms.filter(([, text], index) => forms.findIndex(([, other]) => other === text) === index);
}

/**
 * Returns the part of its base64 text that does not depend on the surrounding bytes, such as `user:`; `before`: number of bytes before it
 * in a group of three.
 */
function base64Within(bytes: Buffer, before: number): string {
  const text = Buffer.concat([Buffer.alloc(before), bytes]).toString('base64');
  return text.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6));
}
