import { createConnector, type HostsContext } from '@etcd-ops/actions/hosts';
import { decodeLines, requireDecoded } from '@etcd-ops/core';
import { readSettingsText } from '@etcd-ops/service-kit/settings-files';
import { ownText } from '@etcd-ops/texts';
import type { SshOptions } from '../options/ssh-options.ts';
import { promptHidden } from '../output/ask-hidden.ts';

const PASSWORD_BYTES_MAX = 4096;

/** Returns the function that connects to the hosts over ssh. The sudo password is read from its file, or else from the terminal. */
export function sshConnector({ sudoPasswordFile }: SshOptions): Pick<HostsContext, 'connect' | 'isInteractive'> {
  const isInteractive = process.stdin.isTTY;
  const connect = createConnector(async (login, wasRejected) => {
    if (sudoPasswordFile !== undefined && !wasRejected) return await readPassword(sudoPasswordFile);
    if (!isInteractive) return undefined;
    const retry = wasRejected ? ownText({ en: 'The password was rejected. ', zh: '密码被拒绝。' }) : '';
    const question = ownText({ en: `[sudo] password for ${login}: `, zh: `[sudo] ${login} 的密码：` });
    return await promptHidden(retry + question, { input: process.stdin, output: process.stderr });
  });
  return { connect, isInteractive };
}

async function readPassword(path: string): Promise<string> {
  const remedy = {
    en: 'Check the file given with --sudo-password-file.',
    zh: '请检查 --sudo-password-file 指定的文件。',
  };
  // A password may begin with `#`, so no line is a comment.
  const decode = (bytes: Uint8Array): string => requireDecoded(decodeLines(bytes));
  const text = await readSettingsText(path, { code: 'USAGE', bytesMax: PASSWORD_BYTES_MAX, remedy, decode });
  return text.split(/[\r\n]+/).find(Boolean) ?? '';
}
