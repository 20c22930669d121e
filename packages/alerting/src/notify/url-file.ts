import { EtcdOpsError, plainValue } from '@etcd-ops/core';

/** Returns the single URL in the text of a file. Error messages never quote the text, because it is a secret. */
export function parseUrlFile(text: string, path: string): URL {
  const lines = text
    .split('\n')
    .map((line, index) => ({ number: index + 1, value: stripPastedText(line) }))
    .filter(({ value }) => value !== '');
  const urlLine = lines.find(({ value }) => /^https?:/i.test(value) && URL.canParse(value));
  if (urlLine === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: `${path} contains no http or https URL`, zh: `${path} 中没有 http 或 https 的 URL` },
    });
  }
  // A URL's query string may contain spaces, so a space does not end the URL. Further text on the URL's line counts as extra only if it is
  // a second URL or a DingTalk secret.
  const extra = lines.find((line) => line !== urlLine || /\s(?:https?:\/\/|SEC)/.test(line.value));
  if (extra !== undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `${path} contains text other than the URL in line ${extra.number}`,
        zh: `${path} 第 ${extra.number} 行有 URL 之外的内容`,
      },
      remedy: {
        en: 'The file must contain a single URL on a single line, and comments must begin with #. If the webhook has a signing secret, put the secret into the file that --notify-secret-file names.',
        zh: '请只保留一个 URL 并写在一行内，注释以 # 开头。密钥应放在 --notify-secret-file 中。',
      },
    });
  }
  return new URL(urlLine.value);
}

/**
 * Strips what is often pasted with a URL: a comment, the name of an environment variable, quotes, angle brackets from an email, and
 * backslashes from zsh.
 */
function stripPastedText(line: string): string {
  const bare = plainValue(line)
    .replace(/(?:^|\s)#.*/, '')
    .replace(/^(?:export )?\w+=/, '');
  return plainValue(bare)
    .replace(/^<(.*)>$/, '$1')
    .replaceAll(/\\(?=[?=&])/g, '');
}
