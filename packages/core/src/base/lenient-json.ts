import { readFile } from 'node:fs/promises';

/** Returns undefined for a text that is not JSON. The parser's error is dropped, because it quotes the text, which may be a secret. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns undefined for a file that is missing, unreadable or not JSON. */
export async function tryReadJson(path: string): Promise<unknown> {
  return await readFile(path, 'utf8').then(tryParseJson, () => undefined);
}
