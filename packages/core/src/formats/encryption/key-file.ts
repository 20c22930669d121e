import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { decodeLines, NotTextError, readBounded, TEXT_REMEDY } from '../../base/text-file.ts';

const FILE_BYTES_MAX = 256 * 1024;

/**
 * Reads the text of a key file. `what` names its type in errors: `identity file`.
 * @throws EtcdOpsError CONFIG_INVALID when the file cannot be read, is not text, or is too large for a key file.
 */
export async function readKeyFile(path: string, what: LocalizedText): Promise<string> {
  try {
    return decodeLines(await readBounded(path, FILE_BYTES_MAX));
  } catch (cause) {
    if (cause instanceof NotTextError) {
      throw invalidKeys(
        {
          en: `The ${what.en} ${path}, line ${cause.line}: ${cause.message}`,
          zh: `${what.zh} ${path} 第 ${cause.line} 行：${cause.reason.zh}`,
        },
        TEXT_REMEDY,
      );
    }
    throw invalidKeys(
      { en: `The ${what.en} ${path} cannot be read`, zh: `无法读取${what.zh} ${path}` },
      { en: 'Check the path and its permissions.', zh: '请检查路径及其权限。' },
      cause,
    );
  }
}

export function invalidKeys(message: LocalizedText, remedy?: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', { message, cause, ...(remedy === undefined ? {} : { remedy }) });
}
