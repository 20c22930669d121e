import { findIdentities, plainValue } from '@etcd-ops/core';
import { ownText, type LocalizedText } from '@etcd-ops/texts';
import { runPrompt, type Terminal } from './prompt-input.ts';

const EMPTY = {
  en: 'Paste the key, or press Enter again to continue without it.',
  zh: '请粘贴密钥；再按一次回车则不使用密钥继续。',
};
const COMMENT = { en: 'That line is a comment, not the key.', zh: '这一行是注释。' };

/**
 * Prompts for a private key without showing the input. The user may paste the whole key file. If the user cancels, it returns the cancel
 * symbol of the prompt library Clack.
 */
export async function askKey(question: LocalizedText, terminal?: Terminal): Promise<string | symbol> {
  const { password } = await import('@clack/prompts');
  let wasEmpty = false;
  const validate = (typed = ''): string | undefined => {
    const text = plainValue(typed);
    const isFirstEmpty = text === '' && !wasEmpty;
    wasEmpty = text === '';
    if (isFirstEmpty) {
      return ownText(EMPTY);
    }
    return text.startsWith('#') && findIdentities(text).length === 0 ? ownText(COMMENT) : undefined;
  };
  return await runPrompt(
    (streams) => password({ ...streams, message: ownText(question), validate, clearOnError: true }),
    { ...terminal, joinsLines: true },
  );
}
