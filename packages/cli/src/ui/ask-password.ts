import { text } from 'node:stream/consumers';
import { promptHidden } from '../output/ask-hidden.ts';
import { ownText, UsageError } from '@etcd-ops/messages';

/** NIST SP 800-63B asks for at least 8, and for 15 where the password is the only factor. */
const LENGTH_MIN = 12;

/**
 * Asks twice on a terminal, without showing the letters; otherwise reads standard input.
 * @throws UsageError for a short password, or if the two differ.
 */
export async function askPassword(user: string): Promise<string> {
  const { stdin } = process;
  const password = stdin.isTTY
    ? await askHidden(ownText({ en: `Password for ${user}: `, zh: `${user} 的密码：` }))
    : (await text(stdin)).replace(/^\uFEFF/, '').replace(/\r?\n$/, '');
  if (stdin.isTTY && password !== (await askHidden(ownText({ en: 'Again: ', zh: '请再输入一次：' })))) {
    throw new UsageError([{ message: { en: 'The two passwords differ', zh: '两次输入的密码不一致' } }]);
  }
  if (password.length >= LENGTH_MIN) return password;
  throw new UsageError([
    {
      message: {
        en: `The password has fewer than ${LENGTH_MIN} characters`,
        zh: `密码少于 ${LENGTH_MIN} 个字符`,
      },
      remedy: { en: 'Use a longer one, such as four random words.', zh: '请使用更长的密码，例如四个随机单词。' },
    },
  ]);
}

/** Ctrl+C and Ctrl+D answer nothing. */
async function askHidden(question: string): Promise<string> {
  return await promptHidden(question, { input: process.stdin, output: process.stderr }).catch(() => '');
}
