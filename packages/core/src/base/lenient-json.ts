import { readFile } from 'node:fs/promises';

/**
 * Parses JSON, or returns undefined if the text is not JSON. The parser's error is dropped, because it quotes the text, which may be a
 * secret.
 */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Reads a JSON file, or returns undefined if the file is missing, unreadable or not JSON. */
export async function tryReadJson(path: string): Promise<unknown> {
  return await readFile(path, 'utf8').then(tryParseJson, () => undefined);
}
