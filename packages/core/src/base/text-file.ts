import { open } from 'node:fs/promises';
import type { LocalizedText } from './localized-text.ts';

/** Explains why a file is not text. Callers put the file name before the message. */
export class NotTextError extends Error {
  override readonly name = 'NotTextError';
  readonly line: number;
  readonly reason: LocalizedText;
  readonly remedy = TEXT_REMEDY;

  constructor(line: number, reason: LocalizedText) {
    super(reason.en);
    this.reason = reason;
    this.line = line;
  }
}

export const TEXT_REMEDY = {
  en: 'Save the file as UTF-8, or convert it: `iconv -f <its encoding> -t UTF-8`.',
  zh: '请将文件另存为 UTF-8，或转换：`iconv -f <其编码> -t UTF-8`。',
};

/**
 * Decodes text as editors and shells save it: UTF-8, or UTF-16 as written by PowerShell's `>`, with or without a byte-order mark. Code
 * pages are never guessed, because the same byte means a different letter in each. Line ends are kept.
 * @throws NotTextError naming the line.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = detectEncoding(bytes);
  if (encoding === 'utf-32') {
    throw new NotTextError(1, {
      en: 'it is UTF-32, but must be UTF-8 or UTF-16',
      zh: '它是 UTF-32，而不是 UTF-8 或 UTF-16',
    });
  }
  try {
    // The decoder removes one byte-order mark.
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    const zeroIndex = text.indexOf('\0');
    if (zeroIndex < 0) return text;
    throw new NotTextError(lineAt(text, zeroIndex), {
      en: 'it contains a zero byte, so it is not text',
      zh: '其中含有零字节，不是文本',
    });
  } catch (error) {
    // Any other error comes from the decoder, which does not report a position. The line is searched only in UTF-8.
    if (error instanceof NotTextError) throw error;
    const line = encoding === 'utf-8' ? firstBrokenLine(bytes) : 1;
    throw new NotTextError(line, {
      en: 'it is neither valid UTF-8 nor UTF-16',
      zh: '既不是有效的 UTF-8，也不是 UTF-16',
    });
  }
}

/** Decodes a file of lines. Line endings become `\n`. Byte-order marks in the middle, left by concatenating files, are removed. */
export function decodeLines(bytes: Uint8Array): string {
  return decodeText(bytes).replaceAll('\uFEFF', '').replaceAll(/\r\n?/g, '\n');
}

/** Decodes a password file. Only a byte-order mark and one final line ending are removed. */
export function decodePassword(bytes: Uint8Array): string {
  return decodeText(bytes).replace(/(?:\r?\n|\r)$/, '');
}

/** Reads a file, and throws EFBIG if it has more than `bytesMax` bytes, because a pipe or a device may never end. */
export async function readBounded(path: string, bytesMax: number): Promise<Buffer> {
  await using file = await open(path, 'r');
  const chunks: Buffer[] = [];
  let total = 0;
  for (;;) {
    const chunk = Buffer.allocUnsafe(Math.min(64 * 1024, bytesMax + 1));
    const { bytesRead } = await file.read(chunk, 0, chunk.length, null);
    if (bytesRead === 0) return Buffer.concat(chunks, total);
    total += bytesRead;
    if (total > bytesMax) throw tooLarge(path, bytesMax);
    chunks.push(chunk.subarray(0, bytesRead));
  }
}

function tooLarge(path: string, bytesMax: number): Error {
  return Object.assign(new Error(`EFBIG: it has more than ${bytesMax} bytes`), { code: 'EFBIG', path });
}

/**
 * The threshold for detecting UTF-16. Zero bytes must be this many times more common at even offsets than at odd offsets, or vice versa. A
 * ratio is used because a few characters, such as U+4E00, have their zero byte in the opposite position from ASCII characters.
 */
const ZEROS_RATIO = 4;

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32';

function detectEncoding(bytes: Uint8Array): Encoding {
  const [first, second, third, fourth] = bytes;
  // The byte-order marks are FF FE (UTF-16LE), FE FF (UTF-16BE), FF FE 00 00 (UTF-32LE) and 00 00 FE FF (UTF-32BE).
  if (first === 0xff && second === 0xfe) return third === 0 && fourth === 0 ? 'utf-32' : 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (first === 0 && second === 0 && third === 0xfe && fourth === 0xff) return 'utf-32';
  // The file has no byte-order mark, so detect UTF-16 by its zero bytes. In mostly ASCII text, each pair of bytes has a zero in the same
  // position.
  if (bytes.length < 2 || bytes.length % 2 !== 0) return 'utf-8';
  let [evenZeros, oddZeros] = [0, 0];
  for (let at = 0; at < bytes.length; at += 2) {
    if (bytes[at] === 0) evenZeros++;
    if (bytes[at + 1] === 0) oddZeros++;
  }
  if (oddZeros > ZEROS_RATIO * evenZeros) return 'utf-16le';
  return evenZeros > ZEROS_RATIO * oddZeros ? 'utf-16be' : 'utf-8';
}

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split(/\r\n?|\n/).length;
}

function firstBrokenLine(bytes: Uint8Array): number {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let line = 1;
  for (let start = 0; start < bytes.length; line++) {
    const end = bytes.indexOf(0x0a, start);
    const next = end < 0 ? bytes.length : end + 1;
    try {
      decoder.decode(bytes.subarray(start, next));
    } catch {
      return line;
    }
    start = next;
  }
  return line;
}
