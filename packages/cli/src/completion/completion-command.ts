import { defineCommand, type Command, type RunnableCommand } from '../options/define-command.ts';
import { SHELLS } from './shells.ts';

/**
 * Defines `etcd-ops completion SHELL`, which prints a script that completes commands, flags and their values. `commands` returns all
 * commands, including this one.
 */
export function completionCommand(commands: () => readonly Command[]): RunnableCommand {
  return defineCommand({
    name: 'completion',
    task: 'shell',
    summary: { en: 'print a completion script for bash, zsh or fish', zh: '输出 bash、zsh 或 fish 的补全脚本' },
    description: {
      en: 'Prints a shell script that completes commands, flags and values without running etcd-ops.',
      zh: '输出补全脚本；由 shell 加载后可补全子命令、参数和取值。',
    },
    argument: { name: 'shell', required: true, choices: SHELLS, en: 'your shell', zh: 'shell 类型' },
    flags: {},
    help: { flags: [] },
    examples: [
      // The bash 3.2 of macOS silently ignores `source <(...)`.
      { command: 'eval "$(etcd-ops completion bash)"', en: 'bash, for this session', zh: 'bash，当前会话' },
      { command: 'etcd-ops completion zsh > "${fpath[1]}/_etcd-ops"', en: 'zsh, permanently', zh: 'zsh，长期生效' },
      {
        command: 'etcd-ops completion fish > ~/.config/fish/completions/etcd-ops.fish',
        en: 'fish, permanently',
        zh: 'fish，长期生效',
      },
    ],
    run: async (_, shell) => {
      const [{ completionScript }, { emitText }] = await Promise.all([
        import('./completion-script.ts'),
        import('../output/emit.ts'),
      ]);
      // The cast is safe, because the parser accepts only the listed choices.
      emitText(completionScript(shell as (typeof SHELLS)[number], commands()));
    },
  });
}
