import { EtcdOpsError, type LocalizedText, plainValue } from '@etcd-ops/core';

/**
 * The error for a URL file that has more text after the URL. It does not prevent a daemon from starting, because versions up to 0.5
 * accepted such a file and joined the URL with that text.
 */
export class AmbiguousUrlError extends EtcdOpsError {
  constructor(path: string, line: number) {
    super('CONFIG_INVALID', {
      message: {
        en: `${path} contains text other than the URL in line ${line}`,
        zh: `${path} 第 ${line} 行有 URL 之外的内容`,
      },
      remedy: {
        en: 'The file must contain a single URL on a single line, and comments must begin with #. If the webhook has a signing secret, put the secret into the file that --notify-secret-file names.',
        zh: '请只保留一个 URL 并写在一行内，注释以 # 开头。密钥应放在 --notify-secret-file 中。',
      },
    });
  }
}

/** Matches the continuation of a wrapped URL: a line without spaces that is neither another URL nor a DingTalk secret. */
const CONTINUATION = /^(?!\W?https?:\/\/|SEC)[!-~]+$/;

/**
 * Returns the single URL in the text of a file. Error messages never quote the text, because it is a secret.
 * @param warn Called if several lines are joined into one URL. A warning is needed because a stray word looks the same as the rest of a
 * wrapped URL.
 */
export function parseUrlFile(text: string, path: string, warn?: (warning: LocalizedText) => void): URL {
  const lines = text
    .split('\n')
    .map((line, index) => ({ number: index + 1, value: stripPastedText(line) }))
    .filter(({ value }) => value !== '');
  // A file with several lines is first tried as one wrapped URL. Otherwise exactly one line must contain the URL.
  const wrappedUrl = lines.length > 1 ? joinLines(text) : undefined;
  if (wrappedUrl !== undefined) {
    warn?.({
      en: `${path} has several lines. The lines before the first comment were joined and read as one URL. Put the whole URL on a single line.`,
      zh: `${path} 有多行，第一条注释之前的各行被连成一个 URL。请只保留一个 URL 并写在一行内。`,
    });
    return wrappedUrl;
  }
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
    throw new AmbiguousUrlError(path, extra.number);
  }
  return new URL(urlLine.value);
}

/** Joins a URL that is wrapped over several lines, up to the first comment. Version 0.5 accepted such files. */
function joinLines(text: string): URL | undefined {
  const beforeComment = plainValue(text).split('\n#', 1)[0]!;
  const [first = '', ...rest] = beforeComment.split('\n').map(plainValue).filter(Boolean);
  const joined = first + rest.join('');
  const isWrapped = /^https?:\S*$/i.test(first) && rest.every((line) => CONTINUATION.test(line));
  return isWrapped && URL.canParse(joined) ? new URL(joined) : undefined;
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
