import { defineCommand } from '../options/define-command.ts';
import { outputFlags } from '../options/general-flags.ts';

/** Defines `etcd-ops version`, which prints the same as `-v`, or JSON for programs. */
export const versionCommand = defineCommand({
  name: 'version',
  task: 'shell',
  summary: { en: 'print the version', zh: '显示版本' },
  description: { en: 'Prints the version of etcd-ops, Node.js and the platform.', zh: '显示版本及运行环境。' },
  flags: { ...outputFlags },
  help: { flags: ['output'] },
  examples: [
    { command: 'etcd-ops version', en: 'print the version as text', zh: '以文本显示版本' },
    { command: 'etcd-ops -v', en: 'the same, shorter', zh: '同上，更简短' },
    { command: 'etcd-ops version -o json', en: 'print the version as JSON', zh: 'JSON 输出' },
  ],
  run: async ({ output }) => {
    const [{ version }, { emitJson, emitText }] = await Promise.all([
      import('../version.ts'),
      import('../output/emit.ts'),
    ]);
    if (output === 'table') return emitText(`etcd-ops ${version()}`);
    emitJson({ version: version(), node: process.versions.node, platform: `${process.platform}-${process.arch}` });
  },
});
