import { EtcdOpsError, plainValue } from '@etcd-ops/core';

/** A URL is followed by further text. Versions up to 0.5 joined the two, so a daemon still starts with such a file. */
export class AmbiguousUrlError extends EtcdOpsError {
  constructor(path: string, line: number) {
    super('CONFIG_INVALID', {
      message: { en: `${path} holds more than its URL, in line ${line}`, zh: `${path} 第 ${line} 行有 URL 之外的内容` },
      remedy: {
        en: 'Keep one URL on one line, and begin comments with #. A secret belongs in --notify-secret-file.',
        zh: '请只保留一个 URL 并写在一行内，注释以 # 开头。密钥应放在 --notify-secret-file 中。',
      },
    });
  }
}

/**
 * Returns the one URL in the text of a file. No message quotes the text, which is a secret.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export function parseUrlFile(text: string, path: string): URL {
  const lines = text
    .split('\n')
    .map((line, index) => ({ number: index + 1, value: unwrap(line) }))
    .filter(({ value }) => value !== '');
  const found = lines.find(({ value }) => /^https?:/i.test(value) && URL.canParse(value));
  if (found === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: `${path} holds no URL of http or https`, zh: `${path} 中没有 http 或 https 的 URL` },
    });
  }
  // A query may contain blanks. So within a line, only a second URL or a secret of DingTalk counts as further text.
  const extra = lines.find((line) => line !== found || /\s(?:https?:\/\/|SEC)/.test(line.value));
  if (extra !== undefined) {
    throw new AmbiguousUrlError(path, extra.number);
  }
  return new URL(found.value);
}

/** Removes a comment, the name of a variable, quotes, the brackets of a mail, and the backslashes that zsh adds to a pasted URL. */
function unwrap(line: string): string {
  const bare = plainValue(line)
    .replace(/(?:^|\s)#.*/, '')
    .replace(/^(?:export )?\w+=/, '');
  return plainValue(bare)
    .replace(/^<(.*)>$/, '$1')
    .replaceAll(/\\(?=[?=&])/g, '');
}
