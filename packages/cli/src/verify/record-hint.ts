import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { givenFlags } from '../output/reach-flags.ts';
import type { VerifyOptions } from './verify-flags.ts';

/** Returns the hint on how to repeat this command so that its result is saved. Only a test restore can be recorded. */
export function recordHint({ prove, newest, snapshot, revision, timeline }: VerifyOptions): LocalizedText {
  const isScoped = newest || (snapshot ?? revision ?? timeline) !== undefined;
  // A test restore of all backups is slow, so --newest is added unless the user has chosen what to restore.
  const addedFlags = ['--record', ...(prove ? [] : ['--prove']), ...(prove || isScoped ? [] : ['--newest'])];
  const typedFlags = givenFlags((name) => name !== 'quick' && !addedFlags.includes(`--${name}`));
  const line = shellLine(['etcd-ops', 'verify', ...addedFlags, ...typedFlags]);
  return {
    en: `This result is not recorded. To run a test restore whose result appears in \`list\` and \`status\`:\n  ${line}`,
    zh: `本次结果未记录。若要执行一次会显示在 \`list\` 和 \`status\` 中的恢复测试：\n  ${line}`,
  };
}
