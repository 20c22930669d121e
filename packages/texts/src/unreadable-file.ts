import { composeCall } from './command-prefix.ts';
import type { LocalizedText } from './language.ts';

/** Returns the advice for a file with credentials that this process has no permission to read. */
export function adviseReadable(): LocalizedText {
  const compose = composeCall();
  if (compose !== undefined) {
    return {
      en: `Run \`${compose} run --rm prepare\`, which makes the files in fleet and keys readable for the containers.`,
      zh: `请执行 \`${compose} run --rm prepare\`，它会让容器能够读取 fleet 和 keys 中的文件。`,
    };
  }
  return {
    en: `Give the user ${process.geteuid?.()} permission to read the file and to access its parent directories.`,
    zh: `请允许用户 ${process.geteuid?.()} 读取该文件并进入其所在目录。`,
  };
}
