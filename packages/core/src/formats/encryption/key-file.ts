import { stat } from 'node:fs/promises';
import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { decodeCommentedLines, NotTextError, readBounded } from '../../base/text-file.ts';

const FILE_BYTES_MAX = 256 * 1024;
/** Caches what was read from standard input or a `<(...)` pipe, which can be read only once. A command may need its key several times. */
const PIPED = new Map<string, ReturnType<typeof readBounded>>();

/**
 * Reads the text of a key file. `what` is the name for this kind of file in error messages, such as `identity file`.
 * @throws EtcdOpsError CONFIG_INVALID when the file cannot be read, is not text, or is too large for a key file.
 */
export async function readKeyFile(path: string, what: LocalizedText): Promise<string> {
  try {
    return decodeCommentedLines(await readFileOrPipe(path));
  } catch (cause) {
    if (cause instanceof NotTextError) {
      throw invalidKeys(cause.describe({ en: `The ${what.en} ${path}`, zh: `${what.zh} ${path}` }), cause.remedy);
    }
    throw invalidKeys(
      { en: `The ${what.en} ${path} cannot be read`, zh: `无法读取${what.zh} ${path}` },
      { en: 'Check the path and its permissions.', zh: '请检查路径及其权限。' },
      cause,
    );
  }
}

async function readFileOrPipe(path: string): ReturnType<typeof readBounded> {
  const isPipe = /^\/(?:dev\/stdin$|dev\/fd\/|proc\/self\/fd\/)/.test(path) && !(await stat(path)).isFile();
  if (!isPipe) return await readBounded(path, FILE_BYTES_MAX);
  if (!PIPED.has(path)) PIPED.set(path, readBounded(path, FILE_BYTES_MAX));
  return await PIPED.get(path)!;
}

export function invalidKeys(message: LocalizedText, remedy?: LocalizedText, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message,
    cause,
    facts: { localFile: 'keys' },
    ...(remedy === undefined ? {} : { remedy }),
  });
}
