import { decodeLines, EtcdOpsError, NotTextError, readBounded, TEXT_REMEDY } from '@etcd-ops/core';
import { localize, type LocalizedText, systemErrorZh, UsageError, type UsageProblem } from '@etcd-ops/messages';

const TEXT_REMEDY_ZH = '请将文件另存为 UTF-8，或转换：`iconv -f <其编码> -t UTF-8`。';

/**
 * Reads the text of a settings file in any encoding that editors save; `-` is standard input.
 * @throws UsageError when it is neither UTF-8 nor UTF-16, or is empty, because the defaults may point to another cluster. When it cannot be
 * read, the error with `code`.
 */
export async function readSettingsText(
  path: string,
  { code, bytesMax, remedy }: { code: 'USAGE' | 'CONFIG_INVALID'; bytesMax: number; remedy: string | LocalizedText },
): Promise<string> {
  const text = await (path === '-' ? readInput(bytesMax) : readBounded(path, bytesMax))
    .then(decodeLines)
    .catch((cause: unknown) => {
      if (code === 'USAGE' || cause instanceof NotTextError) throw new UsageError([problemOf(path, cause, remedy)]);
      throw new EtcdOpsError(code, {
        message: `The file ${path} cannot be read`,
        remedy: localize(remedy, 'en'),
        cause,
      });
    });
  // An empty device means that no file is wanted.
  if (text.trim() !== '' || path === '/dev/null') return text;
  throw new UsageError([{ message: { en: `The file ${path} is empty`, zh: `文件 ${path} 是空的` }, remedy }]);
}

async function readInput(bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let total = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    total += chunk.length;
    if (total > bytesMax) throw new Error(`it has more than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function problemOf(path: string, error: unknown, remedy: string | LocalizedText): UsageProblem {
  if (error instanceof NotTextError) {
    return {
      message: {
        en: `The file ${path}, line ${error.line}: ${error.message}`,
        zh: `文件 ${path} 第 ${error.line} 行：既不是有效的 UTF-8，也不是 UTF-16`,
      },
      remedy: { en: TEXT_REMEDY, zh: TEXT_REMEDY_ZH },
    };
  }
  const reason = error instanceof Error ? error.message : String(error);
  return {
    message: {
      en: `The file ${path} cannot be read: ${reason}`,
      zh: `无法读取文件 ${path}：${systemErrorZh(error) ?? reason}`,
    },
    remedy,
  };
}
