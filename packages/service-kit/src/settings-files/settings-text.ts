import { decodeLines, EtcdOpsError, NotTextError, readBounded, undecodableReason } from '@etcd-ops/core';
import { type LocalizedText, reasonText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { CST, isPair, isScalar, Lexer, visit } from 'yaml';
import { readYaml } from './read-yaml.ts';

interface SettingsFile {
  code: 'USAGE' | 'CONFIG_INVALID';
  bytesMax: number;
  remedy: LocalizedText;
  /** Replaces `remedy` for a file that has more than `bytesMax` bytes. */
  tooLargeRemedy?: LocalizedText;
  mayBeEmpty?: boolean;
  /** Decodes a file that is not YAML. */
  decode?: (bytes: Uint8Array) => string;
  /** Opens the input that the path `-` stands for. */
  openInput?: () => AsyncIterable<Buffer>;
}

/**
 * Reads the text of a settings file.
 * @throws UsageError if the text outside comments is neither UTF-8 nor UTF-16, or if the file is empty and must not be. If the file cannot
 * be read, it throws an error with the given `code`.
 */
export async function readSettingsText(
  path: string,
  { code, bytesMax, remedy, tooLargeRemedy = remedy, mayBeEmpty = false, decode = decodeYaml, openInput }: SettingsFile,
): Promise<string> {
  const reading =
    path === '-' && openInput !== undefined ? readInput(openInput(), bytesMax) : readBounded(path, bytesMax);
  const text = await reading.then(decode).catch((cause: unknown) => {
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
function decodeYaml(bytes: Uint8Array): string {
  const text = decodeLines(bytes);
  if (!text.includes('\uFFFD')) return text;
  let [line, previousToken] = [1, ''];
  for (const token of new Lexer().lex(text)) {
    // The lexer emits the marker `CST.SCALAR` before the text of a scalar, which may begin with `#` too.
    const isComment = token.startsWith('#') && previousToken !== CST.SCALAR;
    const invalidAt = isComment ? -1 : token.indexOf('\uFFFD');
    // Counts the lines of this token, up to the invalid byte if there is one.
    line += (invalidAt < 0 ? token : token.slice(0, invalidAt)).split('\n').length - 1;
    if (invalidAt >= 0) throw new NotTextError(line, undecodableReason(findUndecodableSetting(text, line)));
    previousToken = token;
  }
  return text;
}

/** Returns the name of the setting whose undecodable value is in this line, such as `clusters.tls.caFile`. */
function findUndecodableSetting(text: string, line: number): string | undefined {
  const { document, lines, faults } = readYaml(text, { schema: 'failsafe', uniqueKeys: false, logLevel: 'silent' });
  // In invalid YAML, a part of a secret may look like a key.
  if (faults.length > 0) return undefined;
  let keys: unknown[] = [];
  visit(document, {
    Scalar(role, { value, range }, ancestors) {
      if (!String(value).includes('\uFFFD')) return undefined;
      if (role !== 'key' && lines.linePos(range![0]).line <= line) {
        keys = ancestors.filter(isPair).map(({ key }) => key);
      }
      return visit.BREAK;
    },
  });
  return keys.flatMap((key) => (isScalar(key) ? [String(key.value)] : [])).join('.') || undefined;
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
    return { message: error.describe({ en: `The file ${path}`, zh: `文件 ${path}` }), remedy: error.remedy };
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
