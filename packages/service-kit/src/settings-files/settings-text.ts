import { decodeLines, EtcdOpsError, NotTextError, readBounded, TEXT_REMEDY } from '@etcd-ops/core';
import { type LocalizedText, reasonText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { CST, Lexer } from 'yaml';

interface SettingsFile {
  code: 'USAGE' | 'CONFIG_INVALID';
  bytesMax: number;
  remedy: LocalizedText;
  /** Replaces `remedy` for a file that has more than `bytesMax` bytes. */
  tooLargeRemedy?: LocalizedText;
  mayBeEmpty?: boolean;
  /** Opens the input that the path `-` stands for. */
  openInput?: () => AsyncIterable<Buffer>;
}

/**
 * Reads the text of a settings file in any encoding that editors commonly use.
 * @throws UsageError if the text outside comments is neither UTF-8 nor UTF-16, or if the file is empty and must not be. If the file cannot
 * be read, it throws an error with the given `code`.
 */
export async function readSettingsText(
  path: string,
  { code, bytesMax, remedy, tooLargeRemedy = remedy, mayBeEmpty = false, openInput }: SettingsFile,
): Promise<string> {
  const reading =
    path === '-' && openInput !== undefined ? readInput(openInput(), bytesMax) : readBounded(path, bytesMax);
  const text = await reading.then(decodeYaml).catch((cause: unknown) => {
    const advice = (cause as NodeJS.ErrnoException).code === 'EFBIG' ? tooLargeRemedy : remedy;
    if (code === 'USAGE' || cause instanceof NotTextError) throw new UsageError([problemOf(path, cause, advice)]);
    throw new EtcdOpsError(code, {
      message: { en: `The file ${path} cannot be read`, zh: `无法读取文件 ${path}` },
      remedy: advice,
      cause,
    });
  });
  // /dev/null is accepted, because it means that the user wants no settings file.
  if (mayBeEmpty || text.trim() !== '' || path === '/dev/null') return text;
  throw new UsageError([{ message: { en: `The file ${path} is empty`, zh: `文件 ${path} 是空的` }, remedy }]);
}

/** Decodes a YAML file. Comments are ignored by the program, so they may be in any encoding. */
function decodeYaml(bytes: Buffer): string {
  try {
    return decodeLines(bytes);
  } catch (error) {
    // A zero byte means that the file is not text in an ASCII-compatible encoding, so its comments cannot be found.
    if (!(error instanceof NotTextError) || bytes.includes(0)) throw error;
    // Invalid bytes become U+FFFD, which is then accepted only inside comments.
    const text = decodeLines(Buffer.from(bytes.toString('utf8')));
    let [line, previousToken] = [1, ''];
    for (const token of new Lexer().lex(text)) {
      // The lexer emits the marker `CST.SCALAR` before the text of a scalar, which may begin with `#` too.
      const isComment = token.startsWith('#') && previousToken !== CST.SCALAR;
      const invalidAt = isComment ? -1 : token.indexOf('\uFFFD');
      // Counts the lines of this token, up to the invalid byte if there is one.
      line += (invalidAt < 0 ? token : token.slice(0, invalidAt)).split('\n').length - 1;
      if (invalidAt >= 0) throw new NotTextError(line, error.reason);
      previousToken = token;
    }
    return text;
  }
}

async function readInput(input: AsyncIterable<Buffer>, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let total = 0;
  for await (const chunk of input) {
    total += chunk.length;
    if (total > bytesMax) throw Object.assign(new Error(`it has more than ${bytesMax} bytes`), { code: 'EFBIG' });
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function problemOf(path: string, error: unknown, remedy: LocalizedText): UsageProblem {
  if (error instanceof NotTextError) {
    return {
      message: {
        en: `The file ${path}, line ${error.line}: ${error.message}`,
        zh: `文件 ${path} 第 ${error.line} 行：${error.reason.zh}`,
      },
      remedy: TEXT_REMEDY,
    };
  }
  const reason = reasonText(error);
  return {
    message: {
      en: `The file ${path} cannot be read: ${reason.en}`,
      zh: `无法读取文件 ${path}：${reason.zh}`,
    },
    remedy,
  };
}
