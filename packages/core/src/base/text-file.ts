import { open } from 'node:fs/promises';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { EtcdOpsError } from './errors.ts';
import type { LocalizedText } from './localized-text.ts';

/** Explains why a text cannot be used. It never quotes the text, which may be a secret. */
export class NotTextError extends Error {
  override readonly name = 'NotTextError';
  readonly line: number;
  readonly reason: LocalizedText;
  readonly remedy: LocalizedText;

  constructor(line: number, reason: LocalizedText, remedy: LocalizedText = TEXT_REMEDY) {
    super(reason.en);
    this.line = line;
    this.reason = reason;
    this.remedy = remedy;
  }

  /** Returns the whole message. `file` is a subject such as "The file x". */
  describe(file: LocalizedText): LocalizedText {
    return {
      en: `${file.en}, line ${this.line}: ${this.reason.en}`,
      zh: `${file.zh} 第 ${this.line} 行：${this.reason.zh}`,
    };
  }

  /** Returns the error for users. `file` is a path, or a subject such as "The token file x". */
  inFile(
    file: string | LocalizedText,
    code: 'CONFIG_INVALID' | 'ETCD_AUTH' | 'STORE_CREDENTIALS' = 'CONFIG_INVALID',
  ): EtcdOpsError {
    const subject = typeof file === 'string' ? { en: `The file ${file}`, zh: `文件 ${file}` } : file;
    return new EtcdOpsError(code, { message: this.describe(subject), remedy: this.remedy });
  }
}

export const TEXT_REMEDY = {
  en: 'Save the file as UTF-8, or convert it: `iconv -f <its encoding> -t UTF-8 <file> > <new file>`.',
  zh: '请将文件另存为 UTF-8，或转换：`iconv -f <其编码> -t UTF-8 <文件> > <新文件>`。',
};

/**
 * Decodes UTF-16 with a byte-order mark, and anything else as UTF-8. An undecodable byte becomes U+FFFD, so that it does no harm in a
 * comment. The caller must refuse it in a value (`isUndecodable`), because different values would otherwise be read as the same one.
 */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

export function isUndecodable(text: string): boolean {
  return /[\0\uFFFD]/.test(text);
}

/** Says that the value of a setting is undecodable. Without a name, it says so of the whole text. */
export function undecodableReason(setting?: string): LocalizedText {
  return setting === undefined
    ? { en: 'it is neither valid UTF-8 nor UTF-16', zh: '既不是有效的 UTF-8，也不是 UTF-16' }
    : {
        en: `the value of ${setting} is neither valid UTF-8 nor UTF-16`,
        zh: `${setting} 的值既不是有效的 UTF-8，也不是 UTF-16`,
      };
}

/** Returns the error for a setting in a file whose value is undecodable. */
export function undecodableValue(
  path: string,
  setting: string,
  code: 'CONFIG_INVALID' | 'STORE_CREDENTIALS',
): EtcdOpsError {
  const { en, zh } = undecodableReason(setting);
  return new EtcdOpsError(code, { message: { en: `In ${path}, ${en}`, zh: `${path} 中 ${zh}` }, remedy: TEXT_REMEDY });
}

/** Returns the text unless a part of it is undecodable. @throws NotTextError */
export function requireDecoded(text: string): string {
  const index = refuseZeros(text).indexOf('\uFFFD');
  if (index >= 0) throw new NotTextError(lineAt(text, index), undecodableReason());
  return text;
}

/**
 * Decodes a file of lines, whose values the caller checks. Line endings become `\n`. Byte-order marks in the middle, left by concatenating
 * files, are removed.
 * @throws NotTextError for a zero byte.
 */
export function decodeLines(bytes: Uint8Array): string {
  return refuseZeros(decodeText(bytes)).replaceAll('\uFEFF', '').replaceAll(/\r\n?/g, '\n');
}

/** Decodes a file of lines, in which only `#` comments may be undecodable. @throws NotTextError */
export function decodeCommentedLines(bytes: Uint8Array): string {
  const text = decodeLines(bytes);
  requireDecoded(text.replaceAll(/(?<!\S)#[^\n]*/g, ''));
  return text;
}

/** Decodes a token or a similar secret, without the white space around it. @throws NotTextError */
export function decodeToken(bytes: Uint8Array): string {
  return requireDecoded(decodeLines(bytes)).trim();
}

/** Decodes a password. Only a byte-order mark and one final line ending are removed. @throws NotTextError */
export function decodePassword(bytes: Uint8Array): string {
  return requireDecoded(decodeText(bytes)).replace(/(?:\r?\n|\r)$/, '');
}

function refuseZeros(text: string): string {
  const index = text.indexOf('\0');
  if (index < 0) return text;
  throw new NotTextError(
    lineAt(text, index),
    {
      en: 'it contains a zero byte, so it is probably UTF-16 without a byte-order mark, or not text',
      zh: '其中含有零字节，可能是没有字节序标记（BOM）的 UTF-16，或者不是文本',
    },
    {
      en: 'Convert it to UTF-8: `iconv -f UTF-16LE -t UTF-8 <file> > <new file>`. If the result is unreadable, use UTF-16BE or UTF-32 instead.',
      zh: '请转换为 UTF-8：`iconv -f UTF-16LE -t UTF-8 <文件> > <新文件>`。如果结果是乱码，请改用 UTF-16BE 或 UTF-32。',
    },
  );
}

function lineAt(text: string, index: number): number {
  return text.slice(0, index).split(/\r\n?|\n/).length;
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
